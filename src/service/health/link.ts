/** MON_LINK_FAULT: links between running monitors that are down or on probation, and monitors that keep restarting or delaying commits. */
import { byBytes } from '../../base/ordered.ts'
import { HEALTH, type HealthCheck } from '../../codec/type/health.ts'
import { describeLateMember, type LateMember } from './late-member.ts'

/** What the monitor `from` has measured on its link to `to`: `down`, `refused`, the cause of a probation, or '' for a good link. */
export interface LinkFault {
  readonly from: string
  readonly to: string
  readonly fault: string
}

const DESCRIPTIONS: ReadonlyMap<string, string> = new Map([
  ['', 'is good again'],
  [
    'down',
    'is down: packets are dropped in at least one direction, possibly only large ones (check the MTU)',
  ],
  ['refused', 'is down: connections are refused'],
  ['outages', 'is on probation: it is flapping, or one of the two processes keeps pausing'],
])

export const describeLinkFault = ({ from, to, fault }: LinkFault): string => {
  if (fault === 'restarts') return `mon.${to} is on probation: it keeps restarting`
  // Versions up to 0.4.0 have further probations, also for themselves.
  if (from === to) return `mon.${to} is on probation for ${fault}`
  const ends = [from, to].sort(byBytes).join(' and mon.')
  return `the link between mon.${ends} ${DESCRIPTIONS.get(fault) ?? `is on probation for ${fault}`}`
}

/** One line for each link or restarting monitor, although several monitors report it. */
export const describeLinkFaults = (faults: readonly LinkFault[]): readonly string[] => {
  const subjectOf = ({ from, to, fault }: LinkFault): string =>
    fault === 'restarts' ? to : [from, to].sort(byBytes).join()
  return [...new Map(faults.map((fault) => [subjectOf(fault), describeLinkFault(fault)])).values()].sort(
    byBytes,
  )
}

export const linkHealth = (
  faults: readonly LinkFault[],
  late: readonly LateMember[],
): readonly (readonly [code: string, check: HealthCheck])[] => {
  const detail = [
    ...describeLinkFaults(faults),
    ...late.filter(({ cause }) => cause !== 'disk').map(describeLateMember),
  ]
  const [first] = detail
  if (first === undefined) return []
  const summary = detail.length === 1 ? first : `${first}; and ${detail.length - 1} more`
  return [['MON_LINK_FAULT', { severity: HEALTH.WARN, summary, detail, count: BigInt(detail.length) }]]
}
