#!/bin/sh
# In new mount and network namespaces, `bare-root.sh ROOT SCRIPT` runs a script in a root directory that has this system's
# programs, but no Node.js, no checkout, no cache and no network.
set -e
cd "$1"
mkdir -p usr etc dev proc sys tmp root var/cache
for name in usr etc dev proc sys; do mount --rbind "/$name" "$name"; done
for name in bin sbin lib lib64; do ln -sfn "usr/$name" "$name"; done
if [ -f usr/bin/node ] && [ ! -h usr/bin/node ]; then mount --bind /dev/null usr/bin/node; fi
mount -t tmpfs none usr/local
ip link set lo up
exec env -i PATH=/usr/sbin:/usr/bin HOME=/root AWS_EC2_METADATA_DISABLED=true chroot . sh -ec "$2"
