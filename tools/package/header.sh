#!/bin/sh
# Monclave with Node.js and RocksDB: `ceph-mon` if this file has that name, else `monclave`. An archive follows this script, and
# is unpacked into a cache at the first start, since native libraries are loaded only from files.
# `--unpack DIRECTORY` installs it there instead.
name=monclave
case ${0##*/} in ceph-mon*) name=ceph-mon ;; esac
place=monclave/@ID@

fail() {
  echo "$name: $1" >&2
  exit 1
}

# The directory appears whole or not at all, also when several processes start at once.
unpack() (
  [ "$(uname -sm)" = '@SYSTEM@' ] || fail "this file is for @SYSTEM@, not for $(uname -sm)"
  part=$(mktemp -d "$1.unpacking.XXXXXX") || exit
  trap 'rm -rf "$part" 2>/dev/null' EXIT
  trap 'exit 1' HUP INT TERM
  if ! said=$(fill "$part" "$1" 2>&1); then
    # A process that was faster removes this one's directory, below.
    [ -x "$1/node" ] || { echo "$said" >&2 && exit 1; }
  elif ! mv -T "$part" "$1" 2>/dev/null; then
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
# Otherwise $foreign is one that another user can change. src/node/trusted-path.ts explains the rule.
user=$(id -u) && owner_of_all=$(stat -c %u /) || exit
if [ "$(id -g)" = "$user" ]; then group=$user; else group=; fi
is_trusted() {
  above=${1%/*}
  while [ -n "$above" ]; do
    set -- "$above" "$@"
    above=${above%/*}
  done
  foreign=$(find / "$@" -maxdepth 0 \( ! -user 0 ! -user "$user" ! -user "$owner_of_all" -o \
    ! \( -type d -perm -1000 \) \( -perm -0002 -o -perm -0020 ${group:+! -group "$group"} \) \) -print 2>&1) && [ -z "$foreign" ] && return
  foreign=$(echo "$foreign" | head -n 1)
  return 1
}

# Sets $real to a directory's path without links.
resolve() {
  real=$(cd -P "$1" 2>/dev/null && pwd)
}

# Creates a cache's directory, unless another user could change it. Succeeds when this user can unpack there.
prepare() {
  existing=$1
  until [ -e "$existing" ]; do existing=$(dirname "$existing"); done
  resolve "$existing" && [ -w "$real" ] || return
  if is_trusted "$real"; then
    (umask 022 && mkdir -p "$1") 2>/dev/null && resolve "$1" || return
    is_trusted "$real" && return
  fi
  echo "$name: $1 is not used: another user can change $foreign" >&2
  return 1
}

for pass in find unpack; do
  for cache in "${XDG_CACHE_HOME-}" /var/cache "${HOME:-.}/.cache"; do
    case $cache in /*) ;; *) continue ;; esac
    if [ $pass = find ]; then resolve "$cache/${place%/*}"; else prepare "$cache/${place%/*}"; fi || continue
    tree=$real/${place#*/}
    if [ $pass = unpack ] && ! [ -e "$tree/node" ]; then
      if [ -t 2 ]; then echo "unpacking once, to $tree" >&2; fi
      unpack "$tree" || exit
    fi
    [ -x "$tree/node" ] || continue
    if is_trusted "$tree/bin/$name" "$tree/node"; then exec "$tree/bin/$name" "$@"; fi
    if [ $pass = unpack ]; then echo "$name: $tree is not used: another user can change $foreign" >&2; fi
  done
done
fail 'there is no cache to unpack to: set XDG_CACHE_HOME to a directory that only you can write, or run this file once as root'
