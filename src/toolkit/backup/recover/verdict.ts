/**
 * Decides whether a monitor may continue without a majority, and explains the decision to the operator.
 * Source: `Recover` in spec/MonRecover.tla.
 */
import { shellQuote } from '#base/shell-quote.ts'
import { minQuorum } from '#ceph/map/mon-map/rank.ts'
import { minIntact } from '#monitor/quorum/admission/intact.ts'
import { describeAbstention } from '#monitor/quorum/admission/marker.ts'
import type { QuorumLoss } from '#monitor/quorum/lost-majority.ts'
import { type Row, printTime } from '../text.ts'

/**
 * The result of probing another monitor. `not running`: its host refuses the connection. `silent`: it cannot be reached.
 * `listening`: it accepts connections, but does not reply. `alive`: it replies, and is outside a quorum. `of another history`:
 * the same, but it has other values for the same versions.
 */
export type PeerStatus = { readonly name: string } & (
  | { readonly is: 'not running' | 'silent' | 'listening' | 'in a quorum' | 'of another history' }
  | { readonly is: 'alive'; readonly version: bigint; readonly abstention?: string | undefined }
)

export interface RecoveryFacts {
  readonly name: string
  /** The last Paxos version, including a value that is accepted but not committed. */
  readonly version: bigint
  /** Why this monitor abstains, if it does. */
  readonly abstention?: string | undefined
  readonly osdmapEpoch: number
  readonly left: QuorumLoss | undefined
  readonly others: readonly PeerStatus[]
  /** The highest osdmap epoch that an OSD has reported. */
  readonly osdsEpoch: number
}

export interface Consent {
  readonly lost: readonly string[]
  readonly acceptLoss: boolean
}

const namesOf = (peers: readonly PeerStatus[]): string => peers.map(({ name }) => `mon.${name}`).join(', ')

/**
 * The longest normal time between the quorum's last reply and the loss of the quorum. Monitors ping each other every 5 s, and notice at
 * once when a peer's process exits.
 */
const SILENCE_MS_MAX = 8000

const abstainersOf = ({ others }: RecoveryFacts): readonly PeerStatus[] =>
  others.filter((peer) => peer.is === 'alive' && peer.abstention !== undefined)

/** The monitors of the new monmap. At most half of them may abstain, or they could form no quorum either. */
export const survivorsOf = (facts: RecoveryFacts): readonly string[] => {
  const abstainers = abstainersOf(facts)
  const intact = facts.others.filter((peer) => peer.is === 'alive' && !abstainers.includes(peer))
  return [facts, ...intact, ...abstainers.slice(0, intact.length + 1)].map(({ name }) => name)
}

const writeLossWarning = ({
  name,
  left,
  osdsEpoch,
  osdmapEpoch,
  abstention,
}: RecoveryFacts): string | undefined => {
  if (abstention !== undefined)
    return `mon.${name} abstains because ${describeAbstention(abstention)}: it may lack the latest writes`
  if (osdsEpoch > osdmapEpoch)
    return `OSDs have osdmap ${osdsEpoch} and mon.${name} has ${osdmapEpoch}: the other monitors continued without it`
  if (left === undefined)
    return `mon.${name} did not see its last quorum end: the other monitors may have continued without it`
  if (left.confirmedMs === 0)
    return `mon.${name} did not record when its quorum last replied: the other monitors may have continued without it`
  if (left.mayHaveWithdrawn)
    return `mon.${name} ran an earlier version, which did not record why it left its quorum: if its disk was slow, the other monitors continued without it`
  if (left.wasLeftOut === true) return describeLeftOut(name, left)
  return Math.abs(left.atMs - left.confirmedMs) <= SILENCE_MS_MAX
    ? undefined
    : `mon.${name} had no reply from its quorum from ${printTime(left.confirmedMs)} to ${printTime(left.atMs)}: if it was paused or cut off, the other monitors continued without it`
}

const describeLeftOut = (name: string, { confirmedMs, atMs }: QuorumLoss): string =>
  `mon.${name} ran an earlier version, which had left it out of the quorum. It has all writes that were acknowledged before ${printTime(confirmedMs)}, ` +
  `and may lack those of the ${((atMs - confirmedMs) / 1000).toFixed(1)} s until it lost contact, and any later ones`

/** Returns the reason to refuse the recovery; undefined when the monitor may continue. */
export const recoveryRefusal = (facts: RecoveryFacts, { lost, acceptLoss }: Consent): string | undefined => {
  const { name, others, version } = facts
  const peersThatAre = (is: PeerStatus['is']): readonly PeerStatus[] =>
    others.filter((peer) => peer.is === is)
  const unknownName = lost.find((given) => !others.some((peer) => peer.name === given))
  if (unknownName !== undefined) return `--lost ${unknownName}: the other monitors are ${namesOf(others)}`
  if (peersThatAre('in a quorum').length > 0)
    return `${namesOf(peersThatAre('in a quorum'))}: in a quorum. Start mon.${name}, and it will join that quorum.`
  if (peersThatAre('listening').length > 0)
    return `${namesOf(peersThatAre('listening'))}: accepts connections, but does not reply. Such a monitor hangs, is cut off, or has a different key: repair or stop it.`
  const alive = peersThatAre('alive')
  const intactCount = alive.length - abstainersOf(facts).length + (facts.abstention === undefined ? 1 : 0)
  if (alive.length + 1 >= minQuorum(others.length + 1) && intactCount >= minIntact(others.length + 1))
    return `a majority is left: start mon.${name}, and a quorum will form`
  if (peersThatAre('of another history').length > 0)
    return `${namesOf(peersThatAre('of another history'))}: has other values than mon.${name} for the same versions. Stop such a monitor to continue with the data of mon.${name}, or recover with that monitor.`
  const aliveButListed = alive.filter((peer) => lost.includes(peer.name))
  if (aliveButListed.length > 0)
    return `${namesOf(aliveButListed)}: listed as lost, but replies. Stop such a monitor, or leave it out of --lost.`
  const newerPeer = alive.find((peer) => peer.is === 'alive' && peer.version > version)
  if (newerPeer !== undefined)
    return `mon.${newerPeer.name} has newer data: start mon.${name} again, and recover with mon.${newerPeer.name}`
  const silentUnlisted = peersThatAre('silent').filter((peer) => !lost.includes(peer.name))
  if (silentUnlisted.length > 0)
    return (
      `${namesOf(silentUnlisted)}: no reply, so perhaps only unreachable from here, and two quorums would destroy the cluster. ` +
      `Make sure that these monitors are permanently lost, then add --lost ${silentUnlisted.map((peer) => shellQuote(peer.name)).join(' ')}`
    )
  const stoppedUnlisted = peersThatAre('not running').filter((peer) => !lost.includes(peer.name))
  if (stoppedUnlisted.length > 0)
    return (
      `${namesOf(stoppedUnlisted)}: not running, but perhaps not lost, and two recoveries would create two quorums. ` +
      `Start every other survivor, or make sure that these monitors are permanently lost and add --lost ${stoppedUnlisted.map((peer) => shellQuote(peer.name)).join(' ')}`
    )
  const lossWarning = writeLossWarning(facts)
  return lossWarning === undefined || acceptLoss
    ? undefined
    : `${lossWarning}. Keys, settings and file systems that changed in that period would be lost; the osdmap is taken from the OSDs. ` +
        "If there is a vault, 'monclave restore' can restore these changes. To continue without them, add --accept-loss"
}

const peerStatusText = (peer: PeerStatus, survivors: readonly string[]): string =>
  peer.is === 'alive'
    ? `alive, at version ${peer.version}; ` +
      (peer.abstention === undefined ? '' : `abstains because ${describeAbstention(peer.abstention)}; `) +
      (survivors.includes(peer.name) ? 'stays in the monmap' : 'is removed from the monmap')
    : peer.is === 'not running'
      ? 'not running: its machine refuses the connection'
      : peer.is

export const factRows = (facts: RecoveryFacts): readonly Row[] => [
  [`mon.${facts.name}`, `at version ${facts.version}, with osdmap ${facts.osdmapEpoch}`],
  ...facts.others.map((peer): Row => [`mon.${peer.name}`, peerStatusText(peer, survivorsOf(facts))]),
  [
    'writes',
    writeLossWarning(facts) ??
      `mon.${facts.name} has all writes that were acknowledged before ${printTime(facts.left?.confirmedMs ?? 0)}, when its quorum last replied. ` +
        'If the other monitors continued without it after that time, their later writes are lost',
  ],
]
