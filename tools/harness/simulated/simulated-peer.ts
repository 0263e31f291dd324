/** The peer at the other end of a simulated connection. */
import { expectDefined } from '#base/assert.ts'
import { ALLOW_ALL } from '#ceph/auth/cap/mon-cap.ts'
import { entityAddr, type EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import type { Peer } from '#ceph/message/connection.ts'

const FIRST_PORT = 6800

/** Addresses of the monitor with this index; a lower index ranks lower. */
export const addrsOf = (index: number): EntityAddrvec => [
  entityAddr('msgr2', '127.0.0.1', FIRST_PORT + 2 * index),
  entityAddr('legacy', '127.0.0.1', FIRST_PORT + 2 * index + 1),
]

/** A peer monitor. */
export const monPeer = (index: number): Peer => ({
  type: ENTITY_TYPE.mon,
  num: BigInt(index),
  addrs: addrsOf(index),
  socketAddr: expectDefined(addrsOf(index)[0], 'an address'),
  features: FEATURES_16,
  lossy: false,
  incoming: true,
  identity: undefined,
})

/** Client `client.admin` with all capabilities, at an address that is unique for each `port`. */
export const adminPeer = (port: number): Peer => {
  const addr = entityAddr('msgr2', '127.0.0.9', port)
  return {
    type: ENTITY_TYPE.client,
    num: BigInt(port),
    addrs: [addr],
    socketAddr: addr,
    features: FEATURES_16,
    lossy: true,
    incoming: true,
    identity: {
      entityName: { type: ENTITY_TYPE.client, id: 'admin' },
      globalId: BigInt(port),
      globalIdStatus: 'NEW_OK',
      caps: ALLOW_ALL,
    },
  }
}
