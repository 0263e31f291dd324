/** An OSD of a simulated cluster. It only boots. */
import assert from 'node:assert/strict'
import { entryOf } from '../../src/auth/entity-auth.ts'
import { parseKeyring } from '../../src/auth/keyring.ts'
import { getOrThrow } from '../../src/backup/errors.ts'
import { expectDefined } from '../../src/base/assert.ts'
import { ENTITY_TYPE } from '../../src/codec/type/entity-name.ts'
import { bootOf } from '../harness/service/osds.ts'
import { Client } from './system/client.ts'
import type { Cluster } from './system/cluster.ts'
import type { Monitor } from './system/monitor.ts'

/** Above those of `Cluster.client`. */
const FIRST_NONCE = 100_000

/** Gets the key of osd.`id` from `mon`, and returns the function with which that OSD asks a monitor to mark it up. */
export const newOsd = async (cluster: Cluster, mon: Monitor, id: number): Promise<(at: Monitor) => void> => {
  const name = { type: ENTITY_TYPE.osd, id: String(id) }
  const { result, text, data } = await cluster.ask(mon, {
    prefix: 'auth get-or-create',
    entity: `osd.${id}`,
    caps: ['mon', 'allow profile osd'],
  })
  assert.equal(result, 0, text)
  const { key } = expectDefined(entryOf(getOrThrow(parseKeyring(data), JSON.stringify), name), 'its key')
  const client = new Client(cluster, name, key, FIRST_NONCE + id)
  return (at) => {
    const version = BigInt(at.state.services.osdmap.map.epoch)
    client.at(at).send({ ...bootOf(id), version }, 0n)
  }
}
