/** Traces in which ranks change, a store is lost and a monitor is removed. `make conformance` has those of real processes. */
import { deepEqual, equal, match } from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { electionAdapter, electionLines } from '#conformance/graph/election/adapter.ts'
import { paxosAdapter } from '#conformance/graph/paxos/adapter.ts'
import { trimsOf } from '#conformance/graph/paxos/trims.ts'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'
import { runOf } from '#conformance/trace/effect/tlc-check.ts'
import { judgeCopies, judgementText } from '#conformance/trace/judge.ts'
import { walk, type WalkReport } from '#conformance/trace/walk.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { FULL, NAMES, TracedQuorum } from '#test/standalone/conformance/traced-quorum.ts'
import { matchMessages } from '#toolkit/report/match-messages.ts'

type PerNode = readonly (readonly TraceLine[])[]

const rankOf = new Map(NAMES.map((name, at) => [name, at]))
const elections = (perNode: PerNode, indexOf = rankOf): WalkReport =>
  walk(
    electionAdapter(indexOf),
    perNode.map((lines) => electionLines(lines, indexOf)),
  )
const paxos = (perNode: PerNode): WalkReport => walk(paxosAdapter(rankOf, trimsOf(perNode)), perNode)
const reasons = ({ rejected }: WalkReport): string =>
  rejected()
    .map(({ reason }) => reason)
    .join('\n')

const withStore =
  (fields: Partial<TraceLine['store']>) =>
  (line: TraceLine): TraceLine =>
    line.store === undefined ? line : { ...line, store: { ...line.store, ...fields } }
const withSortedRanks = (line: TraceLine): TraceLine =>
  line.monmap === undefined
    ? line
    : { ...line, monmap: { ...line.monmap, ranks: line.monmap.ranks.toSorted() } }

describe('a trace with changes of membership', function () {
  this.timeout(0) // Bounded by steps.
  let perNode: PerNode = []
  const changed = (change: (line: TraceLine) => TraceLine): PerNode =>
    perNode.map((lines) => lines.map(change))

  before(() => {
    const traced = new TracedQuorum(1, FULL)
    traced.changeMembership()
    perNode = traced.lines()
  })

  it('conforms', () => deepEqual([elections(perNode).explanation, paxos(perNode).explanation], [[], []]))

  it('has a sender for each message in the report', () =>
    deepEqual(
      matchMessages(perNode).filter(({ sent }) => sent === undefined),
      [],
    ))

  for (const [what, check, change, reason] of [
    ['no monitor abstains', paxos, withStore({ abstention: '' }), /must abstain, but votes/],
    ['all abstain', paxos, withStore({ abstention: 'empty' }), /too few intact members/],
    ['no log has the monmap', paxos, withStore({ monmapEpoch: 0 }), /no member has the monmap/],
    ['the loss of the store is hidden', elections, withStore({ isEmpty: false }), /it reads epoch 0/],
    ['the change of ranks is hidden', elections, withSortedRanks, /args\.rank/],
  ] as const)
    it(`is rejected if ${what}`, () => match(reasons(check(changed(change))), reason))

  it('is not checked after a damaged store, or without the trace of a member', () => {
    for (const check of [elections, paxos])
      equal(check(changed(withStore({ abstention: 'damaged' }))).verdict, 'outOfModel')
    equal(elections(perNode.slice(0, 2), new Map([...rankOf].slice(0, 2))).verdict, 'outOfModel')
  })

  describe('is refused by the model checker', () => {
    before(async function () {
      const jar = await tla2toolsJar()
      if (E.isRight(jar)) return
      process.stderr.write(`${jar.left}\n`)
      this.skip()
    })

    it('if no log has the monmap, or the change of ranks is hidden', async () => {
      const copies = [perNode, changed(withStore({ monmapEpoch: 0 })), changed(withSortedRanks)]
      const [original, ...refused] = await judgeCopies(
        copies.map((lines) => runOf(rankOf.keys(), lines.flat())),
      )
      equal(original?.verdict, 'conforms', original && judgementText(original))
      const [withoutMonmap = '', sorted = ''] = refused.map(judgementText)
      match(withoutMonmap, /HasEnoughIntact/)
      match(sorted, / (StartElection|Receive\w+) /)
    })
  })
})
