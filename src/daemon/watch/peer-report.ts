/**
 * The report that a monitor sends to its peers for the status page: its role in the quorum, which monitors it can reach, and
 * its recent proposals. The format is JSON, so that monitors of different versions can read each other's reports.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { ownMetadata } from '#monitor/core/release.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { isAway } from '#monitor/detection/peer/access.ts'
import { quorumNames } from '#monitor/operator/status/mon-status.ts'
import type { History } from './history.ts'
import { Proposal } from './timeline.ts'

/** The size limit of a report, far above what a `PeerReport` can reach within the limits of `History`. */
const REPORT_BYTES_MAX = 1 << 18

const PeerReport = t.readonly(
  t.type({
    version: t.string,
    phase: t.string,
    /** Where its status page listens, as IP:PORT; undefined if it has none. */
    page: t.union([t.string, t.undefined]),
    /** The nonce of that page's process, from which a link's pass is made. */
    pageNonce: t.union([t.string, t.undefined]),
    /** Outside a quorum, `members` is empty and `epoch` is the latest election epoch. */
    quorum: t.readonly(t.type({ epoch: t.number, leader: t.string, members: t.readonlyArray(t.string) })),
    /** The last version that Paxos has committed. */
    committed: t.number,
    /** Whether the reporting monitor can reach each other monitor; monitors that it has not tried are omitted. */
    hears: t.record(t.string, t.boolean),
    /** Recent proposals, oldest first. */
    proposals: t.readonlyArray(Proposal),
  }),
)

export type { Proposal }
export type PeerReport = t.TypeOf<typeof PeerReport>

/** Parses a peer's report; undefined if it is too large or cannot be decoded, as may happen with another version. */
export const parsePeerReport = (data: Buffer): PeerReport | undefined => {
  if (data.length > REPORT_BYTES_MAX) return undefined
  const json = E.tryCatch(() => JSON.parse(data.toString()) as unknown, String)
  const report = E.isRight(json) ? PeerReport.decode(json.right) : json
  return E.isRight(report) ? report.right : undefined
}

/** A monitor of 0.8.0 accepts a report only with `elections` and `quorum.sinceMs`. */
export const printPeerReport = (report: PeerReport): Buffer =>
  Buffer.from(JSON.stringify({ ...report, quorum: { ...report.quorum, sinceMs: 0 }, elections: [] }))

export const peerReportOf = (
  state: MonitorState,
  { proposals }: History,
  page?: { readonly address: string; readonly nonce: string },
): PeerReport => {
  const { quorum, monmap, phase, paxos } = state
  return {
    version: ownMetadata(state).get('ceph_version_short') ?? '',
    phase,
    page: page?.address,
    pageNonce: page?.nonce,
    quorum: {
      epoch: state.election.epoch,
      leader: monmap.ranks[quorum.leader] ?? '',
      members: quorumNames(state),
    },
    committed: Number(paxos.stored.lastCommitted),
    hears: Object.fromEntries(
      monmap.ranks.flatMap((name, rank) => {
        const isHeard = canReachPeer(state, rank)
        return isHeard === undefined ? [] : [[name, isHeard]]
      }),
    ),
    proposals,
  }
}

/** Whether this monitor can reach the monitor of `rank`; undefined for itself, and for monitors that it has not tried to contact. */
const canReachPeer = (
  { rank: own, peers, tracker, monmap }: MonitorState,
  rank: number,
): boolean | undefined => {
  if (rank === own) return undefined
  return isAway(peers, monmap.ranks[rank] ?? '') ? false : tracker.reports.get(own)?.current.get(rank)
}
