/** Measures how long a new osdmap takes to reach the last of many subscribers, each with its own connection. */
import * as E from 'fp-ts/lib/Either.js'
import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { entityClient } from '#ceph/auth/cephx/client.ts'
import { CON_MODE } from '#ceph/auth/contract.ts'
import { type CryptoKey, parseCryptoKey } from '#ceph/auth/crypto-key.ts'
import { BLANK_ADDR, parseAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import type { NetEvent } from '#ceph/message/connection.ts'
import { decodeMessage, encodeMessage } from '#ceph/message/message.ts'
import { Messenger } from '#io/net/messenger.ts'
import type { QuorumCluster } from '../harness/real/quorum-cluster.ts'

/** Number of handshakes at a time. */
const BATCH = 50
/** Time until the connections of all subscribers are closed. */
const CLOSE_MS = 1000

const keyOf = (cluster: QuorumCluster): CryptoKey => {
  const key = parseCryptoKey(cluster.ok(['auth', 'get-key', 'client.admin']).trim())
  if (key === undefined) throw new Error('the key of client.admin cannot be read')
  return key
}

/**
 * Milliseconds from the command that changes the map to its arrival at the last of `count` subscribers, who are spread
 * over the monitors.
 */
export const spreadMs = async (cluster: QuorumCluster, count: number): Promise<number> => {
  const entityName = { type: ENTITY_TYPE.client, id: 'admin' }
  const key = keyOf(cluster)
  const fsid = cluster.ok(['fsid']).trim()
  let ready = 0
  let replies = 0
  let maps = 0
  let lost: string | undefined
  let wake = (): void => undefined
  const onEvent = (event: NetEvent): void => {
    if (event._tag === 'ConnectionClosed') lost = event.reason
    if (event._tag === 'ConnectionReady') ready++
    if (event._tag === 'MessageReceived') {
      const message = decodeMessage(event.message)
      if (E.isRight(message) && message.right._tag === 'MOSDMap') maps++
      if (E.isRight(message) && message.right._tag === 'MMonGetVersionReply') replies++
    }
    wake()
  }
  const messenger = new Messenger({
    entityType: ENTITY_TYPE.client,
    num: -1n,
    addrs: [BLANK_ADDR],
    featuresSupported: FEATURES_16,
    featuresRequired: () => 0n,
    clock: { awakeMs: () => performance.now(), now: Date.now },
    random: { bytes: randomBytes },
    log: { debug: () => undefined, info: () => undefined, warn: () => undefined },
    authClientFor: () =>
      entityClient(
        { entityName, key, globalId: 0n, oldTicket: undefined, wantedServices: ENTITY_TYPE.auth },
        [CON_MODE.secure, CON_MODE.crc],
        randomBytes(32),
      ),
    onEvent,
  })
  const until = (holds: () => boolean): Promise<void> =>
    new Promise((resolve, reject) => {
      wake = () => {
        if (holds()) resolve()
        else if (lost !== undefined) reject(new Error(`a subscriber lost its monitor: ${lost}`))
      }
      wake()
    })
  const targets = cluster.names.map((name) => parseAddrvec(`v2:${cluster.addressOf(name)}`) ?? [])
  const { epoch } = JSON.parse(cluster.ok(['osd', 'stat', '-f', 'json'])) as { readonly epoch: number }
  const what = new Map([['osdmap', { start: BigInt(epoch) + 1n, onetime: false }]])
  const subscribe = encodeMessage({ _tag: 'MMonSubscribe', what, hostname: 'bench' }, { tid: 0n })
  // The monitor replies to this after it has handled the subscription.
  const question = encodeMessage({ _tag: 'MMonGetVersion', handle: 1n, what: 'osdmap' }, { tid: 1n })
  const connections: number[] = []
  while (connections.length < count) {
    for (let i = 0; i < BATCH && connections.length < count; i++) {
      const addrs = targets[connections.length % targets.length] ?? []
      connections.push(messenger.connectTo({ type: ENTITY_TYPE.mon, addrs, lossy: true }))
    }
    await until(() => ready === connections.length)
  }
  for (const connection of connections) {
    messenger.send(connection, subscribe)
    messenger.send(connection, question)
  }
  await until(() => replies === count)
  const cmd = [JSON.stringify({ prefix: 'osd set', key: 'noup' })]
  const change = { _tag: 'MMonCommand', version: 0n, fsid, cmd, data: Buffer.alloc(0) } as const
  const began = performance.now()
  messenger.send(connections[0] ?? 0, encodeMessage(change, { tid: 2n }))
  await until(() => maps === count)
  const took = performance.now() - began
  await messenger.shutdown()()
  // The sockets close in later turns of the event loop, which the next measurement may block.
  await sleep(CLOSE_MS)
  return took
}
