# The arguments with which cephadm of release 18 and newer starts a monitor with podman: all logs go to journald.
# Source: ceph src/cephadm/cephadmlib/daemons/ceph.py Ceph.get_daemon_args.
source "$(dirname "$0")/common.bash"
mkdir -p /run/systemd/journal /var/lib/ceph/mon/ceph-a
printf '[global]\nfsid = %s\nmon_host = [v2:10.9.0.1:3300/0,v1:10.9.0.1:6789/0]\n' $FSID >/etc/ceph/ceph.conf
keyring /tmp/keyring
chown -R ceph:ceph /tmp/keyring /var/lib/ceph/mon
log=(--setuser ceph --setgroup ceph --default-log-to-file=false --default-log-to-journald=true --default-log-to-stderr=false
  --default-mon-cluster-log-to-file=false --default-mon-cluster-log-to-journald=true --default-mon-cluster-log-to-stderr=false)
python3 "$(dirname "$0")/../notify-socket.py" /run/systemd/journal/socket >/tmp/journal &
reader=$!
has null cat /tmp/journal
chmod 666 /run/systemd/journal/socket
monmaptool --create --clobber --fsid $FSID --addv a '[v2:10.9.0.1:3300,v1:10.9.0.1:6789]' /tmp/monmap >/dev/null
ceph-mon --mkfs -i a --fsid $FSID -c /dev/null --monmap /tmp/monmap --keyring /tmp/keyring "${log[@]}"
ceph-mon -n mon.a -f "${log[@]}" 2>/tmp/stderr &
has '"CEPH_CHANNEL=cluster"' grep '"MESSAGE=mkfs ' /tmp/journal
has '"CEPH_SUBSYS=mon"' grep 'MESSAGE=starting mon.a' /tmp/journal
ends $!
kill $reader
[ ! -s /tmp/stderr ] || ! cat /tmp/stderr
[ -z "$(ls /var/log/ceph)" ]
