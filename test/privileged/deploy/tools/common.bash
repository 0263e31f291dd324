# Sourced by the scripts beside it. Each does what a deployment tool does to create, start and check a monitor, in the tool's
# order and with its arguments and files, on a machine of its own (machine.sh). It fails at the first command that does.
# shellcheck disable=SC2034
set -euo pipefail
trap 'echo "failed: $BASH_COMMAND" >&2' ERR
FSID=01234567-89ab-cdef-0123-456789abcdef
HOST=$(hostname)
ALL=(--cap mon 'allow *' --cap osd 'allow *' --cap mds 'allow *' --cap mgr 'allow *')

# keyring FILE: one with the keys of the monitors and of client.admin.
keyring() {
  ceph-authtool --create-keyring "$1" --gen-key -n mon. --cap mon 'allow *'
  ceph-authtool "$1" --gen-key -n client.admin "${ALL[@]}"
} >/dev/null

# has FACT COMMAND…: waits until the output of the command has the fact.
has() {
  local fact=$1 said
  shift
  for _ in {1..100}; do
    said=$("$@" 2>&1) && [[ ${said//[[:space:]]/} == *"$fact"* ]] && return
    sleep 0.1
  done
  echo "no $fact in the output of $*: $said" >&2
  return 1
}

# ends PID: the monitor ends in order, as the tool asks it to.
ends() {
  kill "$1"
  wait "$1"
}
