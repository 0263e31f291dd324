/** Bugs with which a faulty minority delays the others, or a healthy monitor is left out. */
import { inFile, type Mutant, type MutantKind, world } from './mutant.ts'

const inLink = (file: string, name: string, from: string, to: string): Mutant =>
  inFile(`monitor/link/${file}.ts`)(name, from, to, 'liveness')

export const LINKS: MutantKind = {
  title: 'links',
  checks: [
    ['test/large/monitor/link/probation.test.ts'],
    ['test/large/monitor/link/partition.test.ts'],
    ['test/large/monitor/link/lasting.test.ts'],
    world('lasting'),
  ],
  mutants: [
    inLink('gate', 'NobodyIsBarred', 'settledPlanOf(state)?.barred ?? []', '[]'),
    inLink('probation', 'ProbationNeverGrows', 'last.relapses + 1', 'last.relapses'),
    inLink('lag', 'CommonLagIsIgnored', 'state.links.roundsLeft === 0', 'true'),
    inLink('measure', 'DelaysAreIgnored', 'ms < DELAY_MS.min', 'true'),
    inLink('measure', 'LossIsIgnored', "status !== 'up' || silentRounds > SILENT_ROUNDS_MAX", 'true'),
    inLink('measure', 'OutageAtStartIsIgnored', '!hasRestarted || wasRunning', '!hasRestarted'),
    inLink('pre-vote', 'EvenLossLeavesOneOut', 'hasSteadyLinks(state, plan)', 'true'),
    inLink('pre-vote', 'LeaderIsNotRestored', 'isWhole && preferred.length > 0', 'false'),
  ],
}
