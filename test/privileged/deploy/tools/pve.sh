# Source: pve-manager PVE/API2/Ceph/MON.pm. The configuration is a link, and nothing stops a monitor that was removed.
source "$(dirname "$0")/common.bash"
mkdir -p /tmp/pve /var/lib/ceph/mon/ceph-n1
cat >/tmp/pve/ceph.conf <<END
[global]
	fsid = $FSID
	mon_host = 10.9.0.1
	ms_bind_ipv6 = false
	public_network = 10.9.0.1/24

[client]
	keyring = /tmp/pve/\$cluster.keyring

END
ln -s /tmp/pve/ceph.conf /etc/ceph/ceph.conf
keyring /tmp/pve/ceph.keyring
create=--create
for id in n1 n2; do
  DATA=/var/lib/ceph/mon/ceph-$id
  mkdir -p $DATA
  chown ceph:ceph $DATA
  monmaptool --clobber --addv $id "[v2:10.9.0.${id#n}:3300,v1:10.9.0.${id#n}:6789]" --print /tmp/monmap $create >/dev/null
  ceph-mon --mkfs -i $id --monmap /tmp/monmap --keyring /tmp/pve/ceph.keyring
  chown -R ceph:ceph $DATA /var/log/ceph/ceph-mon.$id.log
  printf '[mon.%s]\n\tpublic_addr = 10.9.0.%s\n' $id ${id#n} >>/tmp/pve/ceph.conf
  ceph-mon -f --cluster ceph --id $id --setuser ceph --setgroup ceph &
  has '"n1"' ceph quorum_status
  ceph mon getmap -o /tmp/monmap
  create=
done
sed -i 's/mon_host = .*/& 10.9.0.2/' /tmp/pve/ceph.conf
has '"n1","n2"' ceph quorum_status
ceph mon remove n2
wait $!
ends %1
