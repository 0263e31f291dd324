/** A simulated quorum in which each monitor has a poller; requests and replies between pollers arrive at once. */
import { expectDefined } from '#base/assert.ts'
import { monOfAddrs, rankOfAddrs } from '#ceph/map/mon-map/rank.ts'
import type { Message } from '#ceph/message/message.ts'
import type { History } from '#daemon/watch/history.ts'
import { PeerPoller } from '#daemon/watch/peer-poller.ts'
import type { Proposal } from '#daemon/watch/peer-report.ts'
import { RUNNING_NOTE_MS } from '#daemon/watch/quorum-gaps.ts'
import { buildView, type Clocks } from '#daemon/watch/view.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { stampAt } from '#tools/harness/simulated/stamp.ts'

const STEP_MS = 2

export class WatchedQuorum extends SimulatedQuorum {
  /** The proposals of each monitor, by its index. */
  readonly proposals: readonly Proposal[][]
  /** Monitors that do not reply to the other pollers. */
  readonly mute = new Set<number>()
  private readonly lookouts: PeerPoller[] = []

  constructor(size = 3, options: Readonly<Record<string, string>> = {}) {
    super({ size, seed: 1, options })
    this.proposals = this.mons.map(() => [])
    this.onStep = ({ index, state }, before, unstamped) => {
      const event = { ...unstamped, ...stampAt(this.now) }
      const done = { before, after: state, event, endedAwakeMs: this.now + STEP_MS }
      const proposal = this.poller(index).follow(done)
      if (proposal !== undefined) this.proposals[index]?.push(proposal)
    }
    this.startAll()
    this.until(() => this.isQuorum(...this.mons.keys()))
    this.wait(10_000)
  }

  /** A new process has a new history, and the timer of its status page. */
  override start(...[index, store]: Parameters<SimulatedQuorum['start']>): void {
    const { history } = (this.lookouts[index] = this.lookoutOf(index))
    super.start(index, store)
    const mon = this.mon(index)
    const note = (): void => {
      history.gaps.noteRunning(mon.state, this.clocks)
      this.afterInLife(mon, RUNNING_NOTE_MS, note)
    }
    note()
  }

  poller(index: number): PeerPoller {
    return expectDefined(this.lookouts[index], `the poller of monitor ${index}`)
  }

  history(index: number): History {
    return this.poller(index).history
  }

  /** The page of a monitor. */
  view(index: number): ReturnType<typeof buildView> {
    const { history } = this.poller(index)
    const told = this.poller(index).replies()
    return buildView({
      state: this.mon(index).state,
      history,
      replies: told,
      health: { checks: new Map(), mutes: new Map() },
      clocks: this.clocks,
    })
  }

  get clocks(): Clocks {
    return { now: this.now, bootMs: this.now, awakeMs: this.now }
  }

  private lookoutOf(index: number): PeerPoller {
    const state = (): MonitorState => this.mon(index).state
    return new PeerPoller({
      state,
      awakeMs: () => this.now,
      send: (effect) => {
        const { monmap, monConnections } = state()
        const addrs =
          effect._tag === 'SendToMon'
            ? effect.addrs
            : expectDefined(monConnections.get(effect.connection), 'a connection').addrs
        this.tell(index, rankOfAddrs(monmap, addrs), effect.message, effect.tid)
      },
    })
  }

  private tell(from: number, to: number, message: Message, tid: bigint): void {
    const { up, state } = this.mon(to)
    if (!up || this.mute.has(to)) return
    const name = this.mon(from).name
    for (const [connection, { addrs }] of state.monConnections)
      if (monOfAddrs(state.monmap, addrs)?.name === name) {
        this.poller(to).handleMessage(connection, message, tid)
        return
      }
  }
}
