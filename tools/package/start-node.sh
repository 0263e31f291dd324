#!/bin/sh
# Starts the Node.js of the executable and the .deb. NODE_OPTIONS is meant for the user's own Node.js and project: it may name
# modules and options that this one lacks. Only options for memory and certificates are taken from it; MONCLAVE_NODE_OPTIONS
# adds any others.
if [ -n "${NODE_OPTIONS-}${MONCLAVE_NODE_OPTIONS-}" ]; then
  export MONCLAVE_USER_NODE_OPTIONS="${NODE_OPTIONS-}"
  monclave_kept=
  set -f
  for monclave_option in ${NODE_OPTIONS-}; do
    case $monclave_option in
      *\"*) ;;
      --max[-_]old[-_]space[-_]size=* | --max[-_]semi[-_]space[-_]size=* | --use-openssl-ca | --use-system-ca) monclave_kept="$monclave_kept $monclave_option" ;;
    esac
  done
  export NODE_OPTIONS="$monclave_kept ${MONCLAVE_NODE_OPTIONS-}"
fi
exec "${0%/*}/node" "$@"
