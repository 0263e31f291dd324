# What the scripts of this directory share: Ceph's own monitors on 127.0.0.1, in a temporary directory, without authentication.
# PORT is the first of four ports. A script ends with 0 if it has shown its finding, with 3 if Ceph has behaved otherwise.
set -eEuo pipefail
trap 'echo "line $LINENO failed: $BASH_COMMAND" >&2' ERR
PORT=${PORT:-19700}
DIR=$(mktemp -d)
export CEPH_CONF=$DIR/ceph.conf
declare -A pid

stop_all() {
  local name
  for name in "${!pid[@]}"; do stop "$name"; done
}
trap 'stop_all; rm -rf "$DIR"' EXIT

# make_cluster 'a b c' [OPTION=VALUE]...
make_cluster() {
  local names=$1 name port=$PORT members=() hosts=()
  shift
  stop_all
  rm -rf "${DIR:?}"/*
  for name in $names; do
    members+=(--addv "$name" "v2:127.0.0.1:$port")
    hosts+=("v2:127.0.0.1:$((port++))")
  done
  printf '%s\n' '[global]' "mon_host=${hosts[*]}" auth_{cluster,service,client}_required=none "run_dir=$DIR" \
    '[mon]' "mon_data=$DIR/\$id" "log_file=$DIR/\$id.log" "admin_socket=$DIR/\$id.asok" mon_cluster_log_to_file=false \
    mon_data_avail_crit=0 debug_mon=10 debug_paxos=10 "$@" >"$CEPH_CONF"
  monmaptool --create "${members[@]}" "$DIR/monmap" >/dev/null
  for name in $names; do ceph-mon -i "$name" --mkfs --monmap "$DIR/monmap" >/dev/null; done
}

# start NAME [ARGUMENT]...: with an empty log
start() {
  : >"$DIR/$1.log"
  ceph-mon -f -i "$@" >/dev/null 2>&1 &
  pid[$1]=$!
}

stop() {
  { kill -KILL "${pid[$1]}" && wait "${pid[$1]}"; } 2>/dev/null || true
  unset "pid[$1]"
}

pause() { kill -STOP "${pid[$1]}"; }
resume() { kill -CONT "${pid[$1]}"; }

# eventually COMMAND...: repeats it until it succeeds, for at most two minutes
eventually() {
  local end=$((SECONDS + 120))
  until "$@"; do
    ((SECONDS < end)) || { echo "in vain: $*" >&2 && exit 1; }
    sleep 0.05
  done
}

logged() { grep -qE "$2" "$DIR/$1.log"; }

# last_logged NAME PATTERN: the last text in a monitor's log that matches
last_logged() { grep -oE "$2" "$DIR/$1.log" | tail -n 1; }

# field NAME: a number in the JSON on stdin
field() { grep -oE "\"$1\": ?[0-9]+" | sed -n '1s/.*: *//p'; }

in_quorum() { [[ $(ceph --connect-timeout 5 quorum_status -f json 2>/dev/null) == *"\"quorum\":[$1]"* ]]; }

# shown_if CONDITION...: ends the script
shown_if() {
  if "$@"; then echo 'shown' && exit 0; fi
  echo 'not shown' && exit 3
}

# lose_site WORD...: stretches a cluster without running OSDs over `east` and `west`, with a rule that `osd crush rule create-replicated`
# makes from the given words, and kills the monitor of `west`.
lose_site() {
  make_cluster 'a b c' mon_lease=2 mon_election_timeout=2
  start a && start b && start c
  {
    ceph mon set election_strategy connectivity
    ceph mon set_location a datacenter=east && ceph mon set_location b datacenter=west && ceph mon set_location c datacenter=third
    ceph osd create && ceph osd crush add osd.0 1 host=h0 datacenter=east root=default
    ceph osd create && ceph osd crush add osd.1 1 host=h1 datacenter=west root=default
    ceph osd crush set-device-class ssd 0 1
    ceph osd crush rule create-replicated sites "$@"
    ceph osd pool create old 1
    ceph mon enable_stretch_mode c sites datacenter
  } &>/dev/null
  eventually in_quorum 0,1,2
  stop b
  eventually is_degraded 1
}

is_degraded() { [[ $(ceph osd dump -f json | field degraded_stretch_mode) == "$1" ]]; }

start_daemon() {
  (cd / && exec "ceph-$1" -f -i "$2" &>/dev/null) &
  pid[$2]=$!
}

has_state() { [[ $(ceph fs dump 2>/dev/null) =~ mds\.$1\{[^}]*\}\ state\ up:($2) ]]; }

# make_file_system [OPTION=VALUE]...: one monitor, one OSD, and the file system `files` with the active MDS x and the standby y
make_file_system() {
  local uuid
  uuid=$(</proc/sys/kernel/random/uuid)
  make_cluster a mon_tick_interval=1 paxos_propose_interval=0.1 mds_beacon_grace=600 osd_pool_default_size=1 osd_crush_chooseleaf_type=0
  printf '%s\n' '[global]' "log_file=$DIR/\$id.log" "osd_data=$DIR/osd" osd_objectstore=memstore osd_op_queue=wpq mds_beacon_interval=1 \
    "$@" >>"$CEPH_CONF"
  start a
  mkdir "$DIR/osd"
  { ceph osd new "$uuid" && ceph-osd -i 0 --mkfs --osd-uuid "$uuid"; } &>/dev/null
  start_daemon osd 0
  { ceph osd pool create metadata 1 && ceph osd pool create data 1 && ceph fs new files metadata data; } &>/dev/null
  start_daemon mds x && eventually has_state x active
  start_daemon mds y && eventually has_state y standby
}
