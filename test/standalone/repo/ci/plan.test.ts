/** Which steps `make ci` has, their order, and the record of what has passed. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Checkout } from '#tools/ci/plan/history.ts'
import { COMMITS_PER_ROUND, type History, ordered } from '#tools/ci/plan/order.ts'
import { allSteps, type Step } from '#tools/ci/plan/step.ts'

const NEW_MACHINE: History = { commitCount: 0, changedPaths: [], hasPassed: () => false, passedAtMs: () => 0 }

const stepOf = (path: string): Step => ({ name: path, path, lane: 'ceph', command: ['true'] })

describe('the plan of CI', () => {
  const steps = allSteps(false)

  it('has a step for each test file that `make test` leaves out', () => {
    const others = globSync('test/**/*.test.*').filter(
      (path) => !/^test\/(standalone|story)\/.*\.test\.ts$/.test(path),
    )
    const names = steps.map(({ name }) => name)
    assert.deepEqual(
      others.filter((path) => !names.includes(path)),
      [],
    )
    assert.ok(names.includes('test/ceph/cluster/releases.test.ts @nightly'))
    assert.equal(new Set(names).size, names.length)
  })

  it('always begins with the comparisons, the linter and the random faults, also if they have passed', () => {
    const names = ordered(steps, { ...NEW_MACHINE, hasPassed: () => true })
      .filter(({ rank }) => rank === 'always')
      .map(({ name }) => name)
    for (const name of ['check', 'conformance', 'lint', 'test/standalone/sim/random-fault.test.cpu.ts'])
      assert.ok(names.includes(name), name)
  })

  it('takes edited tests, those that mirror a changed directory, the others, and last what has passed', () => {
    const paths = ['service/passed', 'serv/other', 'service/kv/other', 'service/above', 'io/edited'].map(
      (name) => `test/ceph/${name}.test.ts`,
    )
    const plan = ordered(paths.map(stepOf), {
      ...NEW_MACHINE,
      changedPaths: ['src/service/auth/service.ts', 'test/ceph/io/edited.test.ts', 'README.md'],
      hasPassed: (name) => name.includes('passed'),
    })
    assert.deepEqual(
      plan.map(({ name, rank }) => `${name.slice('test/ceph/'.length, -'.test.ts'.length)}: ${rank}`),
      [
        'io/edited: edited',
        'service/above: mirrored',
        'serv/other: other',
        'service/kv/other: other',
        'service/passed: passed',
      ],
    )
  })

  it('takes the test with the newest change first', () => {
    const changedPaths = ['test/ceph/b.test.ts', 'test/ceph/a.test.ts']
    const plan = ordered(changedPaths.toSorted().map(stepOf), { ...NEW_MACHINE, changedPaths })
    assert.deepEqual(
      plan.map(({ name, turn }) => [name, turn]),
      [
        [changedPaths[0], 1],
        [changedPaths[1], 0],
      ],
    )
  })

  const hundred = Array.from({ length: 100 }, (_, n) => stepOf(`test/ceph/${n}.test.ts`))

  it('covers all steps on new machines within one round, if a run takes a fifth and follows at most 50 commits', () => {
    for (const commits of [1, 9, 17, 32, 50]) {
      const covered = new Set<string>()
      for (let commitCount = 2000; commitCount < 2000 + COMMITS_PER_ROUND; commitCount += commits)
        for (const { name } of ordered(hundred, { ...NEW_MACHINE, commitCount }).slice(0, 20))
          covered.add(name)
      assert.equal(covered.size, hundred.length, `${commits} commits`)
    }
  })

  it('continues where the last run has ended, on a machine that has a record', () => {
    const passes = new Map<string, number>()
    for (let run = 1; run <= 5; run++) {
      const history = { ...NEW_MACHINE, passedAtMs: (name: string) => passes.get(name) ?? 0 }
      for (const { name } of ordered(hundred, history).slice(0, 20)) passes.set(name, run)
    }
    assert.equal(passes.size, hundred.length)
  })
})

describe('the history of a checkout', () => {
  const directory = mkdtempSync(join(tmpdir(), 'history-'))
  const root = join(directory, 'checkout')
  const checkout = (): Checkout => new Checkout(root, [join(directory, 'cache')])
  const commit = (file: string, date: string): void => {
    writeFileSync(join(root, file), date)
    const git = 'git -c user.name=t -c user.email=t@example.com -c commit.gpgsign=false'
    execFileSync('bash', ['-c', `git init -q && git add . && ${git} commit -qm ${file}`], {
      cwd: root,
      env: { ...process.env, GIT_COMMITTER_DATE: `${date}:00:00Z` },
      stdio: 'pipe',
    })
  }
  before(() => {
    mkdirSync(root)
    commit('old', '2020-01-01T09')
    commit('recent', '2020-01-01T11')
    commit('newest', '2020-01-02T10')
    writeFileSync(join(root, 'uncommitted'), '')
  })
  after(() => rmSync(directory, { recursive: true }))

  it('has the changes of the last day of commits, and those that are not committed', () => {
    const { commitCount, changedPaths } = checkout().history()
    assert.deepEqual([commitCount, changedPaths], [3, ['uncommitted', 'newest', 'recent']])
  })

  it('has a pass only for the same source, and until the step fails', async () => {
    const hasPassed = (): boolean => checkout().history().hasPassed('step')
    await checkout().record('step', true)
    assert.equal(hasPassed(), true)
    writeFileSync(join(root, 'uncommitted'), 'changed')
    assert.equal(hasPassed(), false)
    writeFileSync(join(root, 'uncommitted'), '')
    assert.equal(hasPassed(), true)
    await checkout().record('step', false)
    assert.equal(hasPassed(), false)
  })
})
