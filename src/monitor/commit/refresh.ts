/**
 * After a commit, the services that read what it has changed read it from the store. The reactions to them are in order.ts.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::refresh_from_paxos; src/mon/Paxos.cc Paxos::do_refresh.
 */
import type { Written } from '../../paxos/event.ts'
import {
  SERVICE_ORDER,
  type Context,
  type ServiceEffect,
  type ServiceName,
  type ServiceStates,
} from '../../service/contract.ts'
import { SERVICES } from '../../service/registry.ts'
import { type Changes, NO_CHANGES, touches } from '../../store/changes.ts'
import { contextOf } from '../context.ts'
import { isFirstOfSame } from '../quorum/first-monmap.ts'
import { beginPings } from '../quorum/ping.ts'
import type { Turn } from '../turn.ts'

/** A new monmap ends the quorum: all monitors probe again under it, unless it changes nothing for them. */
export const refresh = (
  turn: Turn<'commit' | 'quorum'>,
  then: ({ readonly _tag: 'RefreshDone' } & Written) | undefined,
): void => {
  const { services: before, monmap, unread: changes } = turn.state
  turn.update({ unread: NO_CHANGES })
  const changed = new Set<ServiceName>()
  for (const name of SERVICE_ORDER) if (refreshService(turn, name, changes)) changed.add(name)
  turn.defer({ _tag: 'Refreshed', changes, changed, before })
  if (then !== undefined) turn.defer({ _tag: 'Paxos', event: { ...then, now: turn.now } })
  const { epoch } = turn.state.monmap
  if (epoch <= monmap.epoch) return
  if (isFirstOfSame(turn, monmap)) beginPings(turn)
  else turn.defer({ _tag: 'Bootstrap', reason: `monmap epoch ${epoch} was committed` })
}

/** Returns whether the service had anything new. */
const refreshService = (turn: Turn<'commit' | 'quorum'>, name: ServiceName, changes: Changes): boolean => {
  if (!SERVICES[name].reads.some((prefix) => touches(changes, prefix))) return false
  const { services } = turn.state
  const before = services[name]
  const after = updated(contextOf(turn), name, changes)
  if (after === before) return false
  turn.update({ services: { ...services, [name]: after } })
  turn.log(10, () => `updated ${name} to ${after.lastCommitted}`)
  // The services after it see the new monmap.
  if (name === 'monmap') adoptMonmap(turn)
  // Records that a service keeps only in this monitor's store. They need no sync: if a power failure loses them, they are
  // written again.
  const ops = SERVICES[name].localOps?.(contextOf(turn)) ?? []
  if (ops.length > 0) turn.write(ops, false)
  const effects = effectsOf(contextOf(turn), name, before)
  if (effects.length > 0) turn.deferFirst({ _tag: 'ServiceEffects', effects })
  return true
}

const updated = <N extends ServiceName>(context: Context, name: N, changes: Changes): ServiceStates[N] => {
  const service = SERVICES[name]
  return service.updateFromPaxos(context, context.committed[name], changes)
}

const effectsOf = <N extends ServiceName>(
  context: Context,
  name: N,
  before: ServiceStates[N],
): readonly ServiceEffect[] => SERVICES[name].afterRefresh?.(context, before) ?? []

const adoptMonmap = (turn: Turn<'quorum'>): void => {
  const { services, monmap } = turn.state
  if (services.monmap.map.epoch > monmap.epoch) turn.update({ monmap: services.monmap.map })
}
