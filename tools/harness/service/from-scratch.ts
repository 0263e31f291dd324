/**
 * Checks that after any commits, services have the state that they would read from the store from scratch, and no outdated pending value.
 */
import assert from 'node:assert/strict'
import {
  type Context,
  SERVICE_ORDER,
  type ServiceName,
  type ServiceStates,
  type ServicePendings,
} from '#service/contract.ts'
import { SERVICES } from '#service/registry.ts'

/** State that a monitor remembers from earlier and that is not in the store. */
const REMEMBERED: { readonly [N in ServiceName]?: Partial<ServiceStates[N]> } = {
  auth: { rotatedMs: new Map() },
  mgr: { inactiveSinceMs: 0 },
  logm: { fresh: [] },
  config: { previousMap: SERVICES.config.initial.previousMap, previousVersion: 0n, isReread: false },
}

export const assertAsInStore = (context: Context, name: ServiceName): void => {
  const read = fromScratch(context, name)
  assert.deepEqual({ ...read, ...REMEMBERED[name] }, { ...context.services[name], ...REMEMBERED[name] }, name)
}

const fromScratch = <N extends ServiceName>(context: Context, name: N): ServiceStates[N] => {
  const { initial, updateFromPaxos } = SERVICES[name]
  return updateFromPaxos(
    { ...context, services: { ...context.services, [name]: initial } },
    initial,
    'everything',
  )
}

/** For a leader that has prepared nothing. The monmap's pending value has the time at which it was made. */
export const assertPendingIsCurrent = (context: Context, pendings: ServicePendings): void => {
  for (const name of SERVICE_ORDER)
    if (name !== 'monmap')
      assert.deepEqual(pendings[name], renewed(context, name, pendings), `pending ${name}`)
}

const renewed = <N extends ServiceName>(
  context: Context,
  name: N,
  pendings: ServicePendings,
): ServicePendings[N] => SERVICES[name].createPending(context, pendings[name])
