/**
 * Keeps a monitor's history, reports it to peer monitors on request, and polls them for their reports while
 * somebody reads this monitor's status page. The poller runs outside the monitor's state machine, and its requests cause no commits.
 *
 * The request is an MCommand, as with `ceph tell`, over the connection that two monitors already have.
 * Only monitors get a reply. Ceph's own monitors are not polled: they would log an unknown command.
 *
 * Limits: one request in flight for each peer; it is repeated after SILENT_MS without a reply.
 */
import { NEWEST_RELEASE_FIELD } from '#ceph/codec/type/mon-metadata.ts'
import { addrsOfRank, monOfAddrs } from '#ceph/map/mon-map/rank.ts'
import type { Message } from '#ceph/message/message.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { isAway } from '#monitor/detection/peer/access.ts'
import { History, type Step } from './history.ts'
import {
  parsePeerReport,
  peerReportOf,
  printPeerReport,
  type Proposal,
  type PeerReport,
} from './peer-report.ts'

const REPORT_REQUEST = '{"prefix":"monclave seen"}'
const SILENT_MS = 3000
const EMPTY_BUFFER = Buffer.alloc(0)

interface PeerPollerOptions {
  readonly state: () => MonitorState
  /** A monotonic clock, in ms. */
  readonly awakeMs: () => number
  readonly send: (message: Extract<MonitorEffect, { _tag: 'Send' | 'SendToMon' }>) => void
}

/** A peer's last reply. */
export interface PeerReply {
  /** Undefined before the peer's first reply. */
  readonly report: PeerReport | undefined
  /** Time of the peer's last reply, by `awakeMs`. */
  readonly lastReplyMs: number
  /** The peer has not replied for SILENT_MS. */
  readonly isSilent: boolean
}

interface Peer extends Omit<PeerReply, 'isSilent'> {
  /** The request in flight; `sinceMs` is the time of the first request since the last reply. */
  readonly pendingRequest:
    { readonly tid: bigint; readonly atMs: number; readonly sinceMs: number } | undefined
}

const UNPOLLED_PEER: Peer = { report: undefined, lastReplyMs: -Infinity, pendingRequest: undefined }

export class PeerPoller {
  readonly history = new History()
  /** Where this monitor's status page listens, as IP:PORT, and the nonce of this process. */
  page: { readonly address: string; readonly nonce: string } | undefined
  private readonly options: PeerPollerOptions
  private readonly peers = new Map<string, Peer>()
  private nextTid = 1n

  constructor(options: PeerPollerOptions) {
    this.options = options
  }

  /** Records a step in the history. Returns the proposal that was committed in this step, if any. */
  follow(step: Step): Proposal | undefined {
    return this.history.follow(step)
  }

  /** Polls every peer that may be reachable. */
  poll(): void {
    const { monmap, config, peers, services } = this.options.state()
    const awakeMs = this.options.awakeMs()
    for (const name of this.peers.keys()) if (!monmap.mons.has(name)) this.peers.delete(name)
    for (const [rank, name] of monmap.ranks.entries()) {
      const peer = this.peers.get(name) ?? UNPOLLED_PEER
      const isWaiting = peer.pendingRequest !== undefined && awakeMs - peer.pendingRequest.atMs < SILENT_MS
      const isMonclave = services.monmap.metadata.get(rank)?.has(NEWEST_RELEASE_FIELD) === true
      if (name === config.name || !isMonclave || isAway(peers, name) || isWaiting) continue
      const tid = this.nextTid++
      this.peers.set(name, {
        ...peer,
        pendingRequest: { tid, atMs: awakeMs, sinceMs: peer.pendingRequest?.sinceMs ?? awakeMs },
      })
      const message = {
        _tag: 'MCommand',
        fsid: config.fsid,
        cmd: [REPORT_REQUEST],
        data: EMPTY_BUFFER,
      } as const
      this.options.send({
        _tag: 'SendToMon',
        addrs: addrsOfRank(monmap, rank),
        message,
        tid,
        overtakes: true,
      })
    }
  }

  /** The last reply of each peer that has been polled, by name. */
  replies(): ReadonlyMap<string, PeerReply> {
    const awakeMs = this.options.awakeMs()
    return new Map(
      [...this.peers].map(([name, { report, lastReplyMs, pendingRequest }]) => [
        name,
        {
          report,
          lastReplyMs,
          isSilent: pendingRequest !== undefined && awakeMs - pendingRequest.sinceMs >= SILENT_MS,
        },
      ]),
    )
  }

  /** Handles a peer's poll request or reply. Returns false for any other message. */
  handleMessage(connection: number, message: Message, tid: bigint): boolean {
    const state = this.options.state()
    // `monConnections` contains only monitors, so messages from other senders are not handled here.
    const sender = state.monConnections.get(connection)
    if (sender === undefined) return false
    if (message._tag === 'MCommandReply') {
      const name = monOfAddrs(state.monmap, sender.addrs)?.name
      if (name !== undefined) this.onReply(name, tid, message.result === 0 ? message.data : EMPTY_BUFFER)
      return true
    }
    if (message._tag !== 'MCommand' || message.cmd.join('') !== REPORT_REQUEST) return false
    const data = printPeerReport(peerReportOf(state, this.history, this.page))
    const reply = { _tag: 'MCommandReply', result: 0, text: '', data } as const
    this.options.send({ _tag: 'Send', connection, message: reply, tid })
    return true
  }

  private onReply(name: string, tid: bigint, data: Buffer): void {
    if (this.peers.get(name)?.pendingRequest?.tid !== tid) return
    this.peers.set(name, {
      report: parsePeerReport(data),
      lastReplyMs: this.options.awakeMs(),
      pendingRequest: undefined,
    })
  }
}
