import assert from 'node:assert/strict'
import type { Message } from '#ceph/message/message.ts'
import type { LogLine } from '#daemon/watch/page-data.ts'
import { parsePeerReport, peerReportOf, printPeerReport } from '#daemon/watch/peer-report.ts'
import { WatchedQuorum } from './watched-quorum.ts'

describe('the history of a monitor', () => {
  it('has the duration of each proposal, and its wait times only on the leader', () => {
    const quorum = new WatchedQuorum()
    const { code } = quorum.ask(0, { prefix: 'config-key set', key: 'a', val: 'b' })
    assert.equal(code, 0)
    quorum.wait(1000)
    const [led, followed] = [0, 1].map((index) =>
      quorum.proposals[index]?.findLast(({ services }) => services.includes('kv')),
    )
    assert.ok(led !== undefined && followed !== undefined)
    const { queueMs, diskMs, peersMs, commitMs, applyMs } = led
    assert.ok(queueMs !== undefined && diskMs !== undefined && peersMs !== undefined)
    assert.ok(diskMs > 0 && peersMs > 0 && commitMs >= Math.max(diskMs, peersMs) && applyMs > 0)
    assert.deepEqual(
      [followed.version, followed.queueMs, followed.diskMs],
      [led.version, undefined, undefined],
    )
    assert.ok(followed.commitMs > 0 && followed.bytes > 0)
  })

  it('has the cluster log without debug lines, and nothing of the audit log', () => {
    const quorum = new WatchedQuorum()
    quorum.ask(0, { prefix: 'config-key set', key: 'a', val: 'b' })
    quorum.wait(10_000)
    const { lines } = quorum.history(0)
    const texts = lines.map(({ text }) => text)
    assert.ok(!lines.some(({ level }) => level === '[DBG]'))
    assert.ok(texts.some((text) => /^mon\.a is new leader/.test(text)))
    assert.ok(!texts.some((text) => text.includes('config-key')))
  })
})

describe('the view of a monitor', () => {
  it('shows a dead leader as unreachable, and its links to other monitors as unknown', () => {
    const quorum = new WatchedQuorum()
    assert.deepEqual(
      quorum.view(1).monitors.map(({ role }) => role),
      ['leader', 'peon', 'peon'],
    )
    assert.deepEqual(
      quorum.view(1).links.map(({ reach }) => reach),
      ['up', 'up', 'up'],
    )
    quorum.crash(0)
    quorum.until(() => quorum.isQuorum(1, 2))
    const { monitors, links, quorum: now } = quorum.view(1)
    assert.equal(now.leader, 'b')
    assert.deepEqual(
      monitors.map(({ role, isAway }) => [role, isAway]),
      [
        ['outside', true],
        ['leader', false],
        ['peon', false],
      ],
    )
    assert.deepEqual(
      quorum
        .view(1)
        .sessions.shown.map(({ name }) => name)
        .sort(),
      ['mon.a (unreachable)', 'mon.c'],
    )
    assert.deepEqual(
      links.map(({ between, reach }) => [...between, reach]),
      [
        ['a', 'b', 'down'],
        ['a', 'c', 'unknown'],
        ['b', 'c', 'up'],
      ],
    )
  })

  it('shows on a peon the leader’s wait times and every link, after it has asked the others', () => {
    const quorum = new WatchedQuorum()
    quorum.ask(0, { prefix: 'config-key set', key: 'a', val: 'b' })
    quorum.wait(1000)
    assert.equal(quorum.view(2).proposals[0]?.diskMs, undefined)
    quorum.poller(2).poll()
    const { proposals, monitors } = quorum.view(2)
    assert.ok((proposals[0]?.diskMs ?? 0) > 0)
    assert.deepEqual(
      proposals.map(({ version }) => version),
      proposals.map((_, i) => (proposals[0]?.version ?? 0) - i),
    )
    for (const { name, commitMs, phase } of monitors)
      assert.ok((commitMs ?? 0) > 0 && phase === (name === 'a' ? 'leader' : 'peon'), name)
    quorum.crash(0)
    quorum.until(() => quorum.isQuorum(1, 2))
    quorum.poller(2).poll()
    assert.deepEqual(
      quorum.view(2).links.map(({ reach }) => reach),
      ['down', 'down', 'up'],
    )
  })

  it('shows the quorum of the other monitors on a monitor outside it', () => {
    const quorum = new WatchedQuorum()
    quorum.crash(2)
    quorum.until(() => quorum.isQuorum(0, 1))
    quorum.start(2)
    quorum.until(() => quorum.mon(2).state.monConnections.size === 2)
    assert.equal(quorum.mon(2).state.quorum.ranks.length, 0)
    assert.equal(quorum.view(2).quorum.leader, null)
    quorum.poller(2).poll()
    const { quorum: seen, monitors } = quorum.view(2)
    assert.equal(seen.leader, 'a')
    assert.deepEqual(
      monitors.map(({ role }) => role),
      ['leader', 'peon', 'outside'],
    )
  })

  it('shows no health without a quorum, but since when, and which monitors are needed', () => {
    const quorum = new WatchedQuorum()
    quorum.poller(2).poll()
    assert.deepEqual([quorum.view(2).health?.status, quorum.view(2).outage], ['HEALTH_OK', null])
    const crashedMs = quorum.now
    quorum.crash(0)
    quorum.crash(1)
    quorum.wait(60_000)
    const { health, outage, quorum: seen } = quorum.view(2)
    assert.deepEqual([health, seen.leader], [null, null])
    assert.ok(outage !== null && outage.sinceMs <= crashedMs && outage.sinceMs > crashedMs - 3500)
    assert.match(outage.advice.join('\n'), /needs 2 of 3 monitors.* mon\.a, mon\.b\.\nStart 1 of them/)
  })

  it('shows no health right after a hang, when the monitor cannot know yet that its quorum has ended', () => {
    const quorum = new WatchedQuorum()
    quorum.stop(0)
    quorum.wait(45_000)
    assert.equal(quorum.view(0).health, null)
    quorum.resume(0)
    quorum.wait(10_000)
    assert.equal(quorum.view(0).health?.status, 'HEALTH_OK')
  })

  for (const size of [1, 3])
    it(`always shows the health of an idle quorum of ${size}`, () => {
      const quorum = new WatchedQuorum(size)
      for (let i = 0; i < 100; i++) {
        quorum.wait(310)
        for (const { index } of quorum.mons) assert.equal(quorum.view(index).health?.status, 'HEALTH_OK')
      }
    })

  it('shows no health from before a restart, when the monitor has joined a quorum and not caught up yet', () => {
    const quorum = new WatchedQuorum()
    quorum.crash(2)
    quorum.until(() => quorum.isQuorum(0, 1))
    quorum.ask(0, { prefix: 'config-key set', key: 'a', val: 'b' })
    const committed = (index: number): bigint => quorum.mon(index).state.paxos.stored.lastCommitted
    const missed = committed(0)
    quorum.start(2)
    quorum.until(() => quorum.mon(2).state.quorum.ranks.length > 0)
    assert.ok(committed(2) < missed)
    quorum.until(() => quorum.view(2).health !== null)
    assert.ok(committed(2) >= missed)
  })

  it('has the cluster log in the order of time, although monitors send their lines late', () => {
    const quorum = new WatchedQuorum()
    quorum.crash(0)
    quorum.until(() => quorum.isQuorum(1, 2))
    quorum.start(0)
    quorum.wait(10_000)
    const timesOf = (lines: readonly LogLine[]): number[] => lines.map(({ atMs }) => atMs)
    const committed = timesOf(quorum.history(1).lines)
    const sorted = committed.toSorted((a, b) => a - b)
    assert.notDeepEqual(committed, sorted)
    assert.deepEqual(timesOf(quorum.view(1).lines), sorted.toReversed())
  })

  it('has the lines that were logged while its monitor was down, or marks the gap', () => {
    const quorum = new WatchedQuorum()
    quorum.crash(1)
    quorum.until(() => quorum.isQuorum(0, 2))
    for (let i = 0; i < 40; i++) {
      quorum.ask(0, { prefix: 'log', logtext: [`line ${i}`] })
      quorum.wait(2000)
    }
    quorum.start(1)
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.wait(5000)
    const texts = quorum.history(1).lines.map(({ text }) => text)
    assert.ok(
      texts.includes('line 0') || texts.some((text) => text.includes('missed lines')),
      texts.join('\n'),
    )
  })

  it('shows another monitor as unreachable while it does not reply', () => {
    const quorum = new WatchedQuorum()
    quorum.mute.add(1)
    quorum.poller(0).poll()
    assert.equal(quorum.view(0).monitors[1]?.isAway, false)
    quorum.wait(4000)
    assert.equal(quorum.view(0).monitors[1]?.isAway, true)
    quorum.mute.clear()
    quorum.poller(0).poll()
    assert.equal(quorum.view(0).monitors[1]?.isAway, false)
  })
})

describe('a poller', () => {
  it('handles its own command only from monitors, and leaves all other messages alone', () => {
    const quorum = new WatchedQuorum()
    const { monConnections, config } = quorum.mon(0).state
    const client = quorum.client(0)
    const command = (prefix: string): Message => ({
      _tag: 'MCommand',
      fsid: config.fsid,
      cmd: [JSON.stringify({ prefix })],
      data: Buffer.alloc(0),
    })
    const [peer = 0] = monConnections.keys()
    const poller = quorum.poller(0)
    assert.equal(poller.handleMessage(client.connection, command('monclave seen'), 1n), false)
    assert.equal(poller.handleMessage(peer, command('mon_status'), 1n), false)
    assert.equal(poller.handleMessage(peer, command('monclave seen'), 1n), true)
  })

  it('ignores replies that it cannot parse', () => {
    for (const text of ['', '{', 'null', '{"version":1}', `"${'x'.repeat(1 << 20)}"`])
      assert.equal(parsePeerReport(Buffer.from(text)), undefined)
    const quorum = new WatchedQuorum()
    const word = peerReportOf(quorum.mon(0).state, quorum.history(0))
    assert.deepEqual(parsePeerReport(printPeerReport(word))?.hears, word.hears)
  })

  it('reads the report of a monitor of 0.8.0, and sends all fields that such a monitor requires', () => {
    const older = {
      version: '16.2.15',
      phase: 'leader',
      quorum: { epoch: 4, sinceMs: 5, leader: 'a', members: ['a', 'b'] },
      committed: 7,
      hears: { b: true },
      elections: [
        { atMs: 5, epoch: 4, leader: 'a', members: ['a', 'b'], why: '', isHearsay: false, tookMs: 1 },
      ],
      proposals: [],
    }
    assert.equal(parsePeerReport(Buffer.from(JSON.stringify(older)))?.committed, 7)
    const quorum = new WatchedQuorum()
    const sent = printPeerReport(peerReportOf(quorum.mon(0).state, quorum.history(0)))
    const { quorum: sentQuorum, ...rest } = JSON.parse(sent.toString()) as typeof older
    assert.deepEqual(Object.keys({ quorum: sentQuorum, ...rest }).sort(), Object.keys(older).sort())
    assert.deepEqual(Object.keys(sentQuorum).sort(), Object.keys(older.quorum).sort())
  })
})
