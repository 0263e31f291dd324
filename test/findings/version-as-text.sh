#!/usr/bin/env bash
# The health check for old versions reports the newest daemons
#
# `DAEMON_OLD_VERSION` compares versions as text, so 16.2.15 counts as older than 16.2.9. The script makes monitors report these
# two versions, as Ceph's own tests do.
#
# Monclave: src/service/health/old-version.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

make_cluster 'a b' mon_warn_older_version_delay=0 mon_tick_interval=1
ceph_debug_version_for_testing=16.2.9 start a
ceph_debug_version_for_testing=16.2.15 start b
warning() { ceph health detail | grep 'mon\.. is running an older version' >"$DIR/warning"; }
eventually warning

cat "$DIR/warning"
shown_if grep -q 'mon.b .*16.2.15' "$DIR/warning"
