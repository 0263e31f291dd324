/**
 * Checks after every step that all per-rank state of a monitor matches its monmap, that a term's messages stay within its quorum, and that
 * an epoch of the monmap has the same bytes everywhere.
 */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { rankOfAddrs } from '#ceph/map/mon-map/rank.ts'
import type { Message } from '#ceph/message/message.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import { effectiveMonmap } from '#monitor/core/peer-address.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { loadMonmap } from '#monitor/start.ts'
import type { Monitor, Watcher } from '../system/monitor.ts'

const TERM_MESSAGES: ReadonlySet<Message['_tag']> = new Set([
  'MMonPaxos',
  'MForward',
  'MMonScrub',
  'MTimeCheck2',
])

export class MonmapRules implements Watcher {
  private readonly bytesOfEpoch = new Map<number, Buffer>()

  /** The newest monmap that any monitor has had. */
  newest: MonitorState['monmap'] | undefined

  /** Up to this epoch, an injected monmap may differ from a committed one. */
  injectedEpoch = 0

  /** After `recover`, `restore` or an injection. */
  beginWith(monmap: MonitorState['monmap']): void {
    this.newest = monmap
  }

  readonly stepped = (mon: Monitor, before: MonitorState, effects: readonly MonitorEffect[]): void => {
    const { monmap, phase, rank, tracker, election, paxos } = mon.state
    if (effects.some((effect) => effect._tag === 'Exit' && effect.again === true)) this.checkNextStart(mon)
    if (monmap !== before.monmap) this.checkRecipients(before, effects)
    if (phase === 'shutdown') return
    assert.equal(mon.rank, before.rank, `mon.${mon.name} announces a rank that it does not have`)
    if (monmap !== before.monmap || this.newest === undefined) this.checkBytes(mon, before)
    const isChanged =
      monmap !== before.monmap ||
      rank !== before.rank ||
      tracker !== before.tracker ||
      election !== before.election ||
      paxos.term !== before.paxos.term
    if (isChanged) this.checkRanks(mon, before)
  }

  /** A leader sends to its peons, and a peon to its leader, by the ranks of the monmap with which they were elected. */
  private checkRecipients(before: MonitorState, effects: readonly MonitorEffect[]): void {
    const { config, phase, quorum, rank } = before
    const partners = phase === 'leader' ? quorum.ranks.filter((member) => member !== rank) : [quorum.leader]
    for (const effect of effects) {
      if (effect._tag !== 'SendToMon' || !TERM_MESSAGES.has(effect.message._tag)) continue
      const to = rankOfAddrs(effectiveMonmap(before), effect.addrs)
      assert.ok(
        partners.includes(to),
        `mon.${config.name} sends ${effect.message._tag} to rank ${to} of its term, instead of ${partners.join()}`,
      )
    }
  }

  /** A monitor that starts again because of its monmap finds that monmap; with an older one it would do so for ever. */
  private checkNextStart({ name, state: { monmap, store } }: Monitor): void {
    const next = loadMonmap(store)
    assert.ok(
      E.isRight(next) && next.right.epoch >= monmap.epoch,
      `mon.${name} starts again for monmap ${monmap.epoch}, which is not in its store`,
    )
  }

  private checkBytes({ name, state: { monmap } }: Monitor, before: MonitorState): void {
    if (monmap.epoch >= (this.newest?.epoch ?? 0)) this.newest = monmap
    assert.ok(
      monmap.epoch >= before.monmap.epoch || !before.hasEverJoined,
      `mon.${name} goes back to monmap ${monmap.epoch}`,
    )
    if (monmap.epoch <= this.injectedEpoch) return
    const bytes = monMapBytes(monmap)
    assert.ok(
      bytes.equals(this.bytesOfEpoch.get(monmap.epoch) ?? bytes),
      `mon.${name} has another monmap ${monmap.epoch}`,
    )
    this.bytesOfEpoch.set(monmap.epoch, bytes)
  }

  private checkRanks({ name, state }: Monitor, before: MonitorState): void {
    const { monmap, rank, tracker, election, paxos, phase, pings } = state
    const size = monmap.ranks.length
    const own = Math.max(rank, 0)
    const wrong = (what: string): string =>
      `mon.${name}, of rank ${rank} in ${monmap.ranks.join()}, has ${what}`
    assert.equal(rank, monmap.ranks.indexOf(name), wrong('not the rank of its name'))
    assert.equal(tracker.rank, own, wrong('the scores of another rank'))
    assert.deepEqual(pings.ranks, monmap.ranks, wrong('pings for other ranks'))
    for (const [reporter, { history }] of tracker.reports)
      assert.ok(
        [reporter, ...history.keys()].every((other) => other < size),
        wrong('scores of a rank that does not exist'),
      )
    const haveRanksMoved = before.monmap.ranks.some((other, at) => monmap.ranks[at] !== other)
    if (haveRanksMoved) assert.equal(tracker.reports.size, 1, wrong('scores by the former ranks'))
    assert.deepEqual([election.rank, election.size], [own, size], wrong('an election of another monmap'))
    if (phase === 'leader' || phase === 'peon')
      assert.deepEqual(
        [paxos.term.rank, paxos.term.monCount],
        [rank, size],
        wrong('a term of another monmap'),
      )
  }
}
