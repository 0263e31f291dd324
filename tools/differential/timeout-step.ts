/**
 * The step `timeout` lets one kind of timeout pass. It needs monitors that tick.
 *
 * Normally all timeouts are too long to pass. The step waits until all running ones are older than a short value, sets that
 * value, and waits for ticks. So they all pass at one tick, in both clusters. The long value returns before the next step.
 * With `alive`, the daemon of the last message repeats it meanwhile.
 */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import type { Reply } from './session.ts'
import type { Step } from './step.ts'

interface Timeout {
  /** Short values. */
  readonly options?: Readonly<Record<string, number>>
  /** Commands that create something that expires. */
  readonly steps?: readonly Step[]
  /** The seconds to wait before and after the options are set. */
  readonly wait: readonly [before: number, after: number]
}

const blocklist = (addr: string): Step => ({
  prefix: 'osd blocklist',
  blocklistop: 'add',
  addr,
  expire: 0.001,
})

/** By the step's argument `of`. */
export const TIMEOUTS: Readonly<Record<string, Timeout>> = {
  'down-out': { options: { mon_osd_down_out_interval: 1 }, wait: [2, 0] },
  'destroyed-out': { options: { mon_osd_destroyed_out_interval: 1 }, wait: [2, 0] },
  'osd-failure': { options: { osd_heartbeat_grace: 1 }, wait: [1, 0] },
  // Ceph starts the timer of an OSD that has sent no beacon only once the leader is older than the timeout.
  'osd-beacon': { options: { mon_osd_report_timeout: 1 }, wait: [1, 2] },
  'mds-beacon': {
    options: { mds_beacon_mon_down_grace: 0, mds_beacon_interval: 1, mds_beacon_grace: 4 },
    wait: [5, 0],
  },
  // Until the options are set, each tick restarts these timers; see SETTINGS.
  'mgr-beacon': { options: { mgr_tick_period: 1, mon_mgr_beacon_grace: 4 }, wait: [1, 6] },
  expiry: {
    steps: [
      { ...blocklist('198.51.100.0/24'), range: 'range' },
      { prefix: 'health mute', code: 'OSD_FULL', ttl: '1s', sticky: true },
    ],
    wait: [1, 0],
  },
}

type Run = (step: Step) => Promise<Reply>

const PROBE_IP = '203.0.113.1'
const TICK_MS_MAX = 60_000

const output = async (run: Run, step: Step): Promise<string> => {
  const { code, text, data } = await run(step)
  assert.equal(code, 0, `${JSON.stringify(step)}: ${text}`)
  return data.toString()
}

/** No command shows ticks, but a tick removes an expired entry from the blocklist. */
const awaitTick = async (run: Run): Promise<void> => {
  await output(run, blocklist(`${PROBE_IP}:0/1`))
  const end = Date.now() + TICK_MS_MAX
  while ((await output(run, { prefix: 'osd blocklist ls' })).includes(PROBE_IP)) {
    assert.ok(Date.now() < end, 'a blocklist entry does not expire; the step `timeout` needs --ticks')
    await sleep(100)
  }
}

const setOption = (name: string, value: unknown): Step => ({
  prefix: 'tell config set',
  var: name,
  val: [String(value)],
})

/** Returns the steps that restore the options. */
export const passTimeout = async (run: Run, of: string): Promise<readonly Step[]> => {
  const { options = {}, steps = [], wait } = expectDefined(TIMEOUTS[of], `the timeout ${of}`)
  for (const step of steps) await output(run, step)
  await sleep(1000 * wait[0])
  const restoring: Step[] = []
  for (const [name, value] of Object.entries(options)) {
    const old = /"([\d.]+)"/.exec(await output(run, { prefix: 'tell config get', var: name }))?.[1]
    restoring.unshift(setOption(name, expectDefined(old, name)))
    await output(run, setOption(name, value))
  }
  await sleep(1000 * wait[1])
  await awaitTick(run)
  return restoring
}
