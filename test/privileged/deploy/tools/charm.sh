# Source: charms.ceph charms_ceph/utils.py, charm-ceph-mon templates/ceph.conf. The monitor makes the administrator's key.
source "$(dirname "$0")/common.bash"
cat >/etc/ceph/ceph.conf <<END
[global]
auth cluster required = cephx
mon host = 10.9.0.1
fsid = $FSID
log to syslog = false
err to syslog = false
clog to syslog = false
mon cluster log to syslog = false
debug mon = 1/5
[mon]
keyring = /var/lib/ceph/mon/\$cluster-\$id/keyring
END
DATA=/var/lib/ceph/mon/ceph-$HOST
mkdir -p "$DATA" /var/lib/ceph/tmp
ceph-authtool "/var/lib/ceph/tmp/$HOST.mon.keyring" --create-keyring --name=mon. \
  --add-key="$(ceph-authtool --gen-print-key)" --cap mon 'allow *' >/dev/null
ceph-mon --mkfs -i "$HOST" --keyring "/var/lib/ceph/tmp/$HOST.mon.keyring"
chown -R ceph:ceph /var/log/ceph "$DATA"
ceph-mon -f --cluster ceph --id "$HOST" --setuser ceph --setgroup ceph &
asok=/var/run/ceph/ceph-mon.$HOST.asok
has '"state":"leader"' setpriv --reuid ceph --regid ceph --clear-groups ceph --admin-daemon "$asok" mon_status
ceph --admin-daemon "$asok" add_bootstrap_peer_hint 10.9.0.2
has '[client.admin]' ceph --name mon. --keyring "$DATA/keyring" auth get client.admin
ends $!
