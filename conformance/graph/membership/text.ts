/** One canonical text for a state of spec/MonMembership.tla, from TLC and from the code. */
import { sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { asInt, asItems, asRecord, byRank, type TlaState, type TlaValue } from '#conformance/tlc/tla-value.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { abstentionOf } from '#monitor/quorum/admission/marker.ts'
import { decodeValueNumber, logOf } from '../paxos/value.ts'
import { type SpecText, specTextOf } from '../spec-text.ts'
import { membersOf, memoized } from './monitor.ts'
import { valueNumber, valueText } from './value.ts'

const NOBODY = -1

interface Monitor {
  readonly log: string
  readonly accepted: readonly [pn: number, value: number]
  readonly promise: number
  readonly needs: number
  readonly map: readonly [epoch: number, members: readonly number[]]
  readonly term: number
  readonly acks: readonly number[]
  readonly provider: number
}

const fieldsText = ({ log, accepted, promise, needs, map, term, acks, provider }: Monitor): string =>
  `log ${log} accepted ${valueText(accepted[1])}@${accepted[0]} promise ${promise} needs ${needs} ` +
  `map ${map[0]}{${map[1].join()}} term ${term} acks {${acks.toSorted().join()}} provider ${provider}`

export const withLeaderFirst = (leader: number, members: readonly number[]): readonly number[] => [
  leader,
  ...members.filter((m) => m !== leader).toSorted(),
]

export const clusterText = (
  monitors: readonly string[],
  quorums: readonly (readonly number[])[],
  chosen: readonly string[],
  faults: number,
): string =>
  [
    ...monitors,
    `quorums ${JSON.stringify(quorums)} chosen ${chosen.toSorted().join()} faults ${faults}`,
  ].join('\n')

const valuesText = (values: readonly number[]): string => `<${values.map(valueText).join()}>`

export const logText = ({ paxos, store }: MonitorState): string =>
  valuesText(logOf(paxos.stored, store).values)

export const providerOf = ({ sync: { requester }, monConnections }: MonitorState): number =>
  (requester && [...monConnections].find(([, { addrs }]) => sameAddrvec(addrs, requester.provider))?.[0]) ??
  NOBODY

export const monitorText = memoized((state): string => {
  const { paxos, monmap, quorum } = state
  const { accepted, acceptedPn } = paxos.stored
  const [abstention, members] = [abstentionOf(state), membersOf(monmap)]
  return fieldsText({
    log: logText(state),
    accepted: accepted === undefined ? [0, 0] : [Number(accepted.pn), decodeValueNumber(accepted.value)],
    promise: Number(acceptedPn),
    needs: abstention === undefined ? 0 : Number(abstention.untilVersion ?? Infinity),
    map: [monmap.epoch + 1, members],
    term: quorum.epoch,
    acks: (paxos.proposing?.acceptedBy ?? []).map((rank) => members[rank] ?? NOBODY),
    provider: providerOf(state),
  })
})

/** A monitor with what the specification omits: its mode, its quorum, its syncs and their markers. */
export const detailedText = (state: MonitorState): string => {
  const { config, paxos, quorum, sync, store } = state
  const markers = ['abstention', 'in_sync', 'latest_monmap', 'temp_newer_monmap'].map((key) =>
    store.get('mon_sync', key)?.toString('hex'),
  )
  return JSON.stringify(
    [config.name, monitorText(state), paxos.mode, quorum.ranks, sync, [...sync.providers], markers],
    (_, value: unknown) => (typeof value === 'bigint' ? String(value) : value),
  )
}

const numbers = (set: TlaValue | undefined): readonly number[] => asItems(set).map(asInt)

const specValue = (value: TlaValue | undefined): number =>
  valueNumber(asInt(asRecord(value).get('term')), numbers(asRecord(value).get('members')))

const specLog = (log: TlaValue | undefined): string => valuesText(asItems(log).map(specValue))

const stateText = (state: TlaState, maxVersion: number): string => {
  const monitors = byRank(state.get('mon'))
    .map(asRecord)
    .map((mon) => {
      const [accepted, map, needs] = [
        asRecord(mon.get('accepted')),
        asRecord(mon.get('map')),
        asInt(mon.get('needs')),
      ]
      return fieldsText({
        log: specLog(mon.get('log')),
        accepted: [asInt(accepted.get('pn')), specValue(accepted.get('value'))],
        promise: asInt(mon.get('promise')),
        needs: needs > maxVersion ? Infinity : needs,
        map: [asInt(map.get('epoch')), numbers(map.get('members'))],
        term: asInt(mon.get('term')),
        acks: numbers(mon.get('acks')),
        provider: asInt(mon.get('provider')),
      })
    })
  const [quorums, chosen] = [
    asItems(state.get('quorums'))
      .map(asRecord)
      .map((quorum) => withLeaderFirst(asInt(quorum.get('leader')), numbers(quorum.get('members')))),
    asItems(state.get('chosen')).map(specLog),
  ]
  return clusterText(monitors, quorums, chosen, asInt(state.get('faults')))
}

const EPOCH = 'Without injected monmaps, the epoch of a value follows from its version.'
const HIDDEN = {
  injected: 'The models that are compared inject no monmap.',
  'mon.accepted.value.epoch': EPOCH,
  'mon.log.epoch': EPOCH,
  'chosen.epoch': EPOCH,
}

export const specText = (maxVersion: number): SpecText =>
  specTextOf(HIDDEN, (state) => stateText(state, maxVersion))
