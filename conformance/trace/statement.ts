/** The facts that several lines of a trace state, such as a message in the steps of its sender and its receiver. */
import type { TraceLine } from '#consensus/trace/line.ts'
import { isTermStart } from '../graph/membership/rules.ts'
import { beginsCommit, committedIn, writtenNumbers } from '../graph/paxos/lines.ts'
import type { EffectLine } from './effect/read.ts'
import { type Entry, isEffect, isStep } from './entry.ts'
import { type Fields, fieldsOf, items } from './tla.ts'

export interface Statement {
  readonly entry: Entry
  /** What it is about, for the reader. Only statements with the same subject are compared. A part after ` #` is not shown. */
  readonly subject: string
  readonly fields: Fields
}

/** Each result needs an equal cause. */
export interface Relation {
  readonly causes: readonly Statement[]
  readonly results: readonly Statement[]
  /** Whether a cause has at most one result. */
  readonly isUsedUp: boolean
}

const about = (entry: Entry, subject: string, fields: Fields): Statement => ({ entry, subject, fields })

const oneEach = (causes: readonly Statement[], results: readonly Statement[]): Relation => ({
  causes,
  results,
  isUsedUp: true,
})

/** All statements about a subject must equal the first. */
const alike = (results: readonly Statement[]): Relation => ({
  causes: [...Map.groupBy(results, ({ subject }) => subject).values()].flatMap(([first]) => first ?? []),
  results,
  isUsedUp: false,
})

/** HandleLeaseAck receives LEASE_ACK. */
const kindOf = (name: unknown): string =>
  String(name)
    .replace(/^Handle|^Receive/, '')
    .replace(/(?<=[a-z])(?=[A-Z])/, '_')
    .toUpperCase()

/** Reduces a message to what the effect Send records. */
const asSent = ({ entry, subject, fields: { epoch, pn = 0, lastCommitted = 0 } }: Statement): Statement =>
  about(entry, `${subject} of mon.${entry.node}`, {
    epoch,
    pn: Number(pn),
    lastCommitted: Number(lastCommitted),
  })

const messages = (steps: readonly TraceLine[], effects: readonly EffectLine[]): readonly Relation[] => {
  const asked = steps.flatMap((step) =>
    step.out.flatMap(({ kind, ...fields }) =>
      'to' in fields ? about(step, kindOf(kind), { from: step.after['rank'], ...fields }) : [],
    ),
  )
  const received = steps
    .filter(({ args, action }) => 'from' in args && action !== 'LoseMessage')
    .map((step) => about(step, kindOf(step.action), { ...step.args, to: step.before['rank'] }))
  const sent = effects
    .filter(({ action }) => action === 'Send')
    .map((send) => asSent(about(send, kindOf(send['op']), send)))
  return [oneEach(asked, received), oneEach(asked.map(asSent), sent)]
}

const writesOf = ({ out }: TraceLine): readonly Fields[] => out.filter(({ kind }) => kind === 'write')
const valuesIn = (keys: unknown): readonly Fields[] =>
  Object.entries(fieldsOf(keys)).flatMap(([key, value]) =>
    /^\d+$/.test(key) ? { version: Number(key), value } : [],
  )

/** Only the write of a proposal must have all the values that its step has asked for. */
const aboutWrite = (
  entry: Entry,
  asked: unknown,
  numbers: Fields,
  values: readonly Fields[],
  empties: unknown,
): Statement =>
  about(entry, `a write of mon.${entry.node} #${String(asked)}`, {
    ...numbers,
    empties,
    values: 'pendingPn' in numbers ? values.map(({ version }) => ({ version })) : [],
  })

const writes = (steps: readonly TraceLine[], effects: readonly EffectLine[]): readonly Relation[] => {
  const asked = steps.flatMap((step) =>
    writesOf(step).map(({ epoch, keys }) =>
      aboutWrite(
        step,
        step.n + 1,
        keys === undefined ? { epoch } : writtenNumbers(fieldsOf(keys)),
        valuesIn(keys),
        false,
      ),
    ),
  )
  const done = effects
    .filter(({ action }) => action === 'Write')
    .map((write) =>
      aboutWrite(
        write,
        write['asked'],
        write.numbers ?? {},
        items(write['values']).map(fieldsOf),
        write['empties'],
      ),
    )
  const stored = effects.flatMap((entry) =>
    items(entry['values']).map((item): Fields & { entry: Entry } => ({ ...fieldsOf(item), entry })),
  )
  return [
    oneEach(asked, done),
    {
      causes: steps.flatMap((step) =>
        writesOf(step).flatMap(({ keys }) => valuesIn(keys).map((fields) => about(step, 'a value', fields))),
      ),
      results: stored.map(({ entry, version, value }) => about(entry, 'a value', { version, value })),
      isUsedUp: false,
    },
    alike(
      stored.map(({ entry, version, value, ...contents }) =>
        about(entry, `the value ${String(value)} of version ${String(version)}`, contents),
      ),
    ),
  ]
}

/** The monitors of a term have the ranks of the monmap with which it began. */
const commits = (steps: readonly TraceLine[], effects: readonly EffectLine[]): readonly Relation[] => {
  const ranks = new Map<string, readonly string[]>()
  const begun = steps.flatMap((step) => {
    if (isTermStart(step)) ranks.set(step.node, step.monmap?.ranks ?? [])
    if (!beginsCommit(step)) return []
    const quorum = items(step.after['quorum']).map((rank) => ranks.get(step.node)?.[Number(rank)])
    return about(step, `a commit of mon.${step.node}`, { version: committedIn(step.after), quorum })
  })
  const done = effects
    .filter(({ action }) => action === 'Commit')
    .map((entry) =>
      about(entry, `a commit of mon.${entry.node}`, { version: entry.version, quorum: entry.quorum }),
    )
  const aboutFirst = (step: TraceLine, last: unknown, first: unknown): Statement =>
    about(step, `the store at version ${String(last)}`, { firstCommitted: Number(first) })
  const firsts = steps.flatMap((step) => [
    ...writesOf(step)
      .map(({ keys }) => fieldsOf(keys))
      .filter((keys) => 'first_committed' in keys && 'last_committed' in keys)
      .map((keys) => aboutFirst(step, keys['last_committed'], keys['first_committed'])),
    ...(step.action === 'CommitWritten'
      ? [aboutFirst(step, step.after['lastCommitted'], step.after['firstCommitted'])]
      : []),
  ])
  return [oneEach(begun, done), alike(firsts)]
}

/** By how much the version of a step's event is ahead of the last committed one. */
const VERSION_AHEAD: Readonly<Record<string, number>> = { BeginWritten: 1, CommitWritten: 1, RefreshDone: 0 }

const completions = (steps: readonly TraceLine[]): Relation =>
  alike(
    steps.flatMap((step, at) => {
      const { action, args, before } = step
      const [ahead, subject] = [VERSION_AHEAD[action], `the proposal #${at}`]
      return ahead === undefined
        ? []
        : [
            about(step, subject, {
              epoch: before['epoch'],
              version: Number(before['lastCommitted']) + ahead,
            }),
            about(step, subject, { epoch: args['epoch'], version: Number(args['version']) }),
          ]
    }),
  )

/** A monitor that has never joined a quorum has its own monmap with the epoch 0, which is fixed only within a term. */
const aboutRanks = (step: TraceLine): readonly Statement[] => {
  const { node, monmap, after } = step
  if (monmap === undefined || (monmap.epoch === 0 && after['leader'] === null)) return []
  const term = monmap.epoch === 0 ? `${node} ${String(after['epoch'])}` : ''
  return [about(step, `monmap ${monmap.epoch} #${term}`, { ranks: monmap.ranks })]
}

const terms = (steps: readonly TraceLine[]): readonly Relation[] => {
  const aboutTerm = (step: TraceLine, { epoch, leader, quorum }: Fields): Statement =>
    about(step, `an election of mon.${step.node}`, { epoch, leader, quorum })
  const starts = steps.filter(isTermStart)
  const elected = steps.filter(({ machine, after }) => machine === 'election' && after['leader'] !== null)
  return [
    {
      causes: elected.map((step) => aboutTerm(step, step.after)),
      results: starts.map((step) => aboutTerm(step, step.args)),
      isUsedUp: false,
    },
    alike(
      starts.flatMap((step, at) =>
        [step.monmap?.ranks.length ?? step.args['monCount'], step.args['monCount']].map((monCount) =>
          about(step, `a monmap #${at}`, { monCount }),
        ),
      ),
    ),
    alike(steps.flatMap(aboutRanks)),
    alike(
      starts.flatMap((step) =>
        step.monmap?.epoch
          ? about(step, `the monmap of election ${String(step.args['epoch'])}`, { epoch: step.monmap.epoch })
          : [],
      ),
    ),
  ]
}

/** The store of a new process, as it has read it, and as its first steps have it. */
const starts = (entries: readonly Entry[]): Relation =>
  alike(
    entries.flatMap((start, at) => {
      if (!isEffect(start) || start.action !== 'Start') return []
      const later = entries
        .slice(at)
        .filter(isStep)
        .filter(({ node }) => node === start.node)
      const [restart, paxos] = [later[0], later.find(({ machine, n }, i) => machine === 'paxos' && n === i)]
      const { epoch, lastCommitted, acceptedPn, pendingPn } = start.numbers ?? {}
      const { pn = pendingPn } = fieldsOf(paxos?.before['accepted'])
      const [ofElection, ofPaxos] = [
        `the election epoch at the start #${at}`,
        `the store at the start #${at}`,
      ]
      return [
        about(start, ofElection, { persistedEpoch: epoch }),
        about(start, ofPaxos, { lastCommitted, acceptedPn, pendingPn }),
        ...(restart?.action === 'Restart'
          ? [about(restart, ofElection, { persistedEpoch: restart.args['persistedEpoch'] })]
          : []),
        ...(paxos === undefined
          ? []
          : [
              about(paxos, ofPaxos, {
                lastCommitted: Number(paxos.before['lastCommitted']),
                acceptedPn: Number(paxos.before['acceptedPn']),
                pendingPn: Number(pn),
              }),
            ]),
      ]
    }),
  )

const requests = (effects: readonly EffectLine[]): Relation => {
  const all = (action: string): readonly Statement[] =>
    effects
      .filter((entry) => entry.action === action)
      .map((entry) =>
        about(entry, `a request to mon.${entry.node}`, {
          id: entry['id'],
          isWrite: entry.isWrite,
          service: entry['service'],
        }),
      )
  return oneEach(all('Request'), all('Reply'))
}

/** `entries` has those of each monitor together, in their order. */
export const relationsIn = (entries: readonly Entry[]): readonly Relation[] => {
  const steps = entries.filter(isStep)
  const effects = entries.filter(isEffect)
  return [
    ...messages(steps, effects),
    ...writes(steps, effects),
    ...terms(steps),
    ...commits(steps, effects),
    completions(steps),
    starts(entries),
    requests(effects),
  ]
}
