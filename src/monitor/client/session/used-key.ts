/** Records a pending key that an entity has used to log in here; the key is reported to the leader at the next tick. */
import type { AuthIdentity } from '#ceph/auth/contract.ts'
import { filterPendingKeys, indexUsedKeys } from '#ceph/auth/used-key.ts'
import type { Turn } from '#monitor/core/turn.ts'

export const recordUsedKey = (turn: Turn<'session'>, { entityName: name, proved }: AuthIdentity): void => {
  const { services, usedPendingKeys } = turn.state
  if (proved === undefined) return
  const [used] = filterPendingKeys(services.auth.keys.secrets, indexUsedKeys([{ name, key: proved.key }]))
  if (used !== undefined) turn.update({ usedPendingKeys: indexUsedKeys([...usedPendingKeys.values(), used]) })
}

/** After a commit: forgets keys that are no longer pending. */
export const forgetUsedKeys = (turn: Turn<'session'>): void => {
  const { services, usedPendingKeys } = turn.state
  if (usedPendingKeys.size > 0)
    turn.update({
      usedPendingKeys: indexUsedKeys(filterPendingKeys(services.auth.keys.secrets, usedPendingKeys)),
    })
}
