import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { violatedConstraint, LIMITS, type Limits } from '#daemon/limits.ts'
import { projectFiles } from '#tools/harness/project-files.ts'
import { Random } from '#tools/harness/random.ts'
import { drawLimits } from '#tools/sim/limits.ts'

const numbersOf = (limits: Limits): ReadonlyMap<string, unknown> => {
  const { monitor, net, store, events, ...others } = limits
  return new Map(Object.entries({ ...monitor, ...net, ...store, ...events, ...others }))
}

/** The monitor without its services. Their limits bound what a command or message may contain, which faults do not change. */
const CORE = /^src\/((monitor|consensus(?!\/trace))\/.*|base\/work)\.ts$/
const LIMIT = /^(?:export )?const (\w+_(?:MAX|KEPT|LIMIT|PAUSE_BYTES|SET_BYTES))\b/gm

/** A constant of the core → the field of `MonitorLimits` that replaces it in a simulation. */
const SHRUNK: Readonly<Record<string, keyof Limits['monitor']>> = {
  'limit.ts BATCH_BYTES_MAX': 'batchBytesMax',
  'limit.ts VALUE_BYTES_MAX': 'valueBytesMax',
  'limit.ts SHARE_BYTES_MAX': 'shareBytesMax',
  'limit.ts RECENT_VALUES_BYTES_MAX': 'recentValuesBytesMax',
  'limit.ts CHUNK_BYTES_MAX': 'chunkBytesMax',
  'reply-cache.ts REPLIES_MAX': 'repliesMax',
  'reply-cache.ts EVICTED_SET_BYTES': 'evictedSetBytes',
  'work.ts STEP_ITEMS_MAX': 'stepItemsMax',
}

/** A reason → the constants that keep their size, each after the name of its file. */
const EXEMPT: Readonly<Record<string, readonly string[]>> = {
  'a shrunk limit takes the same branch': [
    'reply-cache.ts REPLY_BYTES_MAX',
    'wake.ts BATCH_REQUESTS_MAX',
    'request-bytes.ts REQUEST_BYTES_MAX',
  ],
  'beyond it a write may run twice, as docs/guarantees.md says': ['reply-cache.ts EVICTED_BYTES_MAX'],
  'it applies to replies that have expired, which takes longer than a run': [
    'reply-cache.ts VERSIONS_KEPT UNERASED_BYTES_MAX EXPIRED_PER_TICK_MAX',
  ],
  'beyond it a peer is paused, refused or disconnected, as faults of the network do to it anyway': [
    'send-queue.ts SEND_QUEUE_BYTES_MAX SEND_QUEUE_PAUSE_BYTES SEND_QUEUE_KEY_PAUSE_BYTES SEND_QUEUE_LIMIT',
    'session.ts SESSIONS_MAX',
    'handshake.ts AUTH_ATTEMPTS_MAX',
    'provider.ts PROVIDERS_MAX',
  ],
  'it bounds what no client of the simulator sends: commands for a manager, failure reports, backups': [
    'command.ts COMMANDS_MAX SENDS_MAX OUTPUT_BYTES_MAX',
    'session.ts REPORT_MS_MAX',
    'held-report.ts FAILURE_REPORTS_MAX REPORT_BYTES_MAX OSDS_MAX',
    'osdmap-push.ts DOWN_OSDS_NOTIFIED_MAX',
    'backup.ts JOBS_MAX',
  ],
  'it only delays requests, and the tests of the budget reach it': ['epoch-budget.ts SAVED_EPOCHS_MAX'],
  'it is small already': ['job.ts JOBS_MAX', 'cluster-log.ts WAITING_MESSAGES_MAX'],
  'it bounds jobs for long outputs, and refuses or delays a read beyond it': [
    'job.ts REQUESTS_PER_JOB_MAX JOINED_BYTES_MAX TELL_JOBS_MAX',
  ],
  'it refuses invalid input, or asserts that a loop ends': [
    'subscription.ts SUBSCRIPTIONS_MAX NAME_CHARS_MAX',
    'paxos.ts PAXOS_NUMBER_MAX',
    'election-message.ts EPOCH_LEAP_MAX EPOCH_MAX',
    'probe-message.ts EXTRA_PROBE_PEERS_MAX',
    'step.ts TASKS_PER_TURN_MAX',
  ],
  'it bounds only what is logged or shown': [
    'audit.ts AUDIT_TEXT_MAX',
    'cluster-log.ts LOG_QUEUE_MAX DEBUG_QUEUE_MAX',
    'refusal-log.ts REFUSAL_LINES_MAX ENTITY_CHARS_MAX',
    'refusal.ts REFUSED_PEERS_MAX',
    'lost-majority.ts LOST_MONITORS_MAX',
  ],
  'it is a time, and runs reach it at its real size': [
    'tuning.ts COMMIT_WEIGHT_MS_MAX SLACK_MS_MAX LAG_MS_MAX',
    'timers.ts SAVE_INTERVAL_MS_MAX',
    'rule.ts LEASE_MS_MAX',
  ],
  'a scrub changes no store, and its chunks also end after mon_scrub_max_keys keys': [
    'scrub.ts CHUNK_BYTES_MAX',
  ],
  'a shorter history detects fewer rolled-back stores, which the simulator would report': [
    'history.ts TERMS_MAX',
  ],
}

describe('the limits that a simulation chooses at random', () => {
  it('satisfy all relations between limits', () => {
    for (let seed = 1; seed <= 200; seed++)
      assert.equal(violatedConstraint(drawLimits(new Random(seed), seed / 200)), undefined)
  })

  it('include every limit', () => {
    const drawn = numbersOf(drawLimits(new Random(1), 1))
    assert.deepEqual(
      [...numbersOf(LIMITS)].filter(([name, value]) => drawn.get(name) === value),
      [],
    )
    assert.deepEqual(
      Object.values(SHRUNK).filter((field) => drawn.get(field) === undefined),
      [],
    )
  })

  it('leave no constant of the core at its real size without a reason', () => {
    const constants = projectFiles()
      .filter((path) => CORE.test(path))
      .flatMap((path) =>
        [...readFileSync(path, 'utf8').matchAll(LIMIT)].map(([, name]) => `${basename(path)} ${name}`),
      )
    const exempt = Object.values(EXEMPT)
      .flat()
      .map((line) => line.split(' '))
      .flatMap(([file, ...names]) => names.map((name) => `${file} ${name}`))
    assert.deepEqual(constants.sort(), [...Object.keys(SHRUNK), ...exempt].sort())
  })
})
