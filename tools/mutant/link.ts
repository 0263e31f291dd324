/** Bugs with which an unresponsive minority stops the others, or a healthy monitor is left out. */
import { inFile, type Mutant, type MutantKind, world } from './mutant.ts'

const inLink = (file: string, name: string, from: string, to: string): Mutant =>
  inFile(`${file}.ts`)(name, from, to, 'liveness')

export const LINKS: MutantKind = {
  title: 'links',
  checks: [
    ['test/standalone/consensus/detector'],
    ['test/standalone/monitor/detection/slow/disk.test.cpu.ts'],
    ['test/standalone/monitor/detection/link/stall.test.cpu.ts'],
    ['test/standalone/monitor/detection/link/partition.test.ts'],
    ['test/standalone/monitor/detection/link/lasting.test.cpu.ts'],
    ['test/standalone/monitor/detection/link/left-out.test.cpu.ts'],
    ['test/standalone/monitor/detection/slow/cpu.test.cpu.ts'],
    world('lasting'),
    world('second'),
  ],
  mutants: [
    inLink('monitor/detection/peer/gate', 'NobodyIsBarred', 'settledPlanOf(state)?.barred ?? []', '[]'),
    inLink('consensus/detector/stall', 'TimeoutNeverGrows', 'STALL.factor * longestStallMs', '0'),
    inLink('consensus/detector/pace', 'CommonLagIsIgnored', 'majorityLagMs - COMMON_LAG.minMs', '0'),
    inLink('consensus/detector/disk', 'StallsAreIgnored', 'waitedMs >= timeoutMs(', '0 >= timeoutMs('),
    inLink(
      'consensus/detector/link',
      'SilenceIsCountedInRounds',
      'link.silentMs + addedMs',
      'link.silentMs + ROUND_MS',
    ),
    inLink('consensus/detector/link', 'RestartIsAStall', 'hasRestarted || (', 'false || ('),
    inLink(
      'consensus/detector/commit',
      'DistanceIsLate',
      '(transferMs > 0 ? ROUND_TRIPS : 2) * accept.distanceMs',
      '0',
    ),
    inLink(
      'monitor/quorum/election/vote-wait',
      'NewCandidateDoesNotWait',
      'exitedQuorumMs === 0',
      'exitedQuorumMs < 0',
    ),
    inLink(
      'monitor/detection/heartbeat/pre-vote',
      'LeaderIsNotRestored',
      'keepsMembers && preferred.length > 0',
      'false',
    ),
    inLink(
      'monitor/detection/heartbeat/report',
      'SitesAreIgnored',
      '!monmap.stretchModeEnabled',
      'monmap.epoch >= 0',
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
    inLink(
      'monitor/detection/peer/pace',
      'PaceIsNeverSlow',
      "peers.pace.cause === 'starvation'",
      'peers.roundsLeft < 0',
    ),
  ],
}
