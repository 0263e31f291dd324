#!/usr/bin/env bash
# Creates a Linux guest for QEMU in the new directory DIR, from Debian's kernel or from the kernel packages DEB. The guest has the rbd and
# CephFS clients. It runs each line that it receives at 192.0.2.2:2000 in a shell, and replies with the output and `exit=CODE`.
# usage, on Debian (amd64), with cpio, kmod and xz-utils: make-guest.sh DIR [DEB...]
set -euo pipefail
G=$(realpath -m "$1") GUEST=192.0.2.2
shift
mkdir "$G"; mkdir -p "$G"/{deb,all,root/{bin,dev,proc,sys,tmp}}
packages=busybox-static
[ $# -gt 0 ] || packages+=" $(apt-cache depends linux-image-amd64 | awk '/Depends: linux-image/ {print $2}')"
(cd "$G/deb" && apt-get -qq download $packages)
for deb in "$G"/deb/*.deb "$@"; do dpkg-deb -x "$deb" "$G/all"; done
cd "$G"
[ -e all/lib ] || ln -s usr/lib all/lib
version=$(ls all/lib/modules)
cp "$(find all -type f -name 'vmlinuz*' -print -quit)" vmlinuz
cp "$(find all -type f -path '*bin/busybox' -print -quit)" root/bin/
depmod -b all "$version"
for m in virtio_pci virtio_net crc32c_generic aes cbc ctr cts ghash-generic gcm sha512 authenc krb5enc rbd ceph; do
  modprobe -C /dev/null -d all -S "$version" --show-depends "$m" 2>/dev/null || true
done | awk '$1 == "insmod" && $2 !~ /intel|padlock|ssse3/ && !seen[$2]++ {print $2}' | while read -r file; do
  name=$(basename "$file" .xz); xz -dcf "$file" >"root/$name"; echo "$name" >>root/modules
done
printf '%s\n' '#!/bin/sh' 'read -r line; sh -c "$line" </dev/null 2>&1; echo "exit=$?"' >root/serve
cat >root/init <<E
#!/bin/busybox sh
/bin/busybox --install -s /bin
mount -t proc - /proc; mount -t sysfs - /sys; mount -t devtmpfs - /dev; mount -t debugfs - /sys/kernel/debug
for m in \$(cat /modules); do insmod /\$m; done
ip link set lo up; ip address add $GUEST/24 dev eth0; ip link set eth0 up
nc -ll -p 2000 -e /serve
E
chmod +x root/init root/serve
(cd root && find . | cpio --quiet -o -H newc) >initramfs
rm -r deb all root
echo "Linux $version"
