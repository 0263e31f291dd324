/** A trim is a commit without a new version of its service. A leader whose state overlooks it proposes it again at every tick. */
import type { Context, ServiceName } from '../contract.ts'

/** Updates the state of a service that has no new version; the same object if it was not trimmed either. */
export const withFirstCommitted = <S extends { readonly firstCommitted: bigint }>(
  store: Context['store'],
  service: ServiceName,
  state: S,
): S => {
  const firstCommitted = store.u64(service, 'first_committed')
  return firstCommitted === state.firstCommitted ? state : { ...state, firstCommitted }
}
