#!/usr/bin/env bash
# A machine for deployment tools, to run in namespaces of its own: it has the addresses 10.9.0.1 to 10.9.0.3 and empty directories of
# Ceph's, /usr/bin/ceph-mon is this checkout's, and Ceph's own is /run/real-ceph-mon. Runs the command in its arguments.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
ip link set lo up
for host in 1 2 3; do ip address add 10.9.0.$host/24 dev lo; done
# The checkout may be in a directory that is hidden below.
mount --bind "$here/../../.." /mnt
for directory in /tmp /etc/ceph /var/lib/ceph /var/log/ceph /run /etc/systemd/system /etc/logrotate.d /etc/sysctl.d; do
  mount -t tmpfs none $directory
done
mkdir -p /run/lock /run/udev /run/ceph /var/lib/ceph/mon
chown ceph: /run/ceph /var/lib/ceph /var/lib/ceph/mon /var/log/ceph
chmod 755 /run
touch /run/real-ceph-mon
mount --bind /usr/bin/ceph-mon /run/real-ceph-mon
# shellcheck disable=SC2016
printf '#!/bin/sh\nexec /mnt/bin/ceph-mon "$@"\n' >/run/ceph-mon
chmod 755 /run/ceph-mon
mount --bind /run/ceph-mon /usr/bin/ceph-mon
cd /
exec "$@"
