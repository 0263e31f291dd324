#!/usr/bin/env bash
# A running Linux kernel's rbd and CephFS clients (ms_mode legacy, crc, secure) against three monitors of Monclave or Ceph.
# usage, as root on Debian (amd64):
#   kernel-client.sh make GUEST [DEB...]        unpacks Debian's kernel, or the kernel packages DEB..., and makes an initramfs
#   kernel-client.sh run GUEST DIR [CEPH_MON]   makes a cluster in the new directory DIR, boots GUEST, checks, ends everything
#     CEPH_MON  the monitor's program, such as bin/ceph-mon; without it, Ceph's own
#     TTL=50           seconds that service tickets last; those for monitors last twice as long
# needs: apt-get install --no-install-recommends qemu-system-x86 cpio kmod xz-utils iproute2 jq ceph ceph-mds
# Prints a line per check and "N passed, N failed". DIR keeps the logs; the kernel's is console.log.
# qemu emulates in software. Cluster and guest live in network and process namespaces of their own, which end with the script.
set -uo pipefail
die() { echo "$*" >&2; exit 2; }
usage() { die "$(sed -n '2,/^set/s/^# \?//p' "$0")"; }
[ $# -ge 2 ] || usage
G=$(realpath -m "$2") HOST=192.0.2.1 GUEST=192.0.2.2

[ "$1" != make ] || exec "$(dirname "$0")/../../../tools/harness/real/make-guest.sh" "${@:2}"

[ "$1" = run ] && [ $# -ge 3 ] || usage
[ -f "$G/initramfs" ] || die "no guest in $G: make it first"
[ -n "${KERNEL_CLIENT_INSIDE:-}" ] ||
  KERNEL_CLIENT_INSIDE=1 exec unshare --net --pid --kill-child --mount-proc bash "$0" "$@"
trap 'exit 130' INT TERM
D=$(realpath -m "$3") TTL=${TTL:-50} MODES='legacy crc secure'
MON=${4:-ceph-mon} names=(a b c) passed=0 failed=0
mkdir "$D" || exit 2
export CEPH_CONF=$D/ceph.conf
declare -A pid

ceph() { timeout 300 ceph "$@"; }
rbd() { timeout 300 rbd "$@"; }
guest() { # guest LINE: its output and whether it succeeded
  local said
  said=$(timeout 300 bash -c 'exec 3<>"/dev/tcp/$0/2000" && echo "$1" >&3 && cat <&3' $GUEST "$*")
  printf %s "${said%exit=*}"; [ "${said##*exit=}" = 0 ]
}
soon() { local end=$((SECONDS + 300)); until "$@"; do ((SECONDS < end)) || return 1; sleep 1; done; }
check() { # check TITLE COMMAND...
  local title=$1 began=$SECONDS; shift
  if "$@" >"$D/said" 2>&1; then ((++passed)); echo "ok      $title ($((SECONDS - began)) s)"
  else ((++failed)); echo "FAILED  $title"; tail -4 "$D/said" | sed 's/^/        /'; fi
  { echo "== $title"; cat "$D/said"; } >>"$D/checks.log"
}
each() { local m; for m in $MODES; do check "$m: $1" "${@:2}" "$m"; done; }
same() { echo "'$1', expected '$2'"; [ -n "$1" ] && [ "$1" = "$2" ]; }
refused() { local said; said=$("${@:2}" 2>&1) && return 1; echo "$said"; grep -qE "$1" <<<"$said"; }
start() { # start KIND ID
  local program="ceph-$1"; [ "$1" != mon ] || program=$MON
  $program -f -i "$2" >>"$D/$1.$2.out" 2>&1 &
  pid[$1.$2]=$!; disown
}
end() { kill -"${2:-KILL}" "${pid[$1]}"; while kill -0 "${pid[$1]}" 2>/dev/null; do sleep 0.2; done; }
is() { ceph "${@:2}" -f json | jq -e "$1" >/dev/null; }
whole() { soon is '.quorum | length == 3' quorum_status; }

cluster() {
  local i hosts='' add=() fsid uuid
  for i in 0 1 2; do
    hosts+=" [v2:$HOST:3260$i,v1:$HOST:3261$i]"; add+=(--addv "${names[i]}" "${hosts##* }")
  done
  fsid=$(cat /proc/sys/kernel/random/uuid)
  cat >"$CEPH_CONF" <<E
[global]
fsid = $fsid
mon host =$hosts
public network = 192.0.2.0/24
ms bind port min = 32620
ms bind port max = 32760
keyring = $D/keyring
run dir = $D
crash dir = $D/crash
log file = $D/\$name.log
mon cluster log file = $D/cluster.\$name.log
mon data = $D/\$name
osd data = $D/\$name
mds data = $D/\$name
mgr data = $D/\$name
mgr initial modules = iostat
osd objectstore = memstore
osd fast shutdown = false
osd crush chooseleaf type = 0
osd pool default size = 1
osd pool default pg autoscale mode = off
mon allow pool delete = true
auth allow insecure global id reclaim = false
auth mon ticket ttl = $((TTL * 2))
auth service ticket ttl = $TTL
E
  ceph-authtool -C "$D/keyring" -g -n mon. --cap mon 'allow *'
  for i in client.admin mgr.x mds.m mds.n; do
    ceph-authtool "$D/keyring" -g -n $i --cap mon 'allow *' --cap osd 'allow *' --cap mds 'allow *' --cap mgr 'allow *'
  done
  monmaptool --create --fsid "$fsid" "${add[@]}" "$D/monmap"
  for i in a b c; do $MON -i $i --mkfs --monmap "$D/monmap" --keyring "$D/keyring" || return; start mon $i; done
  whole || return
  mkdir "$D"/{mgr.x,mds.m,mds.n,osd.0,osd.1}; start mgr x
  for i in 0 1; do
    uuid=$(cat /proc/sys/kernel/random/uuid); ceph osd new "$uuid" $i
    ceph auth get-or-create osd.$i mon 'profile osd' mgr 'profile osd' osd 'allow *' >>"$D/keyring"
    ceph-osd -i $i --mkfs --no-mon-config --osd-uuid "$uuid" || return; start osd $i
  done
  for i in rbd meta data; do ceph osd pool create $i 4 || return; done
  ceph fs new files meta data && start mds m && start mds n && rbd pool init rbd || return
  for i in $MODES; do rbd create $i --size 32M && rbd create lock-$i --size 8M || return; done
  RBD_KEY=$(ceph auth get-or-create-key client.disk mon 'profile rbd' osd 'profile rbd')
  ceph fs authorize files client.files / rws >/dev/null && FS_KEY=$(ceph auth get-key client.files) &&
    soon is '[.mdsmap.info[].state] == ["up:active"]' fs get files
}

# Each function below takes the ms_mode last. /tmp/IMAGE in the guest holds the number of the image's device.
mons() { local p=3260; [ "$1" != legacy ] || p=3261; echo "$HOST:${p}0,$HOST:${p}1,$HOST:${p}2"; }
map() { # map POOL IMAGE MODE
  guest "echo '$(mons "$3") name=disk,secret=$RBD_KEY,ms_mode=$3${MORE:-} $1 $2 -' >/sys/bus/rbd/add_single_major &&" \
    "grep -lx $2 /sys/bus/rbd/devices/*/name | cut -d/ -f6 >/tmp/$2"
}
unmap() { guest "echo \$(cat /tmp/$1) force >/sys/bus/rbd/remove_single_major"; }
mount_at() { # mount_at DIRECTORY MODE
  guest "mkdir -p $1 && mount -t ceph $(mons "$2"):/ $1" \
    "-o name=files,secret=$FS_KEY,ms_mode=$2,mds_namespace=${FS:-files},noshare,recover_session=clean"
}
attach() {
  map rbd "$1" "$1" && guest 'ls /sys/kernel/debug/ceph >/tmp/before' && mount_at "/$1" "$1" &&
    guest "ln -s /sys/kernel/debug/ceph/\$(ls /sys/kernel/debug/ceph | grep -vxFf /tmp/before) /debug-$1"
}
write() { # write IMAGE: random bytes, which the kernel and librbd must both read
  local dev="/dev/rbd\$(cat /tmp/$1)"
  guest "head -c 262144 /dev/urandom >/tmp/bytes && dd if=/tmp/bytes of=$dev bs=256k oflag=direct &&" \
    "dd if=$dev bs=256k count=1 iflag=direct | cmp - /tmp/bytes" &&
    same "$(rbd export --no-progress "${POOL:-rbd}/$1" - | head -c 262144 | md5sum)" "$(guest 'md5sum </tmp/bytes')"
}
file() { guest "dd if=/tmp/bytes of=/$1/$1 bs=256k conv=fsync && for m in $MODES; do cmp /tmp/bytes /\$m/$1 || exit; done"; }
works() { write "$1" && file "$1" && guest "df /$1"; }
free_space() { # in blocks of 4 MiB
  same "$(guest "stat -f -c %a /$1")" "$(ceph df -f json | jq '.pools[] | select(.name == "data").stats.max_avail / 4194304 | floor')"
}
resize() { rbd resize "$1" --size 48M && soon guest "grep -x $((48 << 20)) /sys/bus/rbd/devices/\$(cat /tmp/$1)/size"; }
wrong_key() { RBD_KEY=$FS_KEY refused 'Permission denied|not permitted' map rbd "$1" "$1"; }
no_pool() { refused 'No such file' map missing "$1" "$1"; }
no_fs() { FS=missing refused 'No such file|No route to host' mount_at /none "$1"; }
new_pool() {
  ceph osd pool create "p-$1" 1 && rbd create "p-$1/new" --size 4M && map "p-$1" new "$1" && POOL=p-$1 write new && unmap new &&
    ceph osd pool rm "p-$1" "p-$1" --yes-i-really-really-mean-it
}
placement() {
  local pool; pool=$(ceph osd pool stats rbd -f json | jq '.[0].pool_id')
  ceph osd set-require-min-compat-client luminous && ceph osd pool set rbd pg_num 8 && ceph osd pg-upmap "$pool.0" 1 &&
    ceph osd pg-upmap-items "$pool.1" 1 0 && ceph osd primary-affinity 0 0.5 && ceph osd reweight 1 0.8 &&
    ceph osd crush weight-set create-compat && ceph osd crush add-bucket shelf rack root=default &&
    ceph osd pool create coded 1 1 erasure && ceph osd blocklist range add 198.51.100.0/24
}
id_of() { guest "readlink /debug-$1" | sed 's/.*client//'; }
monitor_of() {
  local m id; id=$(id_of "$1")
  for m in a b c; do is "any(.[]; .global_id == $id)" daemon "$D/ceph-mon.$m.asok" sessions && echo $m && return; done
}
kill_monitor() {
  local m result began; m=$(soon monitor_of "$1") || return
  end "mon.$m"; began=$SECONDS; guest "df /$1" && echo "mon.$m killed; df after $((SECONDS - began)) s" && works "$1"; result=$?
  start mon "$m"; whole && return $result
}
freeze_monitor() {
  local m result; m=$(soon monitor_of "$1") || return
  kill -STOP "${pid[mon.$m]}"; guest "df /$1"; result=$?
  kill -CONT "${pid[mon.$m]}"; whole && return $result
}
sessions() { grep -cE 'mon[0-9].* session (established|lost)' "$D/console.log"; }
idle() { local before; before=$(sessions); sleep $((TTL * 2 + 10)); same "$(sessions)" "$before"; }
reconnect() { # The new connections need tickets that are valid now.
  local i; for i in 0 1; do end osd.$i TERM; start osd $i; done
  ceph mds fail files:0 && soon is '[.mdsmap.info[].state] == ["up:active"]' fs get files
}
restart_all() { local m; for m in a b c; do end mon.$m; done; for m in a b c; do start mon $m; done; whole; }
owner() { rbd lock ls "$1" --format json | jq -er '.[0].address'; }
blocked() { ceph osd blocklist ls | grep -F "$1"; }
dead_owner() {
  env rbd bench --io-type write --io-size 512 --io-threads 1 --io-total 1G --rbd-cache=false "lock-$1" >/dev/null &
  pid[bench]=$!; disown; soon owner "lock-$1"; end bench; owner "lock-$1" >"$D/owner-$1"
}
take_lock() { MORE=,noshare map rbd "lock-$1" "$1" && soon write "lock-$1" && blocked "$(cat "$D/owner-$1")"; }
lose_lock() {
  local lock address; lock=$(rbd lock ls "lock-$1" --format json); address=$(owner "lock-$1") &&
    rbd lock rm "lock-$1" "$(jq -r '.[0].id' <<<"$lock")" "$(jq -r '.[0].locker' <<<"$lock")" && blocked "$address" &&
    soon refused 'Input/output error' write "lock-$1" && unmap "lock-$1"
}
evict() {
  ceph tell mds.files:0 client evict "id=$(id_of "$1")" && sleep 2 && soon guest "mkdir -p /$1/after-$1 && df /$1" && soon file "$1"
}
two_monitors() { same "$(guest "grep -c mon /debug-$1/monmap")" 2; }
detach() { unmap "$1" && guest "umount /$1"; }
quiet() { ! grep -E 'corrupt|bad crc|integrity error|protocol error|failed to decode|problem decoding|unknown type|BUG:|WARNING:' "$D/console.log"; }

ip link set lo up; ip tuntap add tap0 mode tap; ip address add $HOST/24 dev tap0; ip link set tap0 up
qemu-system-x86_64 -accel tcg -m 512 -nodefaults -display none -no-reboot -serial "file:$D/console.log" \
  -kernel "$G/vmlinuz" -initrd "$G/initramfs" -append 'console=ttyS0 panic=-1 loglevel=7 no_timer_check mitigations=off cryptomgr.notests' \
  -netdev tap,id=n,ifname=tap0,script=no,downscript=no -device virtio-net-pci,netdev=n,romfile= -daemonize || die "qemu does not start"
cluster >"$D/setup.log" 2>&1 || die "no cluster: $(tail -5 "$D/setup.log")"
soon guest true 2>/dev/null || die "the guest does not reply: see $D/console.log"
echo "Linux $(guest uname -r); $(ceph mon versions | jq -r 'keys[]')"

each 'map and mount' attach
((failed == 0)) || { echo "$passed passed, $failed failed"; exit 1; }
each 'write and read' works
each 'df agrees with ceph df' soon free_space
each 'a new size is seen' resize
each 'a wrong key is refused' wrong_key
each 'a missing pool is refused' no_pool
each 'a missing file system is refused' no_fs
each 'a pool newer than the client' new_pool
ceph features >"$D/features.json"
check 'split, upmap, affinity, weight set, erasure pool, blocked range' placement
each 'works with these maps' works
each 'librbd dies holding a lock' dead_owner
check 'no session is lost while all tickets expire' idle
check 'OSDs restart, the metadata server fails over' reconnect
each 'works with renewed tickets' works
each 'the kernel blocklists the dead owner and takes the lock' take_lock
each 'the kernel is blocklisted and loses the lock' lose_lock
each 'its monitor is killed' kill_monitor
check 'secure: its monitor freezes' freeze_monitor secure
check 'all monitors are killed and started' restart_all
each 'works afterwards' works
check 'a monitor is removed' ceph mon remove c
each 'the new monmap arrives' soon two_monitors
each 'an evicted mount recovers' evict
each 'unmap and unmount' detach
check 'the kernel complains of no message' quiet
echo "$passed passed, $failed failed"
((failed == 0))
