import assert from 'node:assert/strict'
import { ERRNO } from '#ceph/errno.ts'
import type { MMonScrub } from '#ceph/message/mon-scrub.ts'
import { put } from '#ceph/store/transaction.ts'
import { Turn } from '#monitor/core/turn.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { stampAt } from '#tools/harness/simulated/stamp.ts'

const formed = (size: number, options: Readonly<Record<string, string>> = {}): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size, seed: 7, options })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
  quorum.wait(10_000)
  return quorum
}

/** The lines about scrubs in the cluster log. */
const outcomes = (quorum: SimulatedQuorum): readonly string[] =>
  quorum
    .ask(0, { prefix: 'log last', num: 1000, level: 'debug' })
    .data.split('\n')
    .flatMap((line) => /(\[...\].*scrub.*| mon\.\d ScrubResult.*)$/.exec(line)?.[0] ?? [])

/** Gives one monitor a value that the others do not have. */
const corrupt = (quorum: SimulatedQuorum, index: number): void => {
  const mon = quorum.mon(index)
  const turn = new Turn(mon.state, stampAt(quorum.now))
  turn.write([put('mon_config_key', 'zz', Buffer.from('odd'))], { durable: false })
  mon.state = { ...mon.state, store: turn.state.store }
}

const COUNTS = /keys \{([^}]*)\}/

describe('mon scrub', () => {
  it('finds the stores of a quorum equal, chunk by chunk, whichever monitor is asked', () => {
    for (const asked of [0, 2]) {
      const quorum = formed(3, { mon_scrub_max_keys: '20' })
      assert.equal(quorum.ask(asked, { prefix: 'mon scrub' }).code, 0)
      quorum.wait(5000)
      const lines = outcomes(quorum)
      assert.ok(lines.length > 1)
      for (const line of lines) assert.match(line, /^\[DBG\] scrub ok on 0,1,2: ScrubResult\(keys \{/)
      const counts = lines.map((line) =>
        [...(COUNTS.exec(line)?.[1] ?? '').matchAll(/=(\d+)/g)].reduce((sum, [, n]) => sum + Number(n), 0),
      )
      assert.ok(counts.slice(0, -1).every((n) => n === 20))
      assert.equal(quorum.leader()?.state.scrub, undefined)
    }
  })

  it("sends no empty key, which Ceph's monitors read as the start of the store, and replies as they expect", () => {
    const quorum = formed(3, { mon_scrub_max_keys: '1', monclave_strict_lease: 'false' })
    const [asked, replies]: [MMonScrub[], MMonScrub[]] = [[], []]
    let repeat = (_message: MMonScrub): void => assert.fail('the peon was not asked')
    quorum.onStep = (mon, _before, event) => {
      if (event._tag !== 'MessageReceived' || event.message._tag !== 'MMonScrub') return
      if (mon.index === 0) replies.push(event.message)
      if (mon.index !== 1) return
      asked.push(event.message)
      repeat = (message) => quorum.happen(mon, { ...event, message })
    }
    quorum.ask(0, { prefix: 'mon scrub' })
    quorum.until(() => asked.some(({ lastKey: [prefix] }) => prefix === 'mgrstat'))
    assert.ok(replies.some(({ lastKey: [prefix, key] }) => prefix === 'mgr_command_descs' && key === ''))
    assert.deepEqual(
      asked.filter(({ lastKey: [, key] }) => key === '').map(({ lastKey }) => lastKey),
      [['', '']],
    )
    quorum.until(() => quorum.mon(0).state.scrub === undefined)
    const version = quorum.mon(1).state.paxos.stored.lastCommitted
    repeat({ ...asked[0]!, version, lastKey: ['mgr_command_descs', ''] })
    quorum.wait(50)
    assert.deepEqual(replies.at(-1)?.result, replies[0]?.result)
  })

  it('reports a peon whose store differs', () => {
    const quorum = formed(3)
    corrupt(quorum, 1)
    quorum.ask(0, { prefix: 'mon scrub' })
    quorum.wait(5000)
    const [first, own = '', other = '', ...more] = outcomes(quorum)
    assert.equal(first, '[ERR] scrub mismatch')
    const keysOf = (line: string): bigint => BigInt(/mon_config_key=(\d+)/.exec(line)?.[1] ?? 0)
    assert.ok(own.startsWith(' mon.0 ScrubResult(keys {auth=') && other.startsWith(' mon.1 '))
    assert.equal(keysOf(other), keysOf(own) + 1n)
    assert.deepEqual(more, [])
  })

  it('is refused while another scrub is in progress', () => {
    const quorum = formed(3)
    quorum.cutPair(0, 2)
    assert.equal(quorum.ask(0, { prefix: 'mon scrub' }).code, 0)
    assert.equal(quorum.ask(0, { prefix: 'mon scrub' }).code, -ERRNO.EBUSY)
    quorum.heal()
    quorum.wait(5000)
    assert.match(
      outcomes(quorum).join('\n'),
      /\[INF\] scrub already in progress\n.*\[DBG\] scrub ok on 0,1,2/s,
    )
  })

  it("restarts under Ceph's lease rule when a reply is missing and the stores have changed since the request", () => {
    const quorum = formed(3, { mon_scrub_timeout: '2', monclave_strict_lease: 'false' })
    quorum.ask(0, { prefix: 'mon scrub' })
    const { scrub } = quorum.mon(0).state
    assert.ok(scrub?._tag === 'Comparing')
    quorum.wait(3000)
    const older = { ...scrub, version: scrub.version - 1n }
    quorum.mon(0).state = { ...quorum.mon(0).state, scrub: older }
    quorum.happen(quorum.mon(0), { _tag: 'TimerFired', timer: 'scrub' })
    quorum.wait(3000)
    assert.ok(quorum.log.some((line) => line.includes('restarting scrub')))
    assert.match(outcomes(quorum).join('\n'), /^(\[DBG\] scrub ok on 0,1,2: .*\n?){2}$/)
  })

  it('does not mistake a late reply for the reply to a later request', () => {
    const quorum = formed(3, {
      mon_scrub_timeout: '2',
      mon_scrub_max_keys: '5',
      monclave_strict_lease: 'false',
    })
    quorum.stop(2)
    quorum.ask(0, { prefix: 'mon scrub' })
    quorum.wait(5000)
    quorum.resume(2)
    quorum.wait(20_000)
    assert.match(outcomes(quorum).join('\n'), /^(\[DBG\] scrub ok on 0,1,2: .*\n?)+$/)
  })

  it('compares nothing when there is only one monitor', () => {
    const quorum = formed(1)
    assert.equal(quorum.ask(0, { prefix: 'mon scrub' }).code, 0)
    assert.equal(quorum.mon(0).state.scrub, undefined)
  })
})

describe('stores', () => {
  it('are compared every mon_scrub_interval, which can be changed at runtime', () => {
    const quorum = formed(3)
    const setInterval = (value: string): void => {
      quorum.ask(0, { prefix: 'config set', who: 'mon', name: 'mon_scrub_interval', value })
    }
    setInterval('60')
    quorum.wait(150_000)
    assert.equal(outcomes(quorum).length, 2)
    setInterval('0')
    quorum.wait(150_000)
    assert.equal(outcomes(quorum).length, 2)
  })
})
