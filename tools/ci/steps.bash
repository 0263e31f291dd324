# Sourced by the scripts that run checks, step by step. A step may write to RESULTS_FILE how many tests passed, failed and were
# skipped, and which (see summary.mjs). A step that writes nothing counts as one test.
# shellcheck disable=SC2034

source tools/ci/needs.bash
export PATH=$PWD/node_modules/.bin:$PATH
results=.cache/results

is_nightly() { [ "${TIER:-}" = nightly ]; }
# Mocha's options for the tests of this tier: see tools/harness/nightly.ts.
if is_nightly; then tier=(); else tier=(--grep=@nightly --invert); fi

# The commit selects one of eight shares of the long tests, so that successive commits cover all of them; SHARE selects it by hand.
shares=8
commit=$(git rev-parse HEAD 2>/dev/null) || commit=0
share=${SHARE:-$((16#${commit:0:7} % shares + 1))}
[[ $share == [1-$shares] ]] || { echo "SHARE is '$share': use a number from 1 to $shares" >&2; exit 2; }

# half PATTERN DIRECTORY...: prints every other file whose path matches; odd and even shares complete each other. Nightly, it prints all.
half() {
  find "${@:2}" -name '*.test*.ts' | grep -E "$1" | LC_ALL=C sort | if is_nightly; then cat; else awk "NR % 2 == $share % 2"; fi
}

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

# skip NAME MESSAGE: a step that this machine cannot run.
skip() {
  echo "--- $1: skipped: $2"
  node tools/ci/summary.mjs skip "$results/$1.json" "$2"
}
