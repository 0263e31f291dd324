/** MON_LINK_FAULT: links between running monitors that are down, and links or processes that keep stalling or delaying commits. */
import { byBytes } from '#base/ordered.ts'
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'
import { describeLateMember } from './late-member.ts'
import type { PeerFaults } from './peer-findings.ts'
import { describeStall } from './stall.ts'

/** What the monitor `from` has measured on its link to `to`. */
export interface LinkStatus {
  readonly from: string
  readonly to: string
  readonly status: keyof typeof DESCRIPTIONS
}

const DESCRIPTIONS = {
  up: 'is good again',
  down: 'is down: packets are dropped in at least one direction, possibly only large ones (check the MTU)',
  refused: 'is down: connections are refused',
}

const endsOf = ({ from, to }: LinkStatus): string => [from, to].sort(byBytes).join(' and mon.')

export const describeLink = (link: LinkStatus): string =>
  `the link between mon.${endsOf(link)} ${DESCRIPTIONS[link.status]}`

/** One line for each link, although both ends report it. */
export const describeLinks = (links: readonly LinkStatus[]): readonly string[] =>
  [...new Map(links.map((link) => [endsOf(link), describeLink(link)])).values()].sort(byBytes)

export const linkHealth = ({
  downLinks,
  stalls,
  late,
}: PeerFaults): readonly (readonly [code: string, check: HealthCheck])[] => {
  const detail = [
    ...describeLinks(downLinks),
    ...stalls.filter(({ cause, isRepeated }) => cause !== 'disk' && isRepeated).map(describeStall),
    ...late.filter(({ cause }) => cause !== 'disk').map(describeLateMember),
  ]
  const [first] = detail
  if (first === undefined) return []
  const summary = detail.length === 1 ? first : `${first}; and ${detail.length - 1} more`
  return [['MON_LINK_FAULT', { severity: HEALTH.WARN, summary, detail, count: BigInt(detail.length) }]]
}
