/** The canonical text of a state of spec/MonNvmeof.tla: a line for each gateway, which begins with its modes, and the number of faults. */
import { asBool, asInt, asItems, asRecord, asString } from '#conformance/tlc/tla-value.ts'
import { specTextOf } from '../spec-text.ts'

const FLAGS = ['hasClients', 'isWatched', 'isMapCurrent', 'isOutOfOrder', 'isSilent'] as const

export interface SpecGateway extends Partial<Record<(typeof FLAGS)[number], boolean>> {
  readonly availability: string
  readonly modes: readonly string[]
  readonly unreleased: readonly number[]
  readonly writes: readonly number[]
}

const lineOf = (g: SpecGateway): string =>
  [
    g.modes.join(),
    g.availability,
    `unreleased=${g.unreleased.toSorted().join()}`,
    `writes=${g.writes.toSorted().join()}`,
    ...FLAGS.filter((flag) => g[flag]),
  ].join(' ')

export const gatewaysText = (gateways: readonly SpecGateway[], faults: number): string =>
  [...gateways.map(lineOf), `faults ${faults}`].join('\n')

export const nvmeofSpecText = specTextOf({}, (state): string =>
  gatewaysText(
    asItems(state.get('gw'))
      .map(asRecord)
      .map((g) => ({
        availability: asString(g.get('availability')),
        modes: asItems(g.get('mode')).map(asString),
        unreleased: asItems(g.get('unreleased')).map(asInt),
        writes: asItems(g.get('writes')).map(asInt),
        ...Object.fromEntries(FLAGS.map((flag) => [flag, asBool(g.get(flag))])),
      })),
    asInt(state.get('faults')),
  ),
)
