#!/bin/sh
# Monclave with Node.js and RocksDB: `ceph-mon` if this file has that name, else `monclave`. An archive follows this script, and
# is unpacked into a cache at the first start, since native libraries are loaded only from files.
# `--unpack DIRECTORY` installs it there instead.
# Variables have a prefix, because an assignment changes an exported variable of the user, which `monclave run` passes on.
monclave_name=monclave
case ${0##*/} in ceph-mon*) monclave_name=ceph-mon ;; esac
monclave_place=monclave/@ID@

fail() {
  echo "$monclave_name: $1" >&2
  exit 1
}

# The directory appears whole or not at all, also when several processes start at once.
unpack() (
  [ "$(uname -sm)" = '@SYSTEM@' ] || fail "this file is for @SYSTEM@, not for $(uname -sm)"
  monclave_part=$(mktemp -d "$1.unpacking.XXXXXX") || exit
  trap 'rm -rf "$monclave_part" 2>/dev/null' EXIT
  trap 'exit 1' HUP INT TERM
  if ! monclave_said=$(fill "$monclave_part" "$1" 2>&1); then
    # A process that was faster removes this one's directory, below.
    [ -x "$1/node" ] || { echo "$monclave_said" >&2 && exit 1; }
  elif ! mv -T "$monclave_part" "$1" 2>/dev/null; then
    [ -x "$1/node" ] || fail "$1 is incomplete: remove it"
  fi
  # What killed processes have left.
  rm -rf "$1".unpacking.?????? 2>/dev/null || true
)

fill() {
  tail -n +@LINE@ "$0" | tar -xzp --no-same-owner -C "$1" ||
    fail "$0 cannot be unpacked to $2: it needs tar, gzip and @MEGABYTES@ MB, and must have been copied whole"
  [ -x "$1/node" ] || fail "programs cannot run from $2: set XDG_CACHE_HOME to a directory of your own that is not mounted with noexec"
  find "$1" -exec sync {} +
}

if [ "${1-}" = --unpack ]; then
  if [ $# -ne 2 ] || [ -e "$2" ]; then fail '--unpack needs one directory that does not exist yet'; fi
  unpack "${2%/}"
  exit
fi

# Succeeds when only this user and root can change the given paths, which have no links, and the directories above the first.
# Otherwise $monclave_foreign is one that another user can change. src/io/download/trusted-path.ts explains the rule.
monclave_user=$(id -u) && monclave_owner_of_all=$(stat -c %u /) || exit
if [ "$(id -g)" = "$monclave_user" ]; then monclave_group=$monclave_user; else monclave_group=; fi
is_trusted() {
  monclave_above=${1%/*}
  while [ -n "$monclave_above" ]; do
    set -- "$monclave_above" "$@"
    monclave_above=${monclave_above%/*}
  done
  monclave_foreign=$(find / "$@" -maxdepth 0 \( ! -user 0 ! -user "$monclave_user" ! -user "$monclave_owner_of_all" -o \
    ! \( -type d -perm -1000 \) \( -perm -0002 -o -perm -0020 ${monclave_group:+! -group "$monclave_group"} \) \) -print 2>&1) && [ -z "$monclave_foreign" ] && return
  monclave_foreign=$(echo "$monclave_foreign" | head -n 1)
  return 1
}

# Sets $monclave_real to a directory's path without links.
resolve() {
  monclave_real=$(cd -P "$1" 2>/dev/null && pwd)
}

# Creates a cache's directory, unless another user could change it. Succeeds when this user can unpack there.
prepare() {
  monclave_existing=$1
  until [ -e "$monclave_existing" ]; do monclave_existing=$(dirname "$monclave_existing"); done
  resolve "$monclave_existing" && [ -w "$monclave_real" ] || return
  if is_trusted "$monclave_real"; then
    (umask 022 && mkdir -p "$1") 2>/dev/null && resolve "$1" || return
    is_trusted "$monclave_real" && return
  fi
  echo "$monclave_name: $1 is not used: another user can change $monclave_foreign" >&2
  return 1
}

for monclave_pass in find unpack; do
  for monclave_cache in "${XDG_CACHE_HOME-}" /var/cache "${HOME:-.}/.cache"; do
    case $monclave_cache in /*) ;; *) continue ;; esac
    if [ $monclave_pass = find ]; then resolve "$monclave_cache/${monclave_place%/*}"; else prepare "$monclave_cache/${monclave_place%/*}"; fi || continue
    monclave_tree=$monclave_real/${monclave_place#*/}
    if [ $monclave_pass = unpack ] && ! [ -e "$monclave_tree/node" ]; then
      if [ -t 2 ]; then echo "unpacking once, to $monclave_tree" >&2; fi
      unpack "$monclave_tree" || exit
    fi
    [ -x "$monclave_tree/node" ] || continue
    if is_trusted "$monclave_tree/bin/$monclave_name" "$monclave_tree/node"; then exec "$monclave_tree/bin/$monclave_name" "$@"; fi
    if [ $monclave_pass = unpack ]; then echo "$monclave_name: $monclave_tree is not used: another user can change $monclave_foreign" >&2; fi
  done
done
fail 'there is no cache to unpack to: set XDG_CACHE_HOME to a directory that only you can write, or run this file once as root'
