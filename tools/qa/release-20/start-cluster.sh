#!/bin/bash
# Starts the cluster of a case at Ceph's default paths, with the settings of Ceph's own test runs. inside.sh limits its time.
set -eux
: "${RUNNER:?use make qa}"
names=({a..i})
mons=("${names[@]:0:QA_MONS}")
fsid=$(uuidgen)
keyring=/etc/ceph/ceph.client.admin.keyring

# await FILTER COMMAND...: waits until jq's filter is true for the output of a command of `ceph`.
await() { until timeout 60 ceph "${@:2}" -f json | jq -e "$1"; do sleep 2; done; }

start_daemon() {
  mkdir -p "/var/lib/ceph/$1/ceph-$2"
  ceph auth get-or-create "$1.$2" mon "profile $1" mgr 'allow *' osd 'allow *' mds 'allow *' -o "/var/lib/ceph/$1/ceph-$2/keyring"
  "ceph-$1" -i "$2"
}

start_osd() {
  local uuid key
  uuid=$(uuidgen)
  key=$(ceph-authtool --key-type "$QA_KEYS" --gen-print-key)
  ceph osd new "$uuid" "$1" -i - <<<"{\"cephx_secret\": \"$key\"}"
  mkdir -p "/var/lib/ceph/osd/ceph-$1"
  printf '[osd.%s]\nkey = %s\n' "$1" "$key" >"/var/lib/ceph/osd/ceph-$1/keyring"
  ceph-osd -i "$1" --mkfs --osd-uuid "$uuid"
  ceph-osd -i "$1"
}

# for_all FUNCTION ARGUMENT...: calls the function with each argument, all at the same time.
for_all() {
  local each pids=()
  for each in "${@:2}"; do
    "$1" "$each" &
    pids+=($!)
  done
  for each in "${pids[@]}"; do wait "$each"; done
}

start_mon() {
  ceph-mon -i "$1" --mkfs --monmap /tmp/monmap --keyring /tmp/mon.keyring
  ceph-mon -i "$1"
}

hosts='' members=()
for i in "${!mons[@]}"; do
  members+=(--addv "${mons[i]}" "[v2:127.0.0.1:$((23000 + 2 * i)),v1:127.0.0.1:$((23001 + 2 * i))]")
  hosts+="${members[-1]} "
done

grep -vE '^\s*(debug |osd debug shutdown)' "$QA/tasks/ceph.conf.template" >/tmp/sections
cat >>/tmp/sections <<END
[global]
fsid = $fsid
mon host = $hosts
osd objectstore = $QA_STORE
memstore device bytes = 2147483648
bluestore block size = 10737418240
mon data avail crit = 1
paxos propose interval = 0.05
$QA_SETTINGS
END
# Joins the two sections [global].
awk '/^\[/ { name = $1; next } { text[name] = text[name] $0 "\n" } END { for (name in text) print name "\n" text[name] }' \
  /tmp/sections >/etc/ceph/ceph.conf

ceph-authtool -C $keyring --key-type "$QA_KEYS" -g -n client.admin \
  --cap mon 'allow *' --cap osd 'allow *' --cap mds 'allow *' --cap mgr 'allow *'
ceph-authtool -C /tmp/mon.keyring --key-type "$QA_KEYS" -g -n mon. --cap mon 'allow *' --import-keyring $keyring
ln -s $keyring /etc/ceph/ceph.keyring
monmaptool --create --fsid "$fsid" "${members[@]}" --enable-all-features \
  --auth-{service-cipher,allowed-ciphers,preferred-cipher}="$QA_KEYS" /tmp/monmap
for_all start_mon "${mons[@]}"
await ".quorum | length == $QA_MONS" quorum_status

if ((QA_MGRS > 0)); then
  # Several scripts count the pools.
  ceph config set mgr mgr_pool false --force
  start_daemon mgr x
fi
((QA_OSDS > 0)) || exit 0
# shellcheck disable=SC2046 # One argument for each id.
for_all start_osd $(seq 0 $((QA_OSDS - 1)))
for name in "${names[@]:0:QA_MDSS}"; do start_daemon mds "$name"; done
await ".num_up_osds == $QA_OSDS" osd stat
if [ "$QA_HAS_POOL" = true ]; then
  ceph osd pool create rbd 8
  rbd pool init rbd
fi
if ((QA_MGRS > 0)); then
  await .available mgr stat
  await '.pg_summary | all(.num_pg_by_state[]; .name == "active+clean")' pg stat
fi
