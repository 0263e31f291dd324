# Source: ceph-container src/demo/demo.sh. The monitor runs in the background, and mkfs ignores --inject-monmap.
source "$(dirname "$0")/common.bash"
cat >/etc/ceph/ceph.conf <<END
[global]
fsid = $FSID
mon initial members = demo
mon host = v2:10.9.0.1:3300/0
osd crush chooseleaf type = 0
public network = 10.9.0.0/24
osd pool default size = 1
END
keyring /etc/ceph/ceph.client.admin.keyring
monmaptool --create --add demo 10.9.0.1:3300 --fsid $FSID /etc/ceph/monmap-ceph >/dev/null
DATA=/var/lib/ceph/mon/ceph-demo
mkdir -p $DATA
chown -R ceph:ceph $DATA /etc/ceph
who=(--setuser ceph --setgroup ceph --cluster ceph)
ceph-mon "${who[@]}" --mkfs -i demo --inject-monmap /etc/ceph/monmap-ceph \
  --keyring /etc/ceph/ceph.client.admin.keyring --mon-data $DATA
ceph-mon "${who[@]}" --default-log-to-stderr=true --err-to-stderr=true --default-log-to-file=false -i demo --mon-data $DATA \
  --public-addr 10.9.0.1
has 'leader0demo' ceph mon stat
