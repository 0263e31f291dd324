#!/bin/bash
# Runs a program on a host of its own: network, mounts and processes. `/etc/ceph` and `/run/ceph` begin empty,
# and end with the program, like all processes that it leaves behind.
# usage: unshare --net --mount --pid --fork --mount-proc alone.sh DIRECTORY COMMAND...
set -e
folder=$1
shift
ip link set lo up
mkdir -p /etc/ceph /run/ceph "$folder/etc" "$folder/run"
mount --bind "$folder/etc" /etc/ceph
mount --bind "$folder/run" /run/ceph
cd "$folder"
exec "$@"
