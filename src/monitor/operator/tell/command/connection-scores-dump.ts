/**
 * `connection scores dump`: which monitors reach each other, as used by the connectivity election strategy.
 *
 * Source: ceph src/mon/ConnectionTracker.cc ConnectionTracker::dump, ConnectionReport::dump.
 */
import { type Json, jsonFloat, JsonSections } from '#base/json.ts'
import { byNumber, sortedEntries } from '#base/ordered.ts'
import type { ConnectionReport } from '#ceph/codec/type/connection-tracker.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { releaseOf } from '#monitor/core/context.ts'
import { prettyOutput } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const connectionScoresDump = tellCommand({
  signature: 'connection scores dump',
  help: 'show the scores used in connectivity-based elections',
  audit: 'info',
  run: ({ state }, command) => {
    const { rank, epoch, version, halfLife, reports } = state.tracker
    const release = releaseOf(state)
    return prettyOutput(command, {
      rank,
      epoch,
      version,
      half_life: jsonFloat(halfLife),
      persist_interval: state.config.options.int('mon_con_tracker_persist_interval'),
      reports: listJson(
        release,
        'report',
        sortedEntries(reports, byNumber).map(([, report]) => reportJson(release, report)),
      ),
    })
  },
})

/** Before release 18, a list is an object that repeats one key. */
const listJson = (release: number, key: string, items: readonly Json[]): Json =>
  release >= SINCE.scoreArrays ? items : new JsonSections(key, items)

const reportJson = (release: number, { rank, epoch, version, current, history }: ConnectionReport): Json => ({
  rank,
  epoch,
  version,
  peer_scores: listJson(
    release,
    'peer',
    sortedEntries(history, byNumber).map(([peer, score]) => ({
      peer_rank: peer,
      peer_score: jsonFloat(score),
      peer_alive: current.get(peer) === true,
    })),
  ),
})
