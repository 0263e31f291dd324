/** Corrupts the trace of a cluster's life against each rule of membership. Both checkers must reject each copy, at a changed line. */
import type { Outcome } from '#conformance/trace/check.ts'
import { runOf } from '#conformance/trace/effect/tlc-check.ts'
import { judgeCopies, judgementText } from '#conformance/trace/judge.ts'
import { walk } from '#conformance/trace/walk.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { paxosAdapter } from '../paxos/adapter.ts'
import { trimsOf } from '../paxos/trims.ts'
import { isTermStart, isVote, termOf } from './rules.ts'

type Lines = readonly TraceLine[]

interface Corruption {
  readonly what: string
  readonly select: (lines: Lines) => Lines
  readonly change: (line: TraceLine) => TraceLine
}

/** The lines of a monitor from the loss of its store on. */
const afterLoss = (lines: Lines): Lines => {
  const at = lines.findIndex(
    (line) => line.store?.isEmpty === true && lines.find(({ node }) => node === line.node) !== line,
  )
  return lines.slice(at).filter(({ node }) => node === lines[at]?.node)
}

/** The lines that begin the first term which has `size` members, all of which begin it. */
const firstTerm = (lines: Lines, size: number): Lines => {
  const starts = lines.filter(isTermStart)
  const terms = starts.map((line) => starts.filter((other) => termOf(other) === termOf(line)))
  return terms.find((members) => members.length === size) ?? []
}

const withAbstention =
  (abstention: string) =>
  (line: TraceLine): TraceLine => ({ ...line, store: { ...line.store, abstention } })

const CORRUPTIONS: readonly Corruption[] = [
  {
    what: 'a vote by a monitor that must abstain',
    select: (lines) => afterLoss(lines).filter(isVote).slice(0, 1),
    change: withAbstention(''),
  },
  {
    what: 'a quorum of three in which two abstain',
    select: (lines) => firstTerm(lines, 3).slice(1),
    change: withAbstention('recreated'),
  },
  {
    what: 'a monmap epoch that goes back',
    select: (lines) => firstTerm(lines, 3),
    change: (line) => ({ ...line, ...(line.monmap && { monmap: { ...line.monmap, epoch: 0 } }) }),
  },
  {
    what: 'two monmaps with one epoch',
    select: (lines) => firstTerm(lines, 4),
    change: (line) => ({
      ...line,
      ...(line.monmap && { monmap: { ...line.monmap, epoch: line.monmap.epoch - 1 } }),
    }),
  },
]

/** Pre: the trace conforms. */
export const checkLifeCorruptions = async (
  perNode: readonly Lines[],
  names: readonly string[],
  usesTlc: boolean,
): Promise<Outcome> => {
  const rankOf = new Map(names.map((name, at) => [name, at]))
  const adapter = paxosAdapter(rankOf, trimsOf(perNode))
  const { taken } = walk(adapter, perNode)
  const texts = ['membership, corrupted copies']
  let isGood = true
  const report = (checker: string, rejection: string | undefined): void => {
    texts.push(`    ${checker}: ${rejection ?? 'NOT REJECTED at a changed line'}`)
    isGood &&= rejection !== undefined
  }
  const copies = CORRUPTIONS.map(({ what, select, change }) => {
    const changes = new Map(select(taken).map((line) => [line, change(line)]))
    const copyOf = (lines: Lines): Lines => lines.map((line) => changes.get(line) ?? line)
    return { what, changed: [...changes.values()], copyOf }
  })
  const runs = [taken, ...copies.map(({ copyOf }) => copyOf(taken))].map((lines) => runOf(names, lines))
  const [, ...judgements] = usesTlc ? await judgeCopies(runs) : []
  for (const [at, { what, changed, copyOf }] of copies.entries()) {
    texts.push(`  ${what}`)
    const rejected = walk(adapter, perNode.map(copyOf))
      .rejected()
      .find(({ line }) => changed.includes(line))
    report(
      'the handlers',
      rejected && `rejected at ${rejected.line.node}#${rejected.line.n}: ${rejected.reason}`,
    )
    if (!usesTlc) continue
    const judgement = judgements[at]
    const isRefused = judgement !== undefined && changed.some((line) => line === judgement.line)
    report('the model checker', isRefused ? `rejected at ${judgementText(judgement)}` : undefined)
  }
  return { isGood, text: texts.join('\n') }
}
