/** Bugs outside the core, at limits and in an operator's procedures. Each was in a release, and stopped or misled a cluster. */
import { inFile, type MutantKind, world } from './mutant.ts'

export const LIMITS: MutantKind = {
  title: 'limits',
  checks: [['test/standalone/monitor/commit/large-values.test.ts'], world('large'), world('restart')],
  mutants: [
    inFile('monitor/commit/sync/choice.ts')(
      'SharesByCount',
      ' || lacksTooManyBytes(turn, m)',
      '',
      'liveness',
    ),
    inFile('monitor/client/request/update.ts')(
      'BatchesByCount',
      'turn.state.batchBytes + bytesOf(request)',
      '0',
      'liveness',
    ),
    inFile('monitor/commit/proposal.ts')(
      'ValueOfAnySize',
      'value.length > limitsOf(state).valueBytesMax',
      'false',
      'liveness',
    ),
  ],
}

export const DISASTERS: MutantKind = {
  title: 'disasters',
  checks: [
    ['test/standalone/toolkit/backup/stretch.test.ts'],
    ['test/standalone/monitor/quorum/left-quorum.test.ts'],
    world('disaster'),
  ],
  mutants: [
    inFile('service/monmap/stretch.ts')(
      'NoJoinWithoutTiebreaker',
      'monmap.mons.has(map.tiebreakerMon) && ',
      '',
      'liveness',
    ),
    inFile('ceph/map/mon-map/edit.ts')(
      'TiebreakerLeads',
      'map.stretchModeEnabled && mon.name === map.tiebreakerMon',
      'false',
      'liveness',
    ),
    inFile('monitor/quorum/lost-majority.ts')('WithdrawalEndsQuorum', ' || isWithdrawn(turn.state)', ''),
  ],
}
