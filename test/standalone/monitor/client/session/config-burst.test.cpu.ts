import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { encodeMessage } from '#ceph/message/message.ts'
import { StoreView } from '#ceph/store/view.ts'
import { JOBS_MAX } from '#monitor/client/request/job.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const NAME = 'osd_max_backfills'
const set = (osd: number, value: number) => ({
  prefix: 'config set',
  who: `osd.${osd}`,
  name: NAME,
  value: `${value}`,
})

type Commands = readonly Readonly<Record<string, unknown>>[]

/** Sends all commands at once, in their order; returns their results. */
const resultsOf = (quorum: SimulatedQuorum, commands: Commands): readonly number[] => {
  const client = quorum.client(0)
  const { connection } = client
  for (const [i, fields] of commands.entries()) {
    const cmd = [JSON.stringify(fields)]
    const message = { _tag: 'MMonCommand', version: 0n, fsid: FSID, cmd, data: Buffer.alloc(0) } as const
    const raw = encodeMessage(message, { tid: BigInt(i + 1) })
    quorum.happen(quorum.mon(0), { _tag: 'MessageReceived', connection, raw, message })
  }
  return commands.map((_, i) => {
    quorum.until(() => client.replies(BigInt(i + 1)).length > 0)
    return client.replies(BigInt(i + 1))[0]!.result
  })
}

/** The same; gives the number of commits until all have succeeded. */
const atOnce = (quorum: SimulatedQuorum, commands: Commands): number => {
  let commits = 0
  quorum.onStep = ({ index, state }, before) => {
    if (index === 0 && state.services.config.lastCommitted > before.services.config.lastCommitted) commits++
  }
  assert.deepEqual(new Set(resultsOf(quorum, commands)), new Set([0]))
  return commits
}

const started = (): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
  quorum.startAll()
  quorum.ask(0, set(0, 1))
  return quorum
}

const asked = <A>(quorum: SimulatedQuorum, fields: Readonly<Record<string, unknown>>): A =>
  JSON.parse(quorum.ask(2, { ...fields, format: 'json' }).data) as A

const valuesOf = (quorum: SimulatedQuorum): readonly string[] =>
  asked<readonly { section: string; name: string; value: string }[]>(quorum, { prefix: 'config dump' })
    .filter(({ name }) => name === NAME)
    .map(({ section, value }) => `${section}=${value}`)

describe('when every OSD stores an option', () => {
  const OSDS = Array.from({ length: 1500 }, (_, osd) => osd)

  it('a few commits hold one config version for each command, and the database can be reset to each', () => {
    const quorum = started()
    const first = quorum.mon(0).state.services.config.lastCommitted
    const commits = atOnce(
      quorum,
      OSDS.map((osd) => set(osd, 5)),
    )
    assert.ok(commits <= 10, `${commits} commits`)
    assert.deepEqual(
      valuesOf(quorum),
      OSDS.map((osd) => `osd.${osd}=5`).sort((a, b) => (a.split('=')[0]! < b.split('=')[0]! ? -1 : 1)),
    )
    const log = asked<readonly { version: number; changes: readonly unknown[] }[]>(quorum, {
      prefix: 'config log',
      num: OSDS.length,
    })
    assert.deepEqual(
      log.map(({ version, changes }) => [version, changes.length]),
      OSDS.map((i) => [Number(first) + OSDS.length - i, 1]),
    )
    quorum.ask(0, { prefix: 'config reset', num: Number(first) + 3 })
    assert.deepEqual(valuesOf(quorum), ['osd.0=5', 'osd.1=5', 'osd.2=5'])
  })

  for (const command of [
    { prefix: 'config log', num: OSDS.length },
    { prefix: 'config reset', num: 2 },
  ])
    it(`${command.prefix} reads the history oldest first, and a part of it in each step`, () => {
      const quorum = started()
      atOnce(
        quorum,
        OSDS.map((osd) => set(osd, 5)),
      )
      const range = mock.method(StoreView.prototype, 'range')
      const steps: number[][] = []
      quorum.onStep = () => {
        const starts = range.mock.calls.map((call) => /^config-history\/(\d+)/.exec(call.arguments[1] ?? ''))
        steps.push(starts.flatMap((start) => (start === null ? [] : [Number(start[1])])))
        range.mock.resetCalls()
      }
      try {
        assert.equal(quorum.ask(0, command).code, 0)
      } finally {
        range.mock.restore()
      }
      const versions = steps.flat()
      assert.ok(new Set(versions).size >= OSDS.length, `${versions.length} reads`)
      assert.deepEqual(
        versions,
        versions.toSorted((a, b) => a - b),
      )
      assert.ok(Math.max(...steps.map(({ length }) => length)) < OSDS.length / 4)
    })

  it('two concurrent resets both finish, and a reset of thousands of options is shown and undone completely', () => {
    const quorum = started()
    atOnce(
      quorum,
      [...OSDS, ...OSDS].map((osd, i) => set(osd, i < OSDS.length ? 5 : 6)),
    )
    const last = Number(quorum.mon(0).state.services.config.lastCommitted)
    const [all, first] = [valuesOf(quorum), last - 2 * OSDS.length]
    quorum.ask(0, { prefix: 'config reset', num: first })
    assert.deepEqual(valuesOf(quorum), ['osd.0=1'])
    const log = asked<readonly { changes: readonly unknown[] }[]>(quorum, { prefix: 'config log', num: 2 })
    assert.deepEqual(
      log.map(({ changes }) => changes.length),
      [OSDS.length, 1],
    )
    atOnce(quorum, [
      { prefix: 'config reset', num: first + 1 },
      { prefix: 'config reset', num: first + 2 },
    ])
    assert.equal(quorum.mon(0).state.services.config.lastCommitted, BigInt(last + 3))
    quorum.ask(0, { prefix: 'config reset', num: last })
    assert.deepEqual(valuesOf(quorum), all)
  })

  it('all resets finish even if there are more of them than the limit of concurrent jobs', () => {
    const quorum = started()
    atOnce(
      quorum,
      OSDS.map((osd) => set(osd, 5)),
    )
    const codes = resultsOf(
      quorum,
      Array.from({ length: 3 * JOBS_MAX }, (_, i) => ({ prefix: 'config reset', num: 3 + i })),
    )
    assert.deepEqual(
      codes.filter((code) => code !== 0),
      [],
    )
  })

  it('commands about one option, and a reset, see the effects of earlier commands', () => {
    const quorum = started()
    const first = Number(quorum.mon(0).state.services.config.lastCommitted)
    atOnce(quorum, [
      set(7, 1),
      set(0, 2),
      set(0, 1),
      set(1, 3),
      { prefix: 'config rm', who: 'osd.1', name: NAME },
    ])
    assert.deepEqual(valuesOf(quorum), ['osd.0=1', 'osd.7=1'])
    atOnce(quorum, [set(8, 1), set(9, 1), { prefix: 'config reset', num: first }])
    assert.deepEqual(valuesOf(quorum), ['osd.0=1'])
  })

  it('a further change does not re-read the other options', () => {
    const quorum = started()
    atOnce(
      quorum,
      OSDS.map((osd) => set(osd, 5)),
    )
    const range = mock.method(StoreView.prototype, 'range')
    try {
      atOnce(quorum, [set(3, 6)])
      assert.deepEqual(range.mock.calls.filter((call) => call.arguments[1] === 'config/').length, 0)
    } finally {
      range.mock.restore()
    }
    assert.ok(valuesOf(quorum).includes('osd.3=6'))
  })
})

describe('an option for each of a thousand hosts', () => {
  it('stays in the order in which a restarted monitor would read it, across changes and removals', () => {
    const quorum = started()
    const hosts = Array.from({ length: 1000 }, (_, i) => `osd/host:h${(i * 7) % 1000}`)
    atOnce(
      quorum,
      hosts.map((who) => ({ prefix: 'config set', who, name: NAME, value: '1' })),
    )
    atOnce(
      quorum,
      hosts
        .slice(0, 200)
        .map((who, i) =>
          i % 2 === 0
            ? { prefix: 'config rm', who, name: NAME }
            : { prefix: 'config set', who, name: NAME, value: '2' },
        ),
    )
    quorum.crash(2)
    quorum.start(2)
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.wait(1000)
    const [changed, read] = [0, 2].map((index) =>
      quorum.mon(index).state.services.config.map.byType.get('osd'),
    )
    assert.equal(changed?.length, 900)
    assert.deepEqual(changed, read)
  })
})
