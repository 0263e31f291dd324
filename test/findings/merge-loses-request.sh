#!/usr/bin/env bash
# A merge of PGs can lose the request of a slow client
#
# This is a fault of OSDs and librados. Before a merge, both PGs send backoffs. An OSD drops a client's requests for a PG until
# the client has acknowledged the backoff, and afterwards the client resends only those in the PG's old range. So a request that
# the merge moves into that PG meanwhile hangs until the session is reset, as by `ceph osd down` for the primary.
#
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

make_cluster a '[global]' osd_pool_default_size=1 '[osd]' "osd_data=$DIR/osd" "log_file=$DIR/osd.log" osd_objectstore=memstore \
  osd_op_queue=wpq public_addr=127.0.0.1 cluster_addr=127.0.0.1
start a
uuid=$(</proc/sys/kernel/random/uuid)
mkdir "$DIR/osd"
ceph osd new "$uuid" 0 >/dev/null
ceph-osd -i 0 --mkfs --osd-uuid "$uuid" &>/dev/null
ceph-osd -i 0 -f &>/dev/null &
pid[osd]=$!

cat >"$DIR/merge.py" <<'END'
import itertools, json, sys, time, rados

pool = sys.argv[1]
cluster = rados.Rados(conffile="", conf={"ms_inject_delay_type": "osd", "ms_inject_delay_max": "20"})
cluster.connect()
io = cluster.open_ioctx(pool)

def command(prefix, **args):
    code, data, _ = cluster.mon_command(json.dumps({"prefix": prefix, "pool": pool, "format": "json", **args}), b"")
    return code == 0 and json.loads(data or "true")

def wait_until(holds):
    end = time.monotonic() + 60
    while not holds():
        assert time.monotonic() < end, "timeout"
        time.sleep(0.05)
    cluster.wait_for_latest_osdmap()

names = [next(n for n in map(str, itertools.count()) if command("osd map", object=n)["pgid"][-1] == pg) for pg in "01"]
for name in names:
    io.write_full(name, b"before")
for var in "pgp_num_actual", "pg_num_actual":
    wait_until(lambda: command("osd pool set", var=var, val="1"))
cluster.conf_set("ms_inject_delay_probability", "1")
target, source = [io.aio_write_full(name, b"during") for name in names]
wait_until(lambda: command("osd pool get", var="pg_num")["pg_num"] == 1)
cluster.conf_set("ms_inject_delay_probability", "0")
wait_until(target.is_complete)
time.sleep(10)
print("the write to the merged PG", "has completed" if source.is_complete() else "hangs")
END
# The injected delay is random, and may be too short.
for pool in first second third; do
  ceph osd pool create $pool 2 2>/dev/null
  /usr/bin/python3 "$DIR/merge.py" $pool | tee "$DIR/result"
  if grep -q hangs "$DIR/result"; then break; fi
done
shown_if grep -q hangs "$DIR/result"
