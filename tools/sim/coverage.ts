/**
 * The limits and rare branches that a run has reached. A simulation that finds nothing shows little unless it has reached them, so
 * `make sim` lists those that none of its runs has reached. They include the monitor's own marks.
 */
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { PROBE_OP } from '#ceph/message/mon-probe.ts'
import { SYNC_OP } from '#ceph/message/mon-sync.ts'
import { limitsOf } from '#monitor/core/limits.ts'
import { type Mark, MARKS } from '#monitor/core/marks.ts'
import type { Watcher } from './system/monitor.ts'

/** Those that a line of a monitor's log shows. */
const IN_LOG = {
  "a client's frame is too large": /a message is too large/,
  'the queue to a peer monitor is full': /too many queued/,
  'the sockets together hold too many bytes': /all sockets together buffer/,
  'a peer monitor does not reply to keepalives': /the peer does not reply/,
  'a connection to a monitor times out': /the host has not replied/,
  'a peer monitor refuses connections': /refuses connections/,
  'a peer monitor is silent': /is silent/,
  "a lease of Ceph's rule times out": /LeaseTimeout/,
  'a repeated request gets the stored reply': /was already executed/,
  'recent values are copied': /store sync \(recent\)/,
  'a disk hangs': /the disk hangs/,
  'a monitor is left out': /have a better majority without this one/,
  'a better majority ends a quorum': /can form a better quorum/,
  'a disk answers again': /the disk answers again/,
  'a rank changes': /my rank is now \d \(was \d\)/,
  'a peer has a newer monmap': /a newer monmap/,
  'a monitor has moved': /has moved from/,
  'a quorum lacks the values of another monitor': /the members must fetch the values/,
  'an injected monmap is stored': /storing the injected monmap/,
} satisfies Record<string, RegExp>

/** Those that the simulator reports with `reach`. */
const OTHERS = [
  'a batch is full',
  'a monitor lacks too many bytes to join',
  'a chunk is full of new values',
  'a copy applies its values in several writes',
  'the window of forwarded requests is full',
  'too many requests wait',
  'too many bytes are not written yet',
  'a session with a peer monitor is reset',
  'a manager starts with its keys',
  'a repeated request finds its reply evicted',
  'several sets of evicted requests exist',
  'a read misses the cache',
  'a read blocks the process',
  'the block cache is full',
  'recover loses nothing',
  'recover asks for --accept-loss',
  'recover keeps a second survivor',
  'recover in stretch mode',
  'a name is reused',
  'a provider begins its own sync',
  'restore',
  'restore in stretch mode',
] as const

export type Point = Mark | keyof typeof IN_LOG | (typeof OTHERS)[number]

export const POINTS: readonly string[] = [...MARKS, ...Object.keys(IN_LOG), ...OTHERS]

export class Coverage {
  readonly reached = new Set<string>()
  private unseen = Object.entries(IN_LOG)

  reach(point: Point): void {
    this.reached.add(point)
  }

  logged(line: string): void {
    const found = this.unseen.filter(([, pattern]) => pattern.test(line))
    if (found.length === 0) return
    for (const [point] of found) this.reached.add(point)
    this.unseen = this.unseen.filter((one) => !found.includes(one))
  }

  watcher(unwrittenBytesMax: number): Watcher {
    return {
      stepped: ({ state }, _before, effects, event) => {
        const { batchBytesMax, requestsMax } = limitsOf(state)
        if (state.batchBytes >= batchBytesMax) this.reach('a batch is full')
        if (state.forwarding.firstUnsent !== undefined) this.reach('the window of forwarded requests is full')
        if (state.waiters.size + state.routed.size >= requestsMax) this.reach('too many requests wait')
        if (state.sync.requester?.mode === 'applying')
          this.reach('a copy applies its values in several writes')
        if (state.replies.evicted.size > 1) this.reach('several sets of evicted requests exist')
        if (event._tag === 'RemoteReset') this.reach('a session with a peer monitor is reset')
        for (const effect of effects)
          if (effect._tag === 'Log' && effect.mark !== undefined) this.reach(effect.mark)
          else if (effect._tag === 'Write' && !effect.durable && effect.transaction.bytes > unwrittenBytesMax)
            this.reach('too many bytes are not written yet')
      },
      sent: ({ state }, m) => {
        if (m._tag === 'MMonProbe' && m.op === PROBE_OP.REPLY && m.requiredFeatures !== 0n)
          this.reach('a monitor lacks too many bytes to join')
        // A batch that fills up is usually proposed in the same step.
        const isLarge =
          m._tag === 'MMonPaxos' &&
          m.op === PAXOS_OP.BEGIN &&
          [...m.values.values()].some(({ length }) => length > limitsOf(state).batchBytesMax)
        if (isLarge && state.waiters.size > 0) this.reach('a batch is full')
        const newsBytes = limitsOf(state).recentValuesBytesMax + limitsOf(state).chunkBytesMax
        if (m._tag === 'MMonSync' && m.op === SYNC_OP.CHUNK && m.chunk.length > newsBytes)
          this.reach('a chunk is full of new values')
      },
    }
  }
}
