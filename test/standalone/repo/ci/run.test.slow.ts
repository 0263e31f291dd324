/** How `make ci` runs its steps, with stand-ins. Their files in a directory tell the time. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import type { PlannedStep } from '#tools/ci/plan/order.ts'
import { Run } from '#tools/ci/plan/run.ts'
import { mayRunAgain } from '#tools/ci/plan/second-run.ts'
import { linuxOnly } from '#tools/harness/linux-only.ts'

describe('a run of CI', () => {
  let directory = ''
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'plan-'))
  })
  afterEach(() => rmSync(directory, { recursive: true }))

  const step = (name: string, script: string, more?: Partial<PlannedStep>): PlannedStep => ({
    ...{ name, path: name, lane: 'ceph', rank: 'other', turn: 0 },
    command: ['bash', '-c', `cd ${directory}; ${script}`],
    ...more,
  })

  /** The deadline has passed when the file `late` exists, and the time for second runs with the file `later`. */
  const run = async (steps: readonly PlannedStep[], progress = 0) => {
    const has = (name: string): boolean => existsSync(join(directory, name))
    const passed: string[] = []
    const left = await new Run(steps, {
      results: directory,
      progress: () => (has('later') ? 2 : has('late') ? 1 : progress),
      lacks: { tlc: 'no Java' },
      print: () => undefined,
      record: (name, hasPassed) => Promise.resolve(void (hasPassed && passed.push(name))),
    }).untilDeadline()
    const { stdout } = spawnSync(process.execPath, ['tools/ci/summary.mjs', 'sum', directory], {
      env: { ...process.env, CI: '' },
      encoding: 'utf8',
    })
    return { passed, left: left.map(({ name }) => name), said: stdout }
  }

  it('counts a step that the deadline cuts off as neither passed nor failed, and lets those that always run end', async () => {
    const always = { lane: 'computing', rank: 'always' } as const
    const outcome = await run([
      step('always', 'until [ -e ended ]; do sleep 0.1; done', always),
      step('quick', 'true', { lane: 'serial' }),
      step('long', 'trap "touch ended; exit 1" TERM; touch late; while :; do sleep 0.1; done', {
        lane: 'serial',
      }),
      step('not-started', 'true', { lane: 'serial' }),
    ])
    assert.deepEqual(outcome, {
      passed: ['quick', 'always'],
      left: ['long', 'not-started'],
      said: '2 passed, 0 failed, 0 skipped\n',
    })
  })

  linuxOnly('/proc').it('ends the daemons of a step that is cut off', async () => {
    await run([step('daemon', 'setsid sleep 600 & echo $! >pid; touch late; wait')])
    const status = `/proc/${readFileSync(join(directory, 'pid'), 'utf8').trim()}/status`
    assert.match(existsSync(status) ? readFileSync(status, 'utf8') : 'zombie', /zombie/)
  })

  it('keeps the failure of a test whose file is cut off later', async () => {
    writeFileSync(
      join(directory, 'file.cjs'),
      `it('fails', () => { throw new Error('broken') })
       it('hangs', (done) => { require('node:fs').writeFileSync('late', '') }).timeout(600000)`,
    )
    const mocha = `${resolve('node_modules/.bin/mocha')} --reporter ${resolve('tools/ci/counting-reporter.cjs')}`
    const { said } = await run([step('file', `exec ${mocha} file.cjs`, { lane: 'serial' })])
    assert.equal(said, 'FAILED in file: 1\n    fails: broken\n0 passed, 1 failed, 0 skipped\n')
  })

  it('records no pass for a step that is skipped, has run no test, or has written no results', async () => {
    const { passed, said } = await run([
      step('check', 'true', { need: 'tlc' }),
      step('test/empty', 'echo {} >$RESULTS_FILE'),
      step('test/silent', 'true', { lane: 'serial' }),
    ])
    assert.deepEqual(passed, [])
    assert.match(said, /no Java.*test-silent.*cut short.*\n0 passed, 1 failed, 1 skipped\n$/s)
  })

  it('starts no further step with sockets in the second half, until those that always run have ended', async () => {
    const always = step('always', 'sleep 1; touch done', { lane: 'computing', rank: 'always' })
    const { passed } = await run([always, step('other', '[ -e done ]', { lane: 'serial' })], 0.6)
    assert.deepEqual(passed, ['always', 'other'])
  })

  it('gives the last quarter of the time to the steps whose turn it is, whatever has changed', async () => {
    const steps = [
      step('edited', 'true', { lane: 'serial', rank: 'edited', turn: 1 }),
      step('other', 'true', { lane: 'serial' }),
    ]
    assert.deepEqual((await run(steps, 0.7)).passed, ['edited', 'other'])
    assert.deepEqual((await run(steps, 0.8)).passed, ['other', 'edited'])
  })

  it('never runs two steps of one file at the same time', async () => {
    const steps = ['a', 'b'].map((name) =>
      step(name, 'mkdir port && sleep 0.3 && rmdir port', { path: 'same', lane: 'computing' }),
    )
    assert.deepEqual((await run(steps)).passed, ['a', 'b'])
  })

  it("runs a failed file with Ceph's programs once more after the others, and names it if it passes then", async () => {
    const { passed, said } = await run([
      step('once', '[ -e been ] && [ -e done ] || { touch been; echo slow; exit 1; }'),
      step('twice', 'echo broken; exit 1'),
      step('other', 'until [ -e been ]; do sleep 0.1; done; touch done'),
    ])
    assert.deepEqual(passed, ['other', 'once'])
    assert.match(said, /^FAILED in twice: 1.*passed alone: slow\n2 passed, 1 failed, 0 skipped\n$/s)
  })

  it('keeps the failure if the second run is cut off', async () => {
    const { said } = await run([step('once', 'mkdir been || { touch later; exec sleep 600; }; exit 1')])
    assert.match(said, /\n0 passed, 1 failed, 0 skipped\n$/)
  })

  it("does not repeat a violation of safety, or a step without Ceph's programs", () => {
    assert.deepEqual(
      [
        mayRunAgain(step('chaos.test.ts', ''), ['a test: Timeout of 1000ms exceeded']),
        mayRunAgain(step('kill-loop.test.ts', ''), ['a test: a key is missing']),
        mayRunAgain(step('other.test.ts', ''), ['a test: Not linearizable']),
        mayRunAgain(step('other.test.ts', '', { lane: 'serial' }), ['a test: too slow']),
      ],
      [true, false, false, false],
    )
  })
})
