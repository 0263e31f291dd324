/** Elections by connectivity between whole monitors follow the specification. */
import { equal, ok } from 'node:assert/strict'
import { electionAdapter, electionLines } from '#conformance/graph/election/adapter.ts'
import { walk } from '#conformance/trace/walk.ts'
import { NAMES, TracedQuorum } from './traced-quorum.ts'

describe('traces of elections by connectivity', () => {
  it('follow the specification while two monitors cannot reach each other, and one may not lead', () => {
    for (let seed = 1; seed <= 3; seed++) {
      const traced = new TracedQuorum(seed, {})
      const { quorum } = traced
      const leads = (leader: number): boolean => quorum.isQuorum(0, 1, 2) && quorum.leader()?.index === leader
      quorum.ask(2, { prefix: 'mon set election_strategy', strategy: 'connectivity' })
      quorum.wait(10_000)
      quorum.cutPair(0, 1)
      quorum.until(() => leads(2))
      quorum.heal()
      quorum.ask(1, { prefix: 'mon add disallowed_leader', name: 'c' })
      quorum.until(() => leads(0) || leads(1))
      const rankOf = new Map(NAMES.map((name, at) => [name, at]))
      const lines = traced.lines().map((own) => electionLines(own, rankOf))
      ok(lines.flat().some(({ args }) => 'senderScores' in args))
      const report = walk(electionAdapter(rankOf), lines)
      equal(report.verdict, 'conforms', `seed ${seed}\n${report.explanation.join('\n')}`)
    }
  })
})
