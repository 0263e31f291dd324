/** The tickets of a session whose key was replaced. It may renew those that it had, so that its client works until it gets the new key. */
import { ENTITY_TYPE, entityTypeName } from '../codec/type/entity-name.ts'
import type { AuthIdentity } from './contract.ts'
import { type EntityAuth, isKeyOf } from './entity-auth.ts'
import { authOf, type KeyServer } from './key-server.ts'

const capOf = ({ caps }: EntityAuth, service: number): Buffer =>
  caps.get(entityTypeName(service)) ?? Buffer.alloc(0)

/** The mask of the services whose capability has changed since the session's key was replaced. A ticket would carry the new one. */
export const changedServices = ({ entityName, proved }: AuthIdentity, keys: KeyServer): number => {
  const auth = authOf(keys, entityName)
  if (proved === undefined || auth === undefined || isKeyOf(auth, proved.key)) return 0
  return [ENTITY_TYPE.mds, ENTITY_TYPE.osd, ENTITY_TYPE.mgr]
    .filter((service) => !capOf(auth, service).equals(capOf(proved, service)))
    .reduce<number>((mask, service) => mask | service, 0)
}
