# Source: kolla-ansible until 2020, roles/ceph; kolla docker/ceph/ceph-mon. The address is one of the legacy protocol.
source "$(dirname "$0")/common.bash"
cat >/etc/ceph/ceph.conf <<END
[global]
fsid = $FSID
mon initial members = 10.9.0.1
mon host = 10.9.0.1
mon addr = 10.9.0.1:6789
setuser match path = /var/lib/ceph/\$type/\$cluster-\$id
[mon]
mon compact on start = true
END
KEYS=/etc/ceph/ceph.client.admin.keyring
keyring $KEYS
monmaptool --create --add 10.9.0.1 10.9.0.1 --fsid $FSID /etc/ceph/ceph.monmap >/dev/null
mkdir -p /var/lib/ceph/mon/ceph-10.9.0.1
ceph-mon --mkfs -i 10.9.0.1 --monmap /etc/ceph/ceph.monmap --keyring $KEYS
ceph-mon -f -i 10.9.0.1 --public-addr 10.9.0.1:6789 &
has 'leader010.9.0.1' ceph mon stat --connect-timeout 1
ends $!
