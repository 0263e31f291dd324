# Source: rook pkg/operator/ceph/cluster/mon/spec.go, pkg/operator/ceph/config/defaults.go. The address of the service is none
# of the pod's, and each start of the pod runs mkfs.
source "$(dirname "$0")/common.bash"
DATA=/var/lib/ceph/mon/ceph-a
mkdir -p /etc/ceph/keyring-store $DATA
touch /etc/ceph/ceph.conf
keyring /etc/ceph/keyring-store/keyring
chgrp ceph /etc/ceph/keyring-store/keyring
chmod 440 /etc/ceph/keyring-store/keyring
chown -R ceph:ceph /var/log/ceph /run/ceph $DATA
export POD_NAME=rook-ceph-mon-a-0 POD_NAMESPACE=rook-ceph NODE_NAME=node1 CEPH_USE_RANDOM_NONCE=true
flags=(--fsid=$FSID --keyring=/etc/ceph/keyring-store/keyring --default-log-to-stderr=true --default-err-to-stderr=true
  --default-mon-cluster-log-to-stderr=true '--default-log-stderr-prefix=debug ' --default-log-to-file=false
  --default-mon-cluster-log-to-file=false '--mon-host=[v2:10.9.1.7:3300]' --mon-initial-members=a --id=a --setuser=ceph
  --setgroup=ceph --ms-bind-ipv4=true --ms-bind-ipv6=false)
for _ in first again; do
  ceph-mon "${flags[@]}" --public-addr=10.9.1.7 --mkfs
  ceph-mon "${flags[@]}" --foreground --public-addr=10.9.1.7 --setuser-match-path=$DATA/store.db --ms-bind-msgr1=false \
    --public-bind-addr=10.9.0.1:3300 2>/tmp/stderr &
  has '"state":"leader"' env -i /usr/bin/ceph --admin-daemon /run/ceph/ceph-mon.a.asok mon_status
  has '10.9.0.1:3300' ss -ltn
  # A line of the cluster log is written when it is committed.
  has '[INF]' grep '^cluster ' /tmp/stderr
  ends $!
  grep -q '^debug .* starting mon.a' /tmp/stderr
  [ ! -e /var/log/ceph/ceph.log ]
done
