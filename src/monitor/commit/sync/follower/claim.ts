/**
 * Up to which time a follower has every acknowledged write; `monclave recover` prints that. The provider cannot tell, because it may have
 * been deposed. But a write that was acknowledged before this monitor sent a heartbeat was accepted by one of any majority that has
 * echoed that heartbeat.
 *
 * Source: spec/MonFollow.tla.
 */
import { minQuorum } from '../../../../map/mon-map/rank.ts'
import type { MonitorState } from '../../../core/state.ts'
import { linkTo, peerRanks } from '../../../detection/peer/access.ts'
import { reportsOf } from '../../../detection/peer/support.ts'
import type { Claim } from '../state.ts'
import { acceptedVersionOf } from './copy.ts'

/** The target that the latest echoes of a majority give, which includes this monitor. Source: `SetTarget`. */
const targetOf = (state: MonitorState): Claim['target'] => {
  const { monmap, config } = state
  const [reports, count] = [reportsOf(state), minQuorum(monmap.ranks.length) - 1]
  const echoes = peerRanks(state)
    .flatMap((rank) => {
      const { version, echoMs = 0 } = linkTo(state, rank).heartbeat ?? {}
      return reports[rank]?.abstains === false && version !== undefined && echoMs >= config.startedMs
        ? [{ version, echoMs }]
        : []
    })
    .sort((a, b) => b.echoMs - a.echoMs)
    .slice(0, count)
  const ms = echoes[count - 1]?.echoMs
  const version = Math.max(acceptedVersionOf(state), ...echoes.map((echo) => echo.version))
  return ms === undefined ? undefined : { version, ms, monmapEpoch: monmap.epoch }
}

/** Sets a target, or confirms it once the store has its version. Source: `SetTarget` and `Confirm`. */
export const advanceClaim = (state: MonitorState, claim: Claim): Claim => {
  const { target } = claim
  if (target?.monmapEpoch !== state.monmap.epoch) return { ...claim, target: targetOf(state) }
  return state.paxos.stored.lastCommitted >= target.version ? { confirmedMs: target.ms } : claim
}
