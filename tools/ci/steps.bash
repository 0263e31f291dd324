# Sourced by tools/ci/test. A step may write to RESULTS_FILE how many tests passed, failed and were
# skipped, and which (see summary.mjs). A step that writes nothing counts as one test.
# shellcheck disable=SC2034

source tools/ci/needs.bash
export PATH=$PWD/node_modules/.bin:$PATH
results=.cache/results

step() {
  local name=$1 began=$SECONDS log=$results/$1.log
  shift
  echo "--- $name: $*"
  mkfifo "$log.pipe"
  tee "$log" <"$log.pipe" &
  local copier=$!
  # The subshell's `times` counts only this step. It misses daemons, which no process of the step waits for.
  (
    RESULTS_FILE=$PWD/$results/$name.json "$@" >"$log.pipe" 2>&1
    code=$?
    times >"$log.times"
    exit $code
  )
  local code=$? cpu
  cpu=$(tail -1 "$log.times" | tr ',ms' '.  ' | awk '{ printf "%d", 60 * ($1 + $3) + $2 + $4 }')
  await_end $copier
  node tools/ci/summary.mjs record "$results/$name.json" "$code" $((SECONDS - began)) "$cpu"
  echo "--- $name: $([ $code -eq 0 ] && echo ok || echo "failed ($code)"), $((SECONDS - began)) s"
}

# await_end PID: waits a few seconds at most, because a process that a test left behind may keep the pipe open.
await_end() {
  local tries
  for ((tries = 0; tries < 50; tries++)); do
    kill -0 "$1" 2>/dev/null || return
    sleep 0.1
  done
}

# suite NAME ARGUMENT...: a step that runs mocha.
suite() { step "$1" mocha --reporter tools/ci/counting-reporter.cjs "${@:2}"; }

# beside FUNCTION: runs its steps in parallel with the following ones. `together FUNCTION` waits for them and prints their output.
beside() {
  echo "--- in parallel with the next steps: $1"
  "$1" >"$results/$1.txt" 2>&1 &
  echo $! >"$results/$1.pid"
}

together() {
  wait "$(<"$results/$1.pid")"
  cat "$results/$1.txt"
}

# claim NAME: succeeds only for the first caller, so that several processes can work through one list of steps.
claim() { mkdir "$results/$1.claimed" 2>/dev/null; }
