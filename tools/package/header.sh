#!/bin/sh
# Monclave with Node.js and RocksDB: `ceph-mon` if this file has that name, else `monclave`. An archive follows this script, and
# is unpacked into a cache at the first start, since native libraries are loaded only from files.
# `--unpack DIRECTORY` installs it there instead.
name=monclave
case ${0##*/} in ceph-mon*) name=ceph-mon ;; esac

fail() {
  echo "$name: $1" >&2
  exit 1
}

# The directory appears whole or not at all, also when several processes start at once.
unpack() (
  [ "$(uname -sm)" = '@SYSTEM@' ] || fail "this file is for @SYSTEM@, not for $(uname -sm)"
  part=$(mktemp -d "$1.XXXXXX") || exit
  trap 'rm -rf "$part"' EXIT
  trap 'exit 1' HUP INT TERM
  tail -n +@LINE@ "$0" | tar -xzp --no-same-owner -C "$part" ||
    fail "$0 cannot be unpacked to $1: it needs tar, gzip and @MEGABYTES@ MB, and must have been copied whole"
  [ -x "$part/node" ] || fail "programs cannot run from $1: set XDG_CACHE_HOME to a directory that is not mounted with noexec"
  find "$part" -exec sync {} + || exit
  mv -T "$part" "$1" 2>/dev/null || [ -x "$1/node" ] || fail "$1 is incomplete: remove it"
)

if [ "${1-}" = --unpack ]; then
  if [ $# -ne 2 ] || [ -e "$2" ]; then fail '--unpack needs one directory that does not exist yet'; fi
  unpack "${2%/}"
  exit
fi

for pass in find unpack; do
  for cache in "${XDG_CACHE_HOME-}" /var/cache "${HOME:-.}/.cache"; do
    case $cache in /*) tree=$cache/monclave/@ID@ ;; *) continue ;; esac
    if [ $pass = unpack ] && (umask 022 && mkdir -p "$cache/monclave") 2>/dev/null && [ -w "$cache/monclave" ]; then
      if [ -t 2 ]; then echo "unpacking once, to $tree" >&2; fi
      unpack "$tree" || exit
    fi
    if [ -x "$tree/node" ]; then exec "$tree/bin/$name" "$@"; fi
  done
done
fail 'there is no cache to unpack to: set XDG_CACHE_HOME to a writable directory, or run this file once as root'
