#!/usr/bin/env bash
# After a rebuild from the OSDs, acknowledged writes vanish
#
# A store that `ceph-monstore-tool rebuild` has created lacks the highest global id, so its monitor assigns the same ids again. An OSD takes
# a request whose id and number are in its PG log for a repetition, and acknowledges it without writing. The script makes the two ranges of
# ids meet at once; in a real cluster the old entry must still be in the log, as in an idle pool.
#
# Monclave: src/monitor/commit/leader/active.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

# A new cluster assigns ids from 4097, and a rebuilt one from mon_globalid_prealloc.
make_cluster a mon_globalid_prealloc=4096 mon_tick_interval=1 osd_pool_default_size=1 osd_crush_chooseleaf_type=0
printf '%s\n' '[osd]' "osd_data=$DIR/osd" "log_file=$DIR/osd.log" bluestore_block_size=1073741824 osd_op_queue=wpq >>"$CEPH_CONF"
start_osd() {
  (cd / && exec ceph-osd -f -i 0 &>/dev/null) &
  pid[osd]=$!
}
# Clients write one object and read it back, until their ids have passed a bound. Prints the number of lost writes.
lost_writes() {
  /usr/bin/python3 - "$1" <<'END'
import rados, sys
from concurrent.futures import ThreadPoolExecutor
lost = last = 0
while last < 4300:
    # Simultaneous logins get both odd and even ids.
    clients = [rados.Rados(conffile='') for _ in range(4)]
    with ThreadPoolExecutor(4) as threads: list(threads.map(rados.Rados.connect, clients))
    for client in clients:
        last = client.get_instance_id()
        with client.open_ioctx('data') as pool:
            pool.write_full('object', text := f'{sys.argv[1]} {last}'.encode())
            lost += pool.read('object') != text
        client.shutdown()
print(lost)
END
}

start a
mkdir "$DIR/osd"
{ ceph osd new "${uuid:=$(</proc/sys/kernel/random/uuid)}" && ceph-osd -i 0 --mkfs --osd-uuid "$uuid" && ceph osd pool create data 1; } &>/dev/null
start_osd
before=$(lost_writes before)

stop_all
rm -r "$DIR/a/store.db"
{
  ceph-objectstore-tool --data-path "$DIR/osd" --no-mon-config --op update-mon-db --mon-store-path "$DIR/a"
  ceph-monstore-tool "$DIR/a" rebuild -- --monmap "$DIR/monmap"
} &>/dev/null
start a && start_osd
after=$(lost_writes after)

echo "lost writes: $before before the rebuild, $after after it"
shown_if [ "$before" = 0 -a "$after" -gt 0 ]
