/** Tests what a replay reports when the options or the code are not those of the recording. */
import assert from 'node:assert/strict'
import { invariant, expectDefined } from '#base/assert.ts'
import { printFinding, printResult } from '#daemon/replay/describe.ts'
import type { ReplayedStep, ReplayResult } from '#daemon/replay/replay.ts'
import type { MonitorEvent } from '#monitor/core/event.ts'
import { step } from '#monitor/step.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { type Life, livesOf, Recording, replayed } from '#tools/replay/recording.ts'

const STEPS_PER_FILE = 40

const isCommand = (event: ReplayedStep['cause'], prefix: string): boolean =>
  event._tag === 'MessageReceived' &&
  event.message._tag === 'MMonCommand' &&
  event.message.cmd.join().includes(prefix)

const told = ({ findings }: ReplayResult): readonly string[] =>
  findings.map((finding) => `${finding.number} ${printFinding(finding)}`)

describe('the replay of a leader', () => {
  let life: Life
  let files: readonly Buffer[]
  /** The start of the process is step 0. */
  const stepOf = (prefix: string): number => 1 + life.events.findIndex((event) => isCommand(event, prefix))

  /** The monitor's own step, except for the event of a command. */
  const changedAt =
    (prefix: string, change: typeof step): typeof step =>
    (state, event) =>
      (isCommand(event, prefix) ? change : step)(state, event)

  before(() => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1, writeMsMax: [4, 4, 4] })
    const lives = livesOf(quorum)
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.ask(0, { prefix: 'fsid' })
    quorum.ask(0, { prefix: 'config-key set', key: 'k', val: 'twelve bytes' })
    quorum.wait(20_000)
    life = expectDefined(lives[0], 'the leader')
    files = new Recording(life, { stepsPerFile: STEPS_PER_FILE }).files()
    assert.ok(life.events.length > stepOf('config-key set') + 2 * STEPS_PER_FILE)
  })

  it('has the recorded hash, also with an option that this run does not depend on', () => {
    const result = replayed(files, { options: new Map([['mon_max_pg_per_osd', '7']]) })
    assert.deepEqual(told(result), [])
    assert.equal(result.replayedCount, life.events.length + 1)
    assert.equal(result.hash.replayed, result.hash.recorded)
  })

  it('names the first step that an option changes, and continues with the next file', () => {
    const result = replayed(files, { options: new Map([['mon_config_key_max_entry_size', '11']]) })
    const number = stepOf('config-key set')
    assert.match(told(result).join('\n'), new RegExp(`^${number} differs in its writes$`))
    assert.notEqual(result.hash.replayed, result.hash.recorded)
    assert.equal(result.stepCount - result.replayedCount, STEPS_PER_FILE - 1 - (number % STEPS_PER_FILE))
  })

  it('applies an option to a file that begins in the middle of the run', () => {
    const result = replayed(files.slice(-2), { options: new Map([['mon_tick_interval', '3']]) })
    assert.match(told(result)[0] ?? '', /differs in its timers$/)
    assert.equal(result.replayedCount, result.stepCount)
  })

  it('continues at once after a step that differs only in its messages', () => {
    const silent = changedAt('fsid', (state, event) => {
      const [after, effects] = step(state, event)
      return [after, effects.filter(({ _tag }) => _tag !== 'Send')]
    })
    const result = replayed(files, { step: silent })
    assert.deepEqual(told(result), [`${stepOf('fsid')} differs in its messages`])
    assert.equal(result.replayedCount, result.stepCount)
  })

  it('finds a change of any part of the state where the next file begins', () => {
    const counting = changedAt('fsid', (state, event) =>
      step({ ...state, driftWarnings: { count: 1, lastMs: 0 } }, event),
    )
    const nextFile = Math.ceil((stepOf('fsid') + 1) / STEPS_PER_FILE) * STEPS_PER_FILE
    assert.deepEqual(told(replayed(files, { step: counting })), [
      `${nextFile} begins with a state that differs in driftWarnings.count`,
    ])
  })

  it('reports data that the code reads but that was not recorded', () => {
    const reading = changedAt(
      'fsid',
      (state, event) => (state.store.get('osdmap', 'full_77'), step(state, event)),
    )
    const result = replayed(files, { step: reading })
    assert.deepEqual(told(result), [
      `${stepOf('fsid')} reads osdmap/full_77 from the store, which the recording does not have`,
    ])
    assert.match(printResult('a', result), /1 step differs$/)
  })

  it('reports where new code fails', () => {
    const failing = changedAt('fsid', (state) => (invariant(state.rank < 0, 'a new bug'), [state, []]))
    assert.deepEqual(told(replayed(files, { step: failing })), [
      `${stepOf('fsid')} fails, but did not when it was recorded: AssertionError: a new bug`,
    ])
  })

  describe('whose process has exited with an internal error', () => {
    let crashed: readonly Buffer[]
    const last = (): number => life.events.length + 1

    before(() => {
      const recording = new Recording(life, { stepsPerFile: STEPS_PER_FILE })
      const { now, bootMs, awakeMs, entropy } = expectDefined(life.events.at(-1), 'an event')
      const event: MonitorEvent = { _tag: 'WriteDone', write: 9999, now, bootMs, awakeMs, entropy }
      assert.throws(() => recording.step(event), /write 9999 is done/)
      crashed = recording.files()
    })

    it('fails in the same step', () => {
      assert.match(
        told(replayed(crashed)).join(),
        new RegExp(`^${last()} fails, as it did when .* write 9999 is done`),
      )
    })

    it('reports when the code does not fail there any more', () => {
      const mended: typeof step = (state, event) =>
        event._tag === 'WriteDone' && event.write === 9999 ? [state, []] : step(state, event)
      assert.deepEqual(told(replayed(crashed, { step: mended })), [
        `${last()} failed when it was recorded, and does not fail now`,
      ])
    })
  })
})
