import assert from 'node:assert/strict'
import type { Message } from '#ceph/message/message.ts'
import { History } from '#daemon/watch/history.ts'
import { mergeElections } from '#daemon/watch/merge-reports.ts'
import { parsePeerReport, peerReportOf } from '#daemon/watch/peer-report.ts'
import { WatchedQuorum } from './watched-quorum.ts'

describe('the history of a monitor', () => {
  it('names the leader of each election and the reason for the election', () => {
    const quorum = new WatchedQuorum()
    const first = quorum.history(1).elections.at(-1)
    assert.deepEqual([first?.leader, first?.members], ['a', ['a', 'b', 'c']])
    quorum.crash(0)
    quorum.until(() => quorum.isQuorum(1, 2))
    for (const index of [1, 2]) {
      const last = quorum.history(index).elections.at(-1)
      assert.deepEqual([last?.leader, last?.members], ['b', ['b', 'c']])
      assert.match(last?.why ?? '', /^mon\.(a refuses connections|[bc] called an election)$/)
      assert.ok((last?.tookMs ?? 0) > 0)
    }
    assert.equal(quorum.history(2).elections[0]?.why, 'mon.c has started')
  })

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
    const { proposals, elections, monitors } = quorum.view(2)
    assert.ok((proposals[0]?.diskMs ?? 0) > 0)
    assert.deepEqual(
      proposals.map(({ version }) => version),
      proposals.map((_, i) => (proposals[0]?.version ?? 0) - i),
    )
    assert.equal(elections.length, quorum.history(2).elections.length)
    for (const { name, commitMs, phase } of monitors)
      assert.ok((commitMs ?? 0) > 0 && phase === (name === 'a' ? 'leader' : 'peon'), name)
    quorum.crash(0)
    quorum.until(() => quorum.isQuorum(1, 2))
    quorum.poller(2).poll()
    assert.deepEqual(
      quorum.view(2).links.map(({ reach }) => reach),
      ['down', 'down', 'up'],
    )
    assert.match(quorum.view(2).elections[0]?.why ?? '', /^mon\.a refuses connections$/)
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
    assert.ok(outage !== null && outage.sinceMs >= crashedMs && outage.sinceMs < crashedMs + 15_000)
    assert.match(outage.advice.join('\n'), /needs 2 of 3 monitors.* mon\.a, mon\.b\.\nStart 1 of them/)
  })

  it('gives an outage its whole length, although a restarted monitor has seen only its end', () => {
    const election = { atMs: 0, epoch: 8, leader: 'a', members: ['a', 'c'], isHearsay: false }
    const survivor = {
      ...election,
      why: 'mon.a refuses connections',
      tookMs: 66_000,
      isSinceStart: false,
      leftEpoch: 6,
    }
    const restarted = {
      ...election,
      why: 'mon.a has started',
      tookMs: 1500,
      isSinceStart: true,
      leftEpoch: undefined,
    }
    assert.deepEqual(mergeElections([[restarted], [survivor]]), [survivor])
    assert.deepEqual(mergeElections([[survivor], [restarted]]), [survivor])
    assert.deepEqual(mergeElections([[restarted]]), [restarted])
  })

  for (const [fault, hung] of [
    ['both peons hang', [1, 2]],
    ['one peon hangs after the other has crashed', [1]],
  ] as const)
    it(`gives an outage its whole length when ${fault}`, () => {
      const quorum = new WatchedQuorum()
      if (hung.length === 1) {
        quorum.crash(2)
        quorum.until(() => quorum.isQuorum(0, 1))
        quorum.wait(1000)
      }
      for (const index of hung) quorum.stop(index)
      quorum.wait(45_000)
      for (const index of hung) quorum.resume(index)
      quorum.until(() => quorum.isQuorum(0, ...hung))
      quorum.wait(5000)
      quorum.poller(1).poll()
      const [longest] = quorum.view(1).elections.toSorted((a, b) => b.tookMs - a.tookMs)
      assert.ok(
        longest !== undefined && longest.tookMs > 38_000 && longest.tookMs < 50_000,
        `${longest?.tookMs} ms`,
      )
      assert.match(longest.why, /^mon\.[bc] /)
    })

  it('counts no outage while one peon hangs', () => {
    const quorum = new WatchedQuorum()
    quorum.stop(2)
    quorum.wait(45_000)
    quorum.resume(2)
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.wait(5000)
    quorum.poller(2).poll()
    const [rejoined] = quorum.view(2).elections
    assert.ok(rejoined !== undefined && rejoined.members.length === 3 && rejoined.tookMs < 2000)
  })

  it('does not take the cause of an election from a monitor that has missed the quorum before', () => {
    const election = { atMs: 0, epoch: 10, leader: 'a', members: ['a', 'b', 'c'], isSinceStart: false }
    const returned = {
      ...election,
      why: 'mon.a is unresponsive',
      isHearsay: false,
      tookMs: 45_000,
      leftEpoch: 6,
    }
    const member = { ...election, why: 'mon.c called an election', isHearsay: true, tookMs: 90, leftEpoch: 8 }
    assert.deepEqual(mergeElections([[returned], [member]]), [member])
    assert.deepEqual(mergeElections([[member], [returned]]), [member])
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

  it('keeps an outage that only a peer has seen, when that peer forgets it', () => {
    const election = { atMs: 0, epoch: 8, leader: 'a', members: ['a', 'c'], isHearsay: false, why: '' }
    const history = new History()
    history.adopt([{ ...election, tookMs: 500, isSinceStart: true, leftEpoch: undefined }])
    history.adopt([{ ...election, tookMs: 169_000, isSinceStart: false, leftEpoch: 6 }])
    history.adopt([])
    assert.deepEqual(
      history.elections.map(({ tookMs }) => tookMs),
      [169_000],
    )
  })

  it('has the lines that were logged while its monitor was down, or marks the gap', () => {
    const quorum = new WatchedQuorum()
    quorum.crash(1)
    quorum.until(() => quorum.isQuorum(0, 2))
    for (let i = 0; i < 40; i++) {
      quorum.ask(0, { prefix: 'log', logtext: [`line ${i}`] })
      quorum.wait(2000)
    }
    const knownCount = quorum.history(1).lines.length
    quorum.start(1)
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.wait(5000)
    const texts = quorum
      .history(1)
      .lines.slice(knownCount)
      .map(({ text }) => text)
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
    assert.deepEqual(parsePeerReport(Buffer.from(JSON.stringify(word)))?.elections, word.elections)
  })
})
