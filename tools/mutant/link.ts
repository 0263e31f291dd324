/** Bugs with which a minority that stalls stops the others, or a healthy monitor is left out. */
import { inFile, type Mutant, type MutantKind, world } from './mutant.ts'

const inLink = (file: string, name: string, from: string, to: string): Mutant =>
  inFile(`${file}.ts`)(name, from, to, 'liveness')

export const LINKS: MutantKind = {
  title: 'links',
  checks: [
    ['test/standalone/detector'],
    ['test/standalone/monitor/detection/slow/disk.test.cpu.ts'],
    ['test/standalone/monitor/detection/link/probation.test.cpu.ts'],
    ['test/standalone/monitor/detection/link/partition.test.cpu.ts'],
    ['test/standalone/monitor/detection/link/lasting.test.cpu.ts'],
    ['test/standalone/monitor/detection/link/left-out.test.cpu.ts'],
    ['test/standalone/monitor/detection/slow/cpu.test.cpu.ts'],
    world('lasting'),
    world('second'),
  ],
  mutants: [
    inLink('monitor/detection/peer/gate', 'NobodyIsBarred', 'settledPlanOf(state)?.barred ?? []', '[]'),
    inLink('detector/probation', 'ProbationNeverGrows', 'last.relapses + 1', 'last.relapses'),
    inLink('detector/pace', 'CommonLagIsIgnored', 'majorityLagMs - COMMON_LAG.minMs', '0'),
    inLink('detector/disk', 'StallsAreIgnored', 'isStalling && totalMs', 'false && totalMs'),
    inLink(
      'detector/link',
      'SilenceIsCountedInRounds',
      'before.silentMs + addedMs',
      'before.silentMs + ROUND_MS',
    ),
    inLink('detector/link', 'OutageAtStartIsIgnored', ' || sentMs - startedMs > pace.silenceMs', ''),
    inLink(
      'detector/commit',
      'DistanceIsLate',
      '(transferMs > 0 ? ROUND_TRIPS : 2) * accept.distanceMs',
      '0',
    ),
    inLink(
      'monitor/detection/heartbeat/pre-vote',
      'EvenStallsLeaveOneOut',
      'hasSteadyDisks(state, plan)',
      'true',
    ),
    inLink(
      'monitor/detection/heartbeat/pre-vote',
      'LeaderIsNotRestored',
      'isWhole && preferred.length > 0',
      'false',
    ),
    inLink(
      'monitor/detection/heartbeat/report',
      'SitesAreIgnored',
      'monmap.stretchModeEnabled &&',
      'false &&',
    ),
    inLink(
      'service/osdmap/stretch/transition',
      'RecoveryNeedsTiebreaker',
      'reasons.length === 0',
      'deadSites(context).size === 0',
    ),
    inLink(
      'monitor/detection/heartbeat/pre-vote',
      'WithdrawalAbortsSync',
      "phase === 'synchronizing'",
      'false',
    ),
    inLink('detector/probation', 'DiskStaysOut', '?? laterMs', '?? laterMs * 20'),
    inLink(
      'monitor/detection/peer/pace',
      'PaceIsNeverSlow',
      "peers.pace.cause === 'starvation'",
      'peers.roundsLeft < 0',
    ),
  ],
}
