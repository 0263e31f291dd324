# Source: ceph src/vstart.sh. Three monitors run in the background, with all their files in one directory.
source "$(dirname "$0")/common.bash"
mkdir -p /tmp/build/{out,dev} && cd /tmp/build
cat >ceph.conf <<END
[global]
        fsid = $FSID
        mon osd full ratio = .99
        run dir = $PWD/out
        crash dir = $PWD/out
        enable experimental unrecoverable data corrupting features = *
        debug asok assert abort = true
        mon host = [v2:10.9.0.1:40000,v1:10.9.0.1:40001]
[client]
        keyring = $PWD/keyring
[mon]
        mgr initial modules = restful iostat
        log file = $PWD/out/\$name.log
        admin socket = $PWD/out/\$name.asok
        chdir = ""
        pid file = $PWD/out/\$name.pid
        heartbeat file = $PWD/out/\$name.heartbeat
        mon cluster log file = $PWD/out/cluster.mon.\$id.log
        mon data = $PWD/dev/mon.\$id
END
keyring keyring
members=() port=40000
for id in a b c; do
  members+=(--addv $id "[v2:10.9.0.1:$port,v1:10.9.0.1:$((port + 1))]")
  port=$((port + 2))
done
monmaptool --create --clobber "${members[@]}" monmap >/dev/null
for id in a b c; do
  mkdir dev/mon.$id
  ceph-mon --mkfs -c ceph.conf -i $id --monmap=monmap --keyring=keyring
  ceph-mon -i $id -c ceph.conf
done
has 'quorum0,1,2a,b,c' ceph -c ceph.conf mon stat
has 'full_ratio0.99' ceph -c ceph.conf osd dump
for id in a b c; do kill "$(cat out/mon.$id.pid)"; done
