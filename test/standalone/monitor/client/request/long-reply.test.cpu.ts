import assert from 'node:assert/strict'
import { formatJson } from '#base/json.ts'
import { finishWork, mapItems } from '#base/work.ts'
import { ERRNO } from '#ceph/errno.ts'
import { osdMapDump } from '#ceph/map/osd-map/dump.ts'
import { encodeMessage } from '#ceph/message/message.ts'
import { finishWorkOn } from '#ceph/store/long-range.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { UNSENT_BYTES_MAX } from '#io/net/limit.ts'
import { JOBS_MAX, JOINED_BYTES_MAX, restartJobs, TELL_JOBS_MAX } from '#monitor/client/request/job.ts'
import { Turn } from '#monitor/core/turn.ts'
import { longStructured, OUTPUT_BYTES_MAX } from '#service/command/long-reply.ts'
import { startWithMap } from '#test/standalone/monitor/core/start-with-map.ts'
import { largeMap } from '#tools/harness/simulated/large-cluster.ts'
import { firstStore } from '#tools/harness/simulated/simulated-mon.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const clusterOf = (osds: number): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
  startWithMap(quorum, largeMap(osds, 8))
  quorum.ask(0, { prefix: 'osd set', key: 'noout' })
  return quorum
}

/** The reply to a command, and how many further steps have worked on it. */
const inSteps = (
  quorum: SimulatedQuorum,
  fields: Readonly<Record<string, unknown>>,
): { readonly data: Buffer; readonly steps: number } => {
  let steps = 0
  quorum.onSlice = (_, run) => (steps++, run())
  const client = quorum.client(0)
  const tid = client.command(fields)
  quorum.until(() => client.replies(tid).length > 0)
  return { data: client.replies(tid)[0]!.data, steps }
}

/** Until the result is called. */
const pauseJobs = (quorum: SimulatedQuorum): (() => void) => {
  quorum.onSlice = () => false
  return () => void (quorum.onSlice = (_, run) => run())
}

describe('a long output', () => {
  for (const [format, pattern] of [
    ['xml', /<osd_info>/g],
    ['xml-pretty', /^ {2}<osd_info>$/gm],
    ['html', /<osd_info>/g],
    ['table', /\| osd_info:osds:osdmap:uuid\[/g],
    ['table-kv', /key::osd_info:osds:osdmap:uuid\[/g],
  ] as const)
    it(`is produced in several steps in the format ${format}`, () => {
      const { data, steps } = inSteps(clusterOf(500), { prefix: 'osd dump', format })
      const text = data.toString()
      assert.equal(text.match(pattern)?.length, 500)
      assert.ok(text.endsWith('\n') && !text.includes('\n\n'))
      assert.ok(data.length / steps < 300_000, `${data.length} bytes in ${steps} steps`)
    })

  describe('with an entry for each OSD or client', () => {
    const COUNT = 2000
    let quorum: SimulatedQuorum
    before(() => {
      quorum = clusterOf(COUNT)
      quorum.ask(0, { prefix: 'config set', who: 'mon', name: 'mon_log_max_summary', value: `${COUNT}` })
      const client = quorum.client(0)
      const tids = Array.from({ length: COUNT }, (_, i) => [
        client.command({ prefix: 'config-key set', key: `key${i}`, val: 'v' }),
        client.command({ prefix: 'config set', who: `osd.${i}`, name: 'osd_max_backfills', value: '2' }),
        client.command({ prefix: 'auth get-or-create', entity: `osd.${i}` }),
        client.command({ prefix: 'osd blocklist', blocklistop: 'add', addr: `10.9.0.1:0/${i + 1}` }),
      ]).flat()
      quorum.until(() => client.received.length === tids.length)
      quorum.wait(5000)
    })
    for (const [fields, pattern] of [
      [{ prefix: 'osd ls' }, /\| osds:osd\[/g],
      [{ prefix: 'config-key ls' }, /\| key\d+ /g],
      [{ prefix: 'config-key dump' }, /\| v /g],
      [{ prefix: 'config dump' }, /\| osd_max_backfills /g],
      [{ prefix: 'auth export' }, /\| osd\.\d+ /g],
      [{ prefix: 'osd blocklist ls' }, /\| 10\.9\.0\.1:0\/\d+ /g],
      [{ prefix: 'log last', num: COUNT, channel: 'audit' }, /\| audit /g],
    ] as const)
      it(`is produced in several steps: ${fields.prefix}`, () => {
        const { data, steps } = inSteps(quorum, { ...fields, format: 'table' })
        assert.equal(data.toString().match(pattern)?.length, COUNT)
        assert.ok(steps > 0, `${steps} steps`)
      })
  })

  for (const [trimmed, count] of [
    [false, 3],
    [true, 700],
  ] as const)
    it(`of config-key shows one version, if ${count} are committed while it is read`, () => {
      const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
      const keys = Array.from({ length: 9000 }, (_, i) => `key${10_000 + i}`)
      const ops = keys.map((key) => put('mon_config_key', key, Buffer.from('old')))
      quorum.start(0, firstStore(['a']).apply(transactionOf(ops)))
      quorum.ask(0, { prefix: 'config-key set', key: 'other', val: 'v' })
      const mon = quorum.mon(0)
      const client = quorum.client(0)
      const tid = client.command({ prefix: 'config-key dump', key: 'key', format: 'json' })
      const resume = pauseJobs(quorum)
      quorum.until(() => mon.state.jobs.size > 0)
      quorum.ask(0, { prefix: 'config-key rm', key: 'key10000' })
      quorum.ask(0, { prefix: 'config-key set', key: 'key100005', val: 'new' })
      for (let i = 2; i < count; i++)
        quorum.ask(0, { prefix: 'config-key set', key: 'key18999', val: `${i}` })
      quorum.wait(10_000)
      assert.equal(mon.state.services.kv.firstCommitted > 5n, trimmed)
      resume()
      quorum.until(() => client.replies(tid).length > 0)
      assert.deepEqual(Object.entries(JSON.parse(client.replies(tid)[0]!.data.toString()) as object), [
        ['key100005', 'new'],
        ...keys.slice(1, -1).map((key) => [key, 'old']),
        ['key18999', `${count - 1}`],
      ])
    })

  it('of `ceph tell` is also produced by a monitor that has no store yet, up to a limit', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
    quorum.start(0)
    for (let i = 0; i < 500; i++) quorum.client(0)
    const client = quorum.client(0)
    const { config, paxos } = quorum.mon(0).state
    assert.equal(paxos.stored.lastCommitted, 0n)
    const resume = pauseJobs(quorum)
    for (let i = 0; i <= TELL_JOBS_MAX; i++)
      client.send({
        _tag: 'MCommand',
        fsid: config.fsid,
        cmd: ['{"prefix":"sessions"}'],
        data: Buffer.alloc(0),
      })
    quorum.wait(100)
    assert.deepEqual(
      client.all('MCommandReply').map(({ result, text }) => [result, text]),
      [[-16, '16 long outputs are being computed; try again later']],
    )
    resume()
    quorum.until(() => client.all('MCommandReply').length > TELL_JOBS_MAX, 500)
    assert.equal((JSON.parse(client.all('MCommandReply')[1]!.data.toString()) as unknown[]).length, 501)
  })

  it('is refused if no connection could carry it', () => {
    const value = mapItems(Array(121).keys(), () => 'x'.repeat(1 << 20))
    const command = {
      prefix: 'report',
      format: 'xml',
      fields: new Map(),
      input: Buffer.alloc(0),
      text: '',
    } as const
    const { code, text } = finishWorkOn(StoreView.empty, longStructured(command, value))
    assert.equal(code, -ERRNO.EFBIG)
    assert.equal(text, "the output of 'report' in the format xml has more than 120 MiB: use the format json")
    assert.ok(OUTPUT_BYTES_MAX + (1 << 20) < UNSENT_BYTES_MAX)
  })

  it('about a pruned epoch is rebuilt in a job', () => {
    const quorum = clusterOf(4000)
    const settings = { mon_min_osdmap_epochs: 2, mon_osdmap_full_prune_min: 10 }
    for (const [name, value] of Object.entries(settings))
      quorum.ask(0, { prefix: 'config set', who: 'mon', name, value: String(value) })
    const maps = new Map<number, Buffer>()
    for (let osd = 0; osd < 14; osd++) {
      quorum.ask(0, { prefix: 'osd out', ids: [String(osd)] })
      maps.set(quorum.mon(0).state.services.osdmap.map.epoch, inSteps(quorum, { prefix: 'osd getmap' }).data)
    }
    assert.ok(!quorum.mon(0).state.store.has('osdmap', 'full_10'))
    const { data, steps } = inSteps(quorum, { prefix: 'osd getmap', epoch: 10 })
    assert.ok(data.equals(maps.get(10)!) && steps > 0, `${steps} steps`)
    const dump = quorum.ask(0, { prefix: 'osd dump', epoch: 10, format: 'json' }).data
    assert.match(dump, /^\{"epoch":10,.*\}\n$/)
  })

  it('is produced in several steps, once for all requesters', () => {
    const quorum = clusterOf(1000)
    const expected = formatJson(finishWork(osdMapDump(quorum.mon(0).state.services.osdmap.map)), true)
    pauseJobs(quorum)
    const client = quorum.client(0)
    const { nextJob } = quorum.mon(0).state
    const tids = [1, 2, 3].map(() => client.command({ prefix: 'osd dump', format: 'json-pretty' }))
    quorum.wait(100)
    let steps = 0
    quorum.onSlice = (_, run) => (steps++, run())
    quorum.until(() => tids.every((tid) => client.replies(tid).length > 0))
    for (const tid of tids) assert.ok(client.replies(tid)[0]?.data.toString() === expected)
    assert.ok(steps > 1, `${steps} steps`)
    assert.equal(quorum.mon(0).state.nextJob, nextJob + 1)
  })

  it('is shared only among small requests; a large request waits in a queue that counts its bytes', () => {
    const quorum = clusterOf(1000)
    const resume = pauseJobs(quorum)
    const client = quorum.client(0)
    const text = '{"prefix":"osd dump","format":"json"}'
    const message = {
      _tag: 'MMonCommand',
      version: 0n,
      fsid: quorum.mon(0).state.config.fsid,
      cmd: [text],
    } as const
    const { front } = encodeMessage({ ...message, data: Buffer.alloc(0) }, { tid: 0n })
    const tids = [0, 0, 1, 1, 1].map((more) => {
      const tid = client.commandText(text, Buffer.alloc(JOINED_BYTES_MAX - front.length + more))
      quorum.wait(20)
      return tid
    })
    const { jobs, waiters } = quorum.mon(0).state
    assert.deepEqual(
      [...jobs.values()].map(({ requests }) => requests.length),
      [2, 1],
    )
    assert.equal(waiters.bytesUnder('mon_client_bytes'), 2 * (JOINED_BYTES_MAX + 1))
    resume()
    quorum.until(() => tids.every((tid) => client.replies(tid)[0]?.result === 0))
  })

  it('waits while too many others are in progress, and a short output does not', () => {
    const quorum = clusterOf(1000)
    const client = quorum.client(0)
    const resume = pauseJobs(quorum)
    const tids = Array.from({ length: 10 }, () => client.command({ prefix: 'osd info' }))
    quorum.wait(100)
    assert.equal(quorum.ask(0, { prefix: 'osd info', id: 3 }).code, 0)
    assert.deepEqual([quorum.mon(0).state.jobs.size, client.received.length], [JOBS_MAX, 0])
    resume()
    quorum.until(() => tids.every((tid) => client.replies(tid)[0]?.result === 0))
  })

  it('does not delay a write with a long input', () => {
    const quorum = clusterOf(1000)
    const [reader, writer] = [quorum.client(0), quorum.client(0)]
    for (let i = 0; i < 10; i++) reader.command({ prefix: 'osd info' })
    pauseJobs(quorum)
    quorum.wait(100)
    const sections = Array.from({ length: 1000 }, (_, i) => `[osd.${i}]\nosd_max_backfills = 2\n`)
    writer.commandText('{"prefix":"config assimilate-conf"}', Buffer.from(sections.join('')))
    quorum.wait(100)
    const running = [...quorum.mon(0).state.jobs.values()].map(({ of }) => of)
    assert.deepEqual(running, ['output', 'output', 'input'])
  })

  it('is restarted if the store is replaced meanwhile', () => {
    const quorum = clusterOf(1000)
    const mon = quorum.mon(0)
    pauseJobs(quorum)
    quorum.client(0).command({ prefix: 'osd metadata' })
    quorum.until(() => mon.state.jobs.size > 0)
    const turn = new Turn<'request'>(mon.state, quorum.stampOf(mon))
    restartJobs(turn)
    const waiting = [...turn.state.waiters.values()].map(({ request }) => request.command?.prefix)
    assert.deepEqual([turn.state.jobs.size, waiting], [0, ['osd metadata']])
  })
})
