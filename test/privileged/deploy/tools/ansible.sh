# Source: ceph-ansible roles/ceph-mon, roles/ceph-handler. Its container has `-i=HOST`.
source "$(dirname "$0")/common.bash"
printf '[global]\nfsid = %s\nmon host = [v2:10.9.0.1:3300,v1:10.9.0.1:6789]\npublic network = 10.9.0.0/24\n' $FSID >/etc/ceph/ceph.conf
DATA=/var/lib/ceph/mon/ceph-$HOST
mkdir -p "$DATA"
keyring /tmp/keyring
monmaptool --create --addv "$HOST" '[v2:10.9.0.1:3300,v1:10.9.0.1:6789]' --enable-all-features --clobber /etc/ceph/monmap >/dev/null
chown -R ceph:ceph "$DATA" /tmp/keyring
ceph-mon --cluster ceph --setuser ceph --setgroup ceph --mkfs -i "$HOST" --fsid $FSID --keyring /tmp/keyring \
  --monmap /etc/ceph/monmap
ceph-mon --setuser=ceph --setgroup=ceph --default-log-to-file=false --default-log-to-stderr=true \
  --default-log-stderr-prefix='debug ' -f --default-mon-cluster-log-to-file=false \
  --default-mon-cluster-log-to-stderr=true "-i=$HOST" "--mon-data=$DATA" --public-addr=10.9.0.1 \
  "--mon-initial-members=$HOST" 2>/dev/null &
has '"state":"leader"' ceph --cluster ceph daemon "mon.$HOST" mon_status --format json
grep -q "/ceph-mon.$HOST.asok" /proc/net/unix
has 'client.bootstrap-osd' ceph --cluster ceph -n mon. -k "$DATA/keyring" auth ls -f json
ends $!
