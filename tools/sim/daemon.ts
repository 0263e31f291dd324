/** The daemons of a simulated cluster. They only log in, and send what a test tells them to. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { entryOf } from '#ceph/auth/entity-auth.ts'
import { parseKeyring } from '#ceph/auth/keyring.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { getOrThrow } from '#toolkit/backup/errors.ts'
import { bootOf } from '../harness/service/osds.ts'
import { Client } from './system/client.ts'
import type { Cluster } from './system/cluster.ts'
import type { Monitor } from './system/monitor.ts'

/** Above those of `Cluster.client`. */
const FIRST_NONCE = { osd: 100_000, mgr: 200_000 }

/** Gets the key of the daemon from `mon`. A daemon has the same address in each cluster. */
export const newDaemon = async (
  cluster: Cluster,
  mon: Monitor,
  type: 'osd' | 'mgr',
  id: number,
): Promise<Client> => {
  const name = { type: ENTITY_TYPE[type], id: String(id) }
  const { result, text, data } = await cluster.ask(mon, {
    prefix: 'auth get-or-create',
    entity: `${type}.${id}`,
    caps: ['mon', `allow profile ${type}`],
  })
  assert.equal(result, 0, text)
  const { key } = expectDefined(entryOf(getOrThrow(parseKeyring(data), JSON.stringify), name), 'its key')
  return new Client(cluster, name, key, FIRST_NONCE[type] + id)
}

/** Returns the function with which osd.`id` asks a monitor to mark it up. */
export const newOsd = async (cluster: Cluster, mon: Monitor, id: number): Promise<(at: Monitor) => void> => {
  const client = await newDaemon(cluster, mon, 'osd', id)
  return (at) => {
    const version = BigInt(at.state.services.osdmap.map.epoch)
    client.at(at).send({ ...bootOf(id), version }, 0n)
  }
}
