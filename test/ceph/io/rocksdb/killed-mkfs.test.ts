/**
 * Kills the programs that change a stopped monitor's directory with SIGKILL, at seeded random times. After a killed --mkfs,
 * the next --mkfs must create a complete directory from whatever was left, and until then no monitor may start on it. After a
 * killed --inject-monmap or --compact, the store must have either its old or its new state.
 *
 * KILL_SEED repeats a run's choices (not the timing of the processes).
 */
import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { StoreView } from '#ceph/store/view.ts'
import { Random } from '#tools/harness/random.ts'
import { makeQuorum, type QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'
import { skipAfterFailure } from '#test/ceph/support/first-failure.ts'
import { MonProcesses } from '#test/ceph/support/mon-process.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { checkAgreement, readStore } from '#test/ceph/support/store-agreement.ts'

const PORT = firstPort(import.meta.filename)
const seed = Number(process.env['KILL_SEED'] ?? Date.now() % 1_000_000)
const START_MS_MAX = 60_000
/** Each outcome must occur this often; on a busy machine this takes more kills. */
const HITS_MIN = 3
const DEATHS_MAX = 80

describe(`programs killed while they change a data directory (KILL_SEED=${seed})`, function () {
  skipAfterFailure(this)
  const random = new Random(seed)
  let cluster: QuorumCluster
  let monitors: MonProcesses

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = makeQuorum(PORT, ['ours'])
    monitors = new MonProcesses(cluster)
    cpSync(data(), kept('made'), { recursive: true })
    await leads()
    // A monitor may lead before it has committed anything.
    cluster.ok(['config-key', 'set', 'kept', 'value'])
    await monitors.kill(['a'])
    cpSync(data(), kept('used'), { recursive: true })
  })

  after(async () => {
    await monitors.kill(cluster.names)
    cluster.stop()
  })

  const data = (): string => cluster.dataDirectory('a')
  const kept = (name: string): string => join(cluster.directory, `kept.${name}`)

  const restore = (name: string): void => {
    rmSync(data(), { recursive: true, force: true })
    cpSync(kept(name), data(), { recursive: true })
  }

  // Reads a copy, so that only the tested programs open the original.
  const storeIn = async (directory: string): Promise<StoreView> => {
    const copy = join(cluster.directory, 'read')
    rmSync(copy, { recursive: true, force: true })
    cpSync(directory, copy, { recursive: true })
    return readStore(join(copy, 'store.db'))
  }

  const contents = async (directory: string): Promise<readonly string[]> =>
    [...(await storeIn(directory)).after(undefined)].map(
      ([prefix, key, value]) => `${prefix} ${key} ${value.toString('hex')}`,
    )

  const run = (...args: readonly string[]): { readonly code: number | null; readonly text: string } => {
    const [program, base] = cluster.program('a')
    const log = join(cluster.directory, 'mon.a.log')
    writeFileSync(log, '')
    const { status, stderr } = spawnSync(program, [...base, ...args], { encoding: 'utf8', timeout: 50_000 })
    return { code: status, text: stderr + readFileSync(log, 'utf8') }
  }

  const leads = async (): Promise<void> => {
    monitors.start('a')
    const end = Date.now() + START_MS_MAX
    while (!(await monitors.isComplete())) {
      assert.deepEqual(monitors.deaths, [])
      assert.ok(Date.now() < end, `mon.a does not lead within ${START_MS_MAX} ms`)
      await sleep(20)
    }
  }

  /** Runs the program and kills it `ms` after `begun` holds, or after `msMax` at the latest; returns its stderr. */
  const killed = async (
    args: readonly string[],
    begun: (said: string) => boolean,
    ms: number,
    msMax: number,
  ): Promise<string> => {
    const [program, base] = cluster.program('a')
    const child = spawn(program, [...base, ...args], { stdio: ['ignore', 'ignore', 'pipe'] })
    let said = ''
    child.stderr.setEncoding('utf8').on('data', (text: string) => (said += text))
    const ended = once(child, 'close')
    const end = Date.now() + msMax
    while (!begun(said) && Date.now() < end && child.exitCode === null) await sleep(0)
    if (begun(said)) await sleep(ms)
    child.kill('SIGKILL')
    await ended
    return said
  }

  const isOpened = (): boolean => existsSync(join(data(), 'store.db', 'LOG'))

  /** The time in ms from `begun` to the end of the program, which must succeed. */
  const msFrom = async (args: readonly string[], begun: () => boolean): Promise<number> => {
    const [program, base] = cluster.program('a')
    const ended = once(spawn(program, [...base, ...args], { stdio: 'ignore' }), 'close')
    while (!begun()) await sleep(0)
    const begunMs = performance.now()
    assert.deepEqual(await ended, [0, null])
    return Math.ceil(performance.now() - begunMs)
  }

  /**
   * Calls `once`, which kills a program and returns the outcome, until each of `outcomes` has occurred often enough. `once` gets the
   * outcome that was the rarest so far, and can choose the time of the kill accordingly.
   */
  const untilMet = async (
    outcomes: readonly string[],
    once: (rarest: string) => Promise<string>,
  ): Promise<void> => {
    const met = new Map(outcomes.map((outcome) => [outcome, 0]))
    const text = (): string => [...met].map(([outcome, count]) => `${outcome} ${count}`).join(', ')
    for (let deaths = 0; [...met.values()].some((count) => count < HITS_MIN); deaths++) {
      assert.ok(deaths < DEATHS_MAX, `after ${deaths} deaths: ${text()}`)
      const [rarest] = [...met].reduce((a, b) => (b[1] < a[1] ? b : a))
      const outcome = await once(rarest)
      met.set(outcome, (met.get(outcome) ?? 0) + 1)
    }
    console.log(`      ${text()}`)
  }

  it('--mkfs: at whatever point it was killed, the next --mkfs leaves a complete directory', async () => {
    const files = [
      '--monmap',
      join(cluster.directory, 'monmap'),
      '--keyring',
      join(cluster.directory, 'keyring'),
    ]
    const mkfs = ['--mkfs', ...files]
    const whole = await contents(kept('made'))
    const keyring = readFileSync(join(kept('made'), 'keyring'))
    const hasBegun = (): boolean => existsSync(data()) && readdirSync(data()).length > 0
    rmSync(data(), { recursive: true })
    const startMs = Date.now()
    const writingMs = await msFrom(mkfs, hasBegun)
    const wholeMs = Date.now() - startMs
    const isComplete = (): boolean => existsSync(join(data(), 'store.db'))
    let started = 0
    await untilMet(['before', 'within', 'after'], async (rarest) => {
      rmSync(data(), { recursive: true, force: true })
      if (rarest === 'before') await killed(mkfs, () => false, 0, random.below(wholeMs))
      else if (rarest === 'within') await killed(mkfs, hasBegun, random.below(writingMs), START_MS_MAX)
      else await killed(mkfs, isComplete, 0, START_MS_MAX)
      const left = existsSync(data()) ? readdirSync(data()) : []
      const outcome = left.includes('store.db') ? 'after' : left.length > 0 ? 'within' : 'before'
      if (outcome !== 'after') {
        const { code, text } = run('-f')
        assert.equal(code, 1, text)
        assert.match(text, outcome === 'before' ? /have you run 'mkfs'\?/ : /was interrupted: run it/)
      }
      const { code, text } = run(...mkfs)
      assert.equal(code, 0, text)
      assert.match(text, { before: /^$/, within: /starting it again/, after: /may already exist/ }[outcome])
      assert.deepEqual(readdirSync(data()).sort(), ['keyring', 'kv_backend', 'store.db'])
      assert.deepEqual(await contents(data()), whole)
      assert.deepEqual(readFileSync(join(data(), 'keyring')), keyring)
      if (outcome === 'within' && started < HITS_MIN) {
        started += 1
        await leads()
        await monitors.kill(['a'])
      }
      return outcome
    })
  })

  it('--mkfs: a directory that another program left incomplete stays unchanged, and the error names the remedy', () => {
    rmSync(data(), { recursive: true })
    mkdirSync(data())
    writeFileSync(join(data(), 'keyring'), '')
    const made = run('--mkfs', '--monmap', join(cluster.directory, 'monmap'))
    assert.equal(made.code, 1)
    assert.match(made.text, /does not contain a monitor: empty it and run 'mkfs' again/)
    assert.deepEqual(readdirSync(data()), ['keyring'])
    const started = run('-f')
    assert.equal(started.code, 1)
    assert.match(started.text, /there is no store at/)
  })

  it('--inject-monmap: the store has either its old contents or the new monmap, and the monitor starts', async () => {
    const inject = ['--inject-monmap', join(cluster.directory, 'monmap')]
    const before = await contents(kept('used'))
    restore('used')
    rmSync(join(data(), 'store.db', 'LOG'), { force: true })
    const injectMs = await msFrom(inject, isOpened)
    const injected = await contents(data())
    assert.notDeepEqual(injected, before)
    await untilMet(['as before', 'with the map'], async (rarest) => {
      restore('used')
      rmSync(join(data(), 'store.db', 'LOG'), { force: true })
      await killed(
        inject,
        isOpened,
        random.below(rarest === 'with the map' ? 2 * injectMs : injectMs),
        START_MS_MAX,
      )
      const left = await contents(data())
      const isInjected = left.length === injected.length
      assert.deepEqual(left, isInjected ? injected : before)
      await leads()
      await monitors.kill(['a'])
      return isInjected ? 'with the map' : 'as before'
    })
  })

  it('--compact: the store has lost nothing, and the monitor starts', async () => {
    const before = await storeIn(kept('used'))
    const compact = ['-f', '--compact']
    const isCompacting = (said: string): boolean => said.includes('compacting monitor store')
    const isDone = (said: string): boolean => said.includes('done compacting')
    restore('used')
    let [begunMs, compactMs] = [Infinity, 0]
    const isSeenDone = (said: string): boolean => {
      if (isCompacting(said)) begunMs = Math.min(begunMs, performance.now())
      if (isDone(said)) compactMs = Math.ceil(performance.now() - begunMs)
      return isDone(said)
    }
    assert.match(await killed(compact, isSeenDone, 0, START_MS_MAX), /done compacting/)
    assert.ok(compactMs > 0)
    await untilMet(['while compacting', 'after'], async (rarest) => {
      restore('used')
      const said = await killed(
        compact,
        rarest === 'after' ? isDone : isCompacting,
        random.below(compactMs),
        START_MS_MAX,
      )
      assert.ok(isCompacting(said), said)
      const left = new Map([
        ['before', before],
        ['left', await storeIn(data())],
      ])
      assert.equal(checkAgreement(left), 2)
      await leads()
      await monitors.kill(['a'])
      return isDone(said) ? 'after' : 'while compacting'
    })
  })
})
