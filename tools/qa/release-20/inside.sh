#!/bin/bash
# The first process of a case: provides what Ceph's scripts expect of their host, starts the cluster, and runs QA_COMMAND.
# suite.ts sets the variables QA_*. When this script ends, the kernel ends all other processes of the case.
set -eu
[ $$ = 1 ] || { echo 'inside.sh needs namespaces of its own: use make qa' >&2; exit 2; }
# NO_CLUSTER of run-case.ts.
trap 'exit 91' EXIT
export PATH=/mnt/bin:/usr/sbin:/usr/bin HOME=/tmp/home LC_ALL=C.UTF-8 MONCLAVE_NODE=/mnt/node MONCLAVE_ROCKSDB=/mnt/rocksdb.so
export TESTDIR=/tmp/test CEPH_ROOT=/mnt/ceph CEPH_BIN=/usr/bin CEPH_BUILD_DIR=/mnt/ceph QA=/mnt/ceph/qa RUNNER=${0%/*}
mkdir -p /mnt/{bin,cores,ceph/src/pybind} /run/ceph /var/log/ceph /var/lib/ceph/{mon,crash/posted} /tmp/{home,case,test}
cd /tmp/case
ulimit -c 0 -n 8192
# Debian's daemons look for their plugins relative to the current directory.
ln -s /usr/lib lib
ln -s /usr/share/ceph/mgr /mnt/ceph/src/pybind/mgr

# program NAME TEXT: a script that comes first in PATH.
program() {
  printf '#!/bin/bash\n%s\n' "$2" >"/mnt/bin/$1"
  chmod +x "/mnt/bin/$1"
}
[ "$QA_MONITOR" = real ] || program ceph-mon "exec /mnt/project/bin/ceph-mon --monclave-release $QA_RELEASE \"\$@\""
# The scripts ask only for kernel.core_pattern, and would change it if it were a pipe.
program sysctl 'echo /mnt/cores/core'
program sudo 'exec env "$@"'
# Debug logs, the OSDs' benchmark, and the import of modules that no case enables would take most of the CPU time.
unused=alerts,influx,insights,localpool,mirroring,osd_perf_query,osd_support,prometheus,rgw,selftest,smb,snap_schedule,stats,telegraf,test_orchestrator
program ceph-mgr "exec /usr/bin/ceph-mgr \"\$@\" --debug-ms 0 --debug-mgr 1 --mgr-disabled-modules $unused"
((QA_MONS > 0)) || program ceph-osd \
  "exec /usr/bin/ceph-osd --osd-objectstore $QA_STORE --osd-mclock-skip-benchmark=true \"\$@\" --debug-osd 1 --debug-ms 0 --debug-monc 0"
python3 "$RUNNER/preload.py"

if ((QA_MONS > 0)) && ! timeout 400 "$RUNNER/start-cluster.sh" >/var/log/start.log 2>&1; then
  tail /var/log/start.log
  exit
fi
trap - EXIT
bash -c "$QA_COMMAND"
