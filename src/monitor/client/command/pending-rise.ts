/**
 * Commands that the cluster's release lacks, while the release is about to rise. cephadm sends them as soon as it has restarted the last
 * monitor, which may not have joined yet, and pauses its upgrade after a refusal.
 *
 * Differs (timing): A command of the release to which the cluster is rising waits until all monitors have joined, for about five minutes at
 * most. Ceph needs only a quorum of the new release.
 * Source: ceph src/pybind/mgr/cephadm/upgrade.py _rotate_mgr_mon_auth_keys.
 */
import { releaseName } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { MON_FEATURE } from '#ceph/map/mon-map/mon-feature.ts'
import { offeredMonFeatures, offeredRelease } from '#ceph/map/release.ts'
import { contextOf, releaseOf } from '#monitor/core/context.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { done, failed } from '#service/command/reply.ts'
import type { CommandReply, ParsedCommand } from '#service/contract.ts'
import { repeatsFirstPolicy } from '#service/monmap/command/set-cipher.ts'
import { isRisePending } from '#service/monmap/release.ts'
import { countKnownParts } from './later-release.ts'

/** For how long after an election commands wait for the monitors outside the quorum. They are refused at the next commit after that. */
export const RISE_WAIT_MS = 300_000

const needsCipherPolicy = ({ prefix, fields }: ParsedCommand): boolean =>
  prefix === 'mon set' || prefix === 'auth wipe-rotating-service-keys' || fields.has('key_type')

const gainsCipherPolicy = ({ monmap, config }: MonitorState): boolean =>
  monmap.ciphers === undefined &&
  monmap.epoch > 0 &&
  (offeredMonFeatures(monmap, config.options) & MON_FEATURE.cephxAes256k) !== 0n

/** Whether the command needs the release or the features that this monitor offers and the cluster lacks. */
const needsRise = (state: MonitorState, command: ParsedCommand): boolean => {
  const [release, offered] = [releaseOf(state), offeredRelease(state.monmap, state.config.options)]
  return (
    (offered > release && countKnownParts(command, offered) > countKnownParts(command, release)) ||
    (needsCipherPolicy(command) && gainsCipherPolicy(state))
  )
}

/** Returns `wait`, or the reply that the command gets instead; undefined if no rise of the release concerns it. */
export const judgePendingRise = (turn: Turn, command: ParsedCommand): 'wait' | CommandReply | undefined => {
  const { state, steadyMs } = turn
  if (!needsRise(state, command)) return undefined
  if (state.phase !== 'leader' && state.phase !== 'peon') return 'wait'
  const context = contextOf(turn)
  if (!isRisePending(context)) return undefined
  const { monmap, quorum, options } = context
  const absent = monmap.ranks.filter((_, rank) => !quorum.ranks.includes(rank)).map((name) => `mon.${name}`)
  if (absent.length === 0) return 'wait'
  const condition = `${absent.join(', ')} must first join the quorum as ${releaseName(offeredRelease(monmap, options))}`
  if (gainsCipherPolicy(state) && repeatsFirstPolicy(command))
    return done(`the cluster gets this value with its cipher policy; ${condition}`)
  return steadyMs - quorum.sinceMs < RISE_WAIT_MS
    ? 'wait'
    : failed(ERRNO.EINVAL, `the cluster does not support this command yet: ${condition}, or be removed`)
}
