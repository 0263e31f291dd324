/**
 * `time-sync-status`: the clock skew between the monitors of the quorum.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::handle_command.
 */
import { type Json, jsonFloat } from '#base/json.ts'
import { byNumber, sortedEntries } from '#base/ordered.ts'
import { prettyOutput } from '#service/command/reply.ts'
import { monitorCommand } from './monitor-command.ts'

export const timeSyncStatus = monitorCommand({
  signature: 'time-sync-status',
  help: 'show time sync status',
  module: 'mon',
  perms: 'r',
  run: ({ timecheck, monmap, election }, { clocks }, command) => {
    const { allowed } = clocks
    const skews = sortedEntries(timecheck.skews, byNumber).map(([rank, skew]): readonly [string, Json] => [
      monmap.ranks[rank] ?? '',
      {
        skew: jsonFloat(skew),
        latency: jsonFloat(timecheck.latencies.get(rank) ?? 0),
        health: Math.abs(skew) > allowed ? 'HEALTH_WARN' : 'HEALTH_OK',
      },
    ])
    return prettyOutput(command, {
      ...(skews.length === 0 ? {} : { time_skew_status: new Map(skews) }),
      timechecks: {
        epoch: election.epoch,
        round: timecheck.roundNumber,
        round_status: timecheck.round === undefined ? 'finished' : 'on-going',
      },
    })
  },
})
