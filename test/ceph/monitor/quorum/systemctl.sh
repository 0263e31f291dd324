#!/usr/bin/env bash
# What docs/operating.md asks of systemctl, without systemd and in the directory $ROOT: a monitor is started as the unit in
# /etc/systemd/system says, else as the unit of Ceph's package does, by the user who runs this.
set -euo pipefail
[ "$1" != daemon-reload ] || exit 0
id=${!#}
id=${id#ceph-mon@}
main_pid=$ROOT/run/$id.unit

end() {
  [ -e "$main_pid" ] || return 0
  kill "-$1" "$(cat "$main_pid")" || true
  while kill -0 "$(cat "$main_pid")" 2>/dev/null; do sleep 0.1; done
  rm "$main_pid"
}

start() {
  local unit=$ROOT/etc/systemd/system/ceph-mon@.service command
  command=$(sed -n 's/^ExecStart=//p' "$unit" 2>/dev/null) || true
  command=${command:-/usr/bin/ceph-mon -f --cluster '${CLUSTER}' --id %i}
  command=${command//%i/$id}
  command=${command/#\/usr\/local/$ROOT}
  # shellcheck disable=SC2016,SC2086
  setsid ${command//'${CLUSTER}'/ceph} </dev/null >>"$ROOT/var/log/$id.out" 2>&1 &
  echo $! >"$main_pid"
}

case "$1 $2" in
  'enable --now' | start*) start ;;
  'disable --now' | stop*) end TERM ;;
  kill*) end KILL ;;
  restart*) end TERM && start ;;
esac
