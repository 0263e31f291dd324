/** Bugs with which a faulty minority delays the others, or a healthy monitor is left out. */
import { inFile, type Mutant, type MutantKind, world } from './mutant.ts'

const inLink = (file: string, name: string, from: string, to: string): Mutant =>
  inFile(`${file}.ts`)(name, from, to, 'liveness')

export const LINKS: MutantKind = {
  title: 'links',
  checks: [
    ['test/unit/detector/link.test.ts', 'test/unit/detector/commit.test.ts'],
    ['test/large/monitor/link/probation.test.ts'],
    ['test/large/monitor/link/partition.test.ts'],
    ['test/large/monitor/link/lasting.test.ts'],
    ['test/large/monitor/slow/follower.test.ts'],
    ['test/large/monitor/slow/cpu.test.ts'],
    world('lasting'),
    world('second'),
  ],
  mutants: [
    inLink('monitor/detection/peer/gate', 'NobodyIsBarred', 'settledPlanOf(state)?.barred ?? []', '[]'),
    inLink('detector/probation', 'ProbationNeverGrows', 'last.relapses + 1', 'last.relapses'),
    inLink('detector/allowance', 'CommonLagIsIgnored', 'majorityLagMs - LATE_MS', '0'),
    inLink('detector/link', 'DelaysAreIgnored', 'ms === 0', 'true'),
    inLink('detector/link', 'LossIsIgnored', '!hasDsack || isOutage', 'true'),
    inLink('detector/link', 'ProbesAreLosses', '!hasDsack || ', ''),
    inLink('detector/link', 'OutageAtStartIsIgnored', ' || sentMs - startedMs > at.silenceMs', ''),
    inLink('detector/commit', 'DistanceIsLate', '(transferMs > 0 ? ROUND_TRIPS : 2) * distanceMs', '0'),
    inLink('detector/commit', 'EvenDelayLeavesOneOut', 'punctual.length < majority', 'false'),
    inLink(
      'monitor/detection/heartbeat/pre-vote',
      'EvenLossLeavesOneOut',
      'hasSteadyLinks(state, plan)',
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
      'monitor/commit/sync/follower',
      'NobodyFollows',
      'providers[failed + 1] ?? providers[0]',
      'providers[-1]',
    ),
    inLink(
      'monitor/detection/heartbeat/pre-vote',
      'WithdrawalAbortsSync',
      "phase === 'synchronizing'",
      'false',
    ),
    inLink('detector/probation', 'DiskStaysOut', "cause === 'disk'", 'false'),
    inLink('monitor/detection/peer/copy', 'FollowerIsNotCounted', 'majority ?? members', 'members'),
    inLink(
      'monitor/detection/peer/slow-pace',
      'PaceIsNeverSlow',
      'peers.hasSlowPace === true',
      'peers.roundsLeft < 0',
    ),
  ],
}
