/** Random steps of a group of NVMe-oF gateways and of its operator. */
import type { Subsystem } from '#ceph/codec/type/nvmeof-subsystem.ts'
import type { Random } from '#tools/harness/random.ts'
import { GROUP, subsystemOf } from '#tools/harness/service/gateways.ts'
import type { SimulatedGateway } from '#tools/harness/simulated/simulated-gateway.ts'

export type GatewayStep =
  | { readonly _tag: 'Command'; readonly fields: Readonly<Record<string, string>> }
  /** A `stale` beacon is sent before the received maps are applied, and a `gap` follows a lost beacon. */
  | { readonly _tag: 'Beacon'; readonly n: number; readonly flaw?: 'stale' | 'gap' | 'unavailable' }
  | { readonly _tag: 'Start'; readonly n: number }
  | { readonly _tag: 'Export'; readonly n: number; readonly subsystems: readonly Subsystem[] }
  | { readonly _tag: 'Wait'; readonly seconds: number }
  | { readonly _tag: 'NewLeader' }

const LOCATIONS = ['east', 'west']

export const gatewayCommand = (verb: string, args: Readonly<Record<string, string>> = {}): GatewayStep => ({
  _tag: 'Command',
  fields: { prefix: `nvme-gw ${verb}`, ...GROUP, ...args },
})

const drawCommand = (random: Random, n: number): GatewayStep => {
  const [id, location] = [`gw${n}`, random.pick(LOCATIONS)]
  return random.pick([
    ...['create', 'create', 'delete', 'enable', 'enable', 'disable'].map((verb) =>
      gatewayCommand(verb, { id }),
    ),
    gatewayCommand('set-location', { id, location }),
    ...['disaster-set', 'disaster-clear', 'disaster-clear'].map((verb) => gatewayCommand(verb, { location })),
    ...['show', 'listeners'].map((verb) =>
      gatewayCommand(verb, { format: random.pick(['plain', 'json', 'xml']) }),
    ),
    gatewayCommand('set', { var: 'beacon-diff', val: random.pick(['enable', 'disable', 'on']) }),
  ])
}

const drawSubsystems = (random: Random, { n, run }: SimulatedGateway): readonly Subsystem[] => {
  const some = subsystemOf(
    n,
    run,
    [1, 2, 3, 4].filter(() => random.chance(0.6)),
  )
  return random.pick([[], [some], [some], [{ ...some, nqn: 'nqn.b' }, some], [{ ...some, listeners: [] }]])
}

/** Endless rounds, each with a few beacons of each gateway, at most one fault, and a wait. The caller takes each step before the next. */
export function* drawSteps(
  random: Random,
  gateways: ReadonlyMap<number, SimulatedGateway>,
): Generator<GatewayStep> {
  const numbers = [1, 2, 3, 4].slice(0, 2 + random.below(3))
  const locationOf = (n: number): string => LOCATIONS[n % 2] ?? ''
  for (const n of numbers) {
    yield gatewayCommand('create', { id: `gw${n}` })
    yield gatewayCommand('set-location', { id: `gw${n}`, location: locationOf(n) })
    yield { _tag: 'Start', n }
  }
  /** Gateway → the round in which its silence, or its delay of maps, ends. */
  const [silent, stale] = [new Map<number, number>(), new Map<number, number>()]
  for (let round = 0; ; round++) {
    for (const n of [...random.shuffled(numbers), ...numbers.filter(() => random.chance(0.3))]) {
      if (silent.get(n) === round + 1 && random.chance(0.3))
        yield gatewayCommand('disaster-set', { location: locationOf(n) })
      if ((silent.get(n) ?? 0) > round) continue
      if (gateways.get(n)?.isEvicted === true && random.chance(0.8)) yield { _tag: 'Start', n }
      if (gateways.get(n)?.served.length === 0 && random.chance(0.1))
        yield gatewayCommand(random.pick(['create', 'enable', 'disaster-clear']), {
          id: `gw${n}`,
          location: locationOf(n),
        })
      yield { _tag: 'Beacon', n, ...((stale.get(n) ?? 0) > round && { flaw: 'stale' }) }
    }
    yield { _tag: 'Wait', seconds: 1 + random.below(3) }
    const gateway = random.pick([...gateways.values()])
    const { n } = gateway
    const lot = random.below(100)
    if (lot < 6) silent.set(n, round + 3 + random.below(10))
    else if (lot < 8) for (const near of [n, n - 2, n + 2]) silent.set(near, round + 8 + random.below(12))
    else if (lot < 10) stale.set(n, round + random.pick([3, 25]))
    else if (lot < 14) yield { _tag: 'Start', n }
    else if (lot < 18) yield { _tag: 'Beacon', n, flaw: random.pick(['gap', 'unavailable']) }
    else if (lot < 26) yield { _tag: 'Export', n, subsystems: drawSubsystems(random, gateway) }
    else if (lot < 28) yield { _tag: 'NewLeader' }
    else if (lot < 60) yield drawCommand(random, random.chance(0.1) ? 5 : n)
  }
}
