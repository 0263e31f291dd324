/** Whether a monitor may go on without a majority, and what to tell the operator. Source: spec/MonRecover.tla Recover. */
import { minQuorum } from '../../map/mon-map/rank.ts'
import { printRows, timeOf } from '../restore/plan.ts'
import { printSurvey, type Survey } from '../running-osds.ts'

/** What became of another monitor. `dead`: its machine refuses the connection. */
export type Fate = { readonly name: string } & (
  | { readonly is: 'dead' | 'silent' | 'listening' | 'in a quorum' }
  | { readonly is: 'alive'; readonly version: bigint }
)

export interface Facts {
  readonly name: string
  /** Of Paxos, including a value that is only accepted. */
  readonly version: bigint
  readonly osdmapEpoch: number
  readonly leftMs: number | undefined
  readonly others: readonly Fate[]
  readonly osds: Survey
}

export interface Consent {
  readonly lost: readonly string[]
  readonly acceptLoss: boolean
}

const namesOf = (fates: readonly Fate[]): string => fates.map(({ name }) => `mon.${name}`).join(', ')

const mayLackWrites = ({ name, leftMs, osds, osdmapEpoch }: Facts): string | undefined => {
  if (osds.epoch > osdmapEpoch)
    return `OSDs have osdmap ${osds.epoch} and mon.${name} has ${osdmapEpoch}: the others went on without it`
  return leftMs === undefined
    ? `mon.${name} did not see its last quorum end: the others may have gone on without it`
    : undefined
}

/** Undefined when it may go on. */
export const whyNot = (facts: Facts, { lost, acceptLoss }: Consent): string | undefined => {
  const { name, others, version } = facts
  const those = (is: Fate['is']): readonly Fate[] => others.filter((one) => one.is === is)
  const unknown = lost.find((given) => !others.some((one) => one.name === given))
  if (unknown !== undefined) return `--lost ${unknown}: the other monitors are ${namesOf(others)}`
  if (those('in a quorum').length > 0)
    return `${namesOf(those('in a quorum'))}: in a quorum. Start mon.${name}, and it joins.`
  if (those('listening').length > 0)
    return `${namesOf(those('listening'))}: accepts connections, but does not answer. It hangs, is cut off, or has another key: repair or stop it.`
  const alive = those('alive')
  if (alive.length + 1 >= minQuorum(others.length + 1))
    return `a majority is left: start mon.${name}, and there is a quorum`
  const named = alive.filter((one) => lost.includes(one.name))
  if (named.length > 0)
    return `${namesOf(named)}: named as lost, but answers. Stop it, or leave it out of --lost.`
  const newer = alive.find((one) => one.is === 'alive' && one.version > version)
  if (newer !== undefined)
    return `mon.${newer.name} has newer data: start mon.${name} again, and recover with mon.${newer.name}`
  const doubtful = those('silent').filter((one) => !lost.includes(one.name))
  if (doubtful.length > 0)
    return (
      `${namesOf(doubtful)}: no answer, so perhaps only unreachable from here, and two quorums would destroy the cluster. ` +
      `Make sure of the loss, then add --lost ${doubtful.map((one) => one.name).join(' ')}`
    )
  const lack = mayLackWrites(facts)
  return lack === undefined || acceptLoss
    ? undefined
    : `${lack}. Keys, settings and file systems of that time would be lost; the osdmap is taken from the OSDs. ` +
        "If there is a vault, 'monclave restore' has them. To go on without them, add --accept-loss"
}

const fateText = (fate: Fate): string =>
  fate.is === 'alive'
    ? `alive, at version ${fate.version}; it stays`
    : fate.is === 'dead'
      ? 'dead: its machine refuses the connection'
      : fate.is

export const printFacts = (facts: Facts): string =>
  printRows([
    [`mon.${facts.name}`, `at version ${facts.version}, with osdmap ${facts.osdmapEpoch}`],
    ...facts.others.map((fate) => [`mon.${fate.name}`, fateText(fate)]),
    ['OSDs', printSurvey(facts.osds)],
    [
      'writes',
      mayLackWrites(facts) ??
        `mon.${facts.name} has all that its quorum acknowledged, which ended at ${timeOf(facts.leftMs ?? 0)}; check that the others failed then`,
    ],
  ])
