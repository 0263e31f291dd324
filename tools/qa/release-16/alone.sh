#!/bin/bash
# Runs a program on a host of its own: network, mounts and processes. `/etc/ceph` and `/run/ceph` begin empty,
# and end with the program, like all processes that it leaves behind.
# usage: unshare --net --mount --pid --fork --mount-proc alone.sh DIRECTORY COMMAND...
set -e
directory=$1
shift
ip link set lo up
mkdir -p /etc/ceph /run/ceph "$directory/etc" "$directory/run"
mount --bind "$directory/etc" /etc/ceph
mount --bind "$directory/run" /run/ceph
cd "$directory"
exec "$@"
