#!/bin/bash
# Builds the file tree of a case from a root directory with Ceph 20, and runs inside.sh there.
# usage: unshare --net --mount --pid --fork --mount-proc enter.sh DIRECTORY ROOT CHECKOUT NODE ROCKSDB VARIABLE=VALUE...
#
# Ceph's scripts call killall and rm -rf. So a case sees only its own processes, and writes only below DIRECTORY/files: ROOT, the
# checkout, the project, /sys and /proc/sys are read-only.
set -eu
[ $$ = 1 ] || { echo 'enter.sh needs namespaces of its own: use make qa' >&2; exit 2; }
# NO_CLUSTER of run-case.ts.
trap 'exit 91' EXIT
files=$1/files tree=$1/tree ceph_root=$2 checkout=$3 node=$4 rocksdb=$5
shift 5

read_only() {
  if [ -d "$1" ]; then mkdir -p "$tree$2"; else : >"$tree$2"; fi
  mount --bind -o ro "$1" "$tree$2"
}

mount --make-rprivate /
ip link set lo up
read_only "$ceph_root" /
for path in tmp etc/ceph var/lib/ceph var/log run mnt dev; do
  mkdir -p "$files/$path"
  mount --bind "$files/$path" "$tree/$path"
done
for device in null zero random urandom; do
  : >"$tree/dev/$device"
  mount --bind "/dev/$device" "$tree/dev/$device"
done
mkdir "$tree/dev/shm"
ln -s /proc/self/fd "$tree/dev/fd"
ln -s fd/0 "$tree/dev/stdin"
ln -s fd/1 "$tree/dev/stdout"
ln -s fd/2 "$tree/dev/stderr"
mount -t proc proc "$tree/proc"
read_only "$tree/proc/sys" /proc/sys
read_only /sys /sys
read_only "$(dirname "$0")/../../.." /mnt/project
read_only "$checkout/qa" /mnt/ceph/qa
read_only "$checkout/src/test" /mnt/ceph/src/test
read_only "$node" /mnt/node
read_only "$rocksdb" /mnt/rocksdb.so
exec chroot "$tree" /usr/bin/env -i "$@" /mnt/project/tools/qa/release-20/inside.sh
