/** Explains, in the log and in `mon_status`, that there is no quorum because monitors abstain or are refused. */
import { shellQuote } from '#base/shell-quote.ts'
import { printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { minQuorum, monOfAddrs } from '#ceph/map/mon-map/rank.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { isRecent } from '#service/health/history.ts'
import { abstentionOfMember, hasEnoughIntact } from './intact.ts'
import { describeAbstention } from './marker.ts'
import { isOutvoted } from './refusal.ts'
import { refusalsByPeers } from './refused-by.ts'
import type { Blocked } from './state.ts'
import { infoOf } from './store-info.ts'
import { updateAdmission } from './update.ts'

const printNames = (names: readonly string[]): string => names.map((name) => `mon.${name}`).join(', ')

const wayOut = ({ state }: Turn, present: readonly string[]): string => {
  const versionOf = (name: string): bigint => infoOf(state, name)?.version ?? 0n
  const abstains = (name: string): number => Number(abstentionOfMember(state, name) !== '')
  const [newest = ''] = present.toSorted(
    (a, b) => Number(versionOf(b) - versionOf(a)) || abstains(a) - abstains(b),
  )
  if (versionOf(newest) > 0n)
    return `stop mon.${newest} and run 'monclave recover --id ${shellQuote(newest)}', which says what may be lost`
  const founding =
    state.monmap.epoch === 0 ? ". To create a new cluster, use a monmap from 'monmaptool --create'" : ''
  return `run 'monclave recover' on a monitor that has data, or 'monclave restore'; both say what may be lost${founding}`
}

/**
 * Tells the operator what to do. `recover` can lose writes, so it is named only if this monitor is a member, and no quorum can be running
 * without it.
 */
const adviceOf = (turn: Turn, present: readonly string[], awaited: readonly string[]): string => {
  const { state } = turn
  const { monmap, config } = state
  const serving = present.filter((name) => (infoOf(state, name)?.quorumEpoch ?? 0) > 0)
  const others = printNames(awaited)
  if (serving.length > 0)
    return `A quorum with ${printNames(serving)} is running: check that this monitor can reach ${awaited.length > 0 ? others : 'it'}`
  if (!monmap.mons.has(config.name))
    return 'This monitor is not in the monmap, and waits for a quorum that it can join'
  if (awaited.length === 0)
    return `No other monitor is left to wait for. To continue, ${wayOut(turn, present)}`
  if (awaited.length >= minQuorum(monmap.ranks.length))
    return (
      `Waiting for ${others}, which may have a quorum: check that they run, and that this monitor can reach them. ` +
      'If they are lost for good, follow the procedure for a lost majority'
    )
  return `Waiting for ${others}, which may have acknowledged writes that the others lack. If that data is lost for good, ${wayOut(turn, present)}`
}

/** The refusals by peers, unless the other monitors suffice for a quorum with this one. */
const findRefusals = (turn: Turn, present: readonly string[]): Blocked | undefined => {
  const { monmap, config } = turn.state
  const refusals = refusalsByPeers(turn).map((one) => ({ ...one, name: monOfAddrs(monmap, one.addrs)?.name }))
  const willing = present.filter((name) => !refusals.some((one) => one.name === name))
  if (
    refusals.length === 0 ||
    (willing.includes(config.name) && willing.length >= minQuorum(monmap.ranks.length))
  )
    return undefined
  const causes = refusals.map(
    ({ name, addrs, why }) =>
      `${name === undefined ? printAddrvec(addrs) : `mon.${name}`} refuses mon.${config.name}: ${why}`,
  )
  const awaited = monmap.ranks.filter((name) => !willing.includes(name))
  return { awaited, abstaining: [], refused: [], message: `no quorum: ${causes.sort().join('; ')}` }
}

const findBlocked = (turn: Turn): Blocked | undefined => {
  const { state, steadyMs } = turn
  const { monmap, config, admission } = state
  const isHeard = (peer: { readonly heardMs: number } | undefined): boolean =>
    peer !== undefined && isRecent(peer.heardMs, steadyMs, config.options)
  const refusedMembers = [...admission.refused.values()].filter(isHeard).flatMap(({ addrs, isInQuorum }) => {
    const name = monOfAddrs(monmap, addrs)?.name
    return name === undefined ? [] : [{ name, isInQuorum }]
  })
  const refused = refusedMembers.map(({ name }) => name).sort()
  if (isOutvoted(turn) || refusedMembers.some(({ isInQuorum }) => isInQuorum === true)) {
    const message =
      `the quorum of ${printNames(refused)} has another history, and refuses mon.${config.name}. Its store is unchanged, and may have ` +
      'writes that the quorum lacks. To rejoin, stop it, move its data directory aside, and recreate it'
    return { awaited: [], abstaining: [], refused, message }
  }
  const present = monmap.ranks.filter((name) => name === config.name || isHeard(admission.peers.get(name)))
  const byPeers = findRefusals(turn, present)
  if (byPeers !== undefined) return byPeers
  const abstaining = present.filter((name) => abstentionOfMember(state, name) !== '')
  const canElect = present.length >= minQuorum(monmap.ranks.length) && hasEnoughIntact(state, present)
  if (canElect || abstaining.length + refused.length === 0) return undefined
  const awaited = monmap.ranks.filter((name) => !present.includes(name) && !refused.includes(name))
  const causes = [
    ...abstaining.map(
      (name) => `mon.${name} abstains because ${describeAbstention(abstentionOfMember(state, name))}`,
    ),
    ...refused.map((name) => `mon.${name} has another history`),
  ]
  const message = `no quorum: ${causes.join('; ')}. ${adviceOf(turn, present, awaited)}`
  return { awaited, abstaining, refused, message }
}

/** Records why there is no quorum, and logs a new reason. Called when probing or an election times out. */
export const reportIfBlocked = (turn: Turn<'quorum'>): void => {
  const blocked = findBlocked(turn)
  if (blocked?.message === turn.state.admission.blocked?.message) return
  updateAdmission(turn, { blocked })
  if (blocked === undefined) return
  turn.reach('abstention leaves no quorum')
  turn.log(0, blocked.message)
}
