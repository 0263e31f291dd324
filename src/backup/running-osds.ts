/**
 * The newest osdmap of running OSDs. An OSD answers a request for a placement group that it does not have with the maps after the
 * sender's epoch; for epoch 0, with a full one. The ticket is made from the rotating keys in the store, which OSDs accept for two
 * to three hours.
 *
 * Source: ceph src/osd/OSD.cc OSD::ShardedOpWQ::_process, OSDService::send_incremental_map; src/messages/MOSDOp.h.
 */
import * as E from 'fp-ts/lib/Either.js'
import { randomBytes } from 'node:crypto'
import { authorizerNoneClient, serviceAuthorizerClient } from '../auth/cephx/client.ts'
import { AUTH_METHOD } from '../auth/contract.ts'
import { NO_KEY } from '../auth/crypto-key.ts'
import { keyMapOf } from '../auth/entity-auth.ts'
import { MON_ENTITY } from '../auth/key-server.ts'
import { type Caller, PeerLink } from '../client/peer-link.ts'
import { BLANK_ADDR, withNonce, withType } from '../codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '../codec/type/entity-name.ts'
import { unpackAddrs } from '../codec/type/packed-addrs.ts'
import { encodeShardPgId } from '../codec/type/pg.ts'
import { encoded } from '../codec/writer.ts'
import type { Options } from '../config/options.ts'
import { applyIncremental } from '../map/osd-map/apply.ts'
import { osdMapBytes, osdMapChecksum, osdMapOf } from '../map/osd-map/codec.ts'
import { fullCrcOf, incrementalOf } from '../map/osd-map/incremental-codec.ts'
import { osdIds, osdIsUp, type OsdMap, osdOf } from '../map/osd-map/osd-map.ts'
import { PRIORITY, type RawMessage } from '../message/raw.ts'
import { authOptions } from '../service/auth/auth-options.ts'
import type { Contents } from './restore/backup.ts'
import type { FullOsdmap } from './renew.ts'

/** OSDs pass new maps on to each other within seconds, so a sample is enough. */
const ASKED_MAX = 32
const ANSWER_MS_MAX = 3000

/** A ticket needs the capabilities of its holder, not its key, and an OSD shares maps with any holder. */
const WITHOUT_RIGHTS = keyMapOf([{ name: MON_ENTITY, auth: { key: NO_KEY, caps: new Map() } }])

export interface Survey {
  /** Undefined unless an OSD has given a newer map. */
  readonly newest: (FullOsdmap & { readonly from: string }) | undefined
  /** The highest epoch that an OSD has named; 0 when none has answered. */
  readonly epoch: number
  readonly asked: number
  readonly silent: readonly number[]
}

export const askOsds = async (contents: Contents, options: Options): Promise<Survey> => {
  const { osdmap } = contents
  const up = osdIds(osdmap).filter((osd) => osdIsUp(osdmap, osd))
  const asked = up.filter((_, i) => i % Math.ceil(up.length / ASKED_MAX) === 0)
  const mapsOf = mapsAsker(contents, options)
  const epochs = await Promise.all(
    asked.map(async (osd) => (await mapsOf(osd, osdmap.epoch - 1))?.newest ?? 0),
  )
  const epoch = Math.max(0, ...epochs)
  const osd = asked[epochs.indexOf(epoch)] ?? -1
  let map = osdmap
  // Each answer has some dozens of epochs.
  while (map.epoch < epoch) {
    const before = map
    for (const since of [map.epoch, 0]) {
      const answer = map === before ? await mapsOf(osd, since) : undefined
      if (answer !== undefined)
        map = advanced(map, answer.fulls.values(), (next) => answer.incrementals.get(next))
    }
    if (map === before) break
  }
  const newest = map === osdmap ? undefined : { map, bytes: osdMapBytes(map), from: `osd.${osd}` }
  return { newest, epoch, asked: asked.length, silent: asked.filter((_, i) => epochs[i] === 0) }
}

/** The newest map that follows from `known`, these full maps and incrementals, and has the checksum that its maker gave it. */
export const advanced = (
  known: OsdMap,
  fulls: Iterable<Buffer>,
  incrementalTo: (epoch: number) => Buffer | undefined,
): OsdMap => {
  let map = known
  for (const bytes of fulls) {
    const full = osdMapOf(bytes)
    if (E.isLeft(full) || full.right.fsid !== known.fsid || full.right.epoch <= map.epoch) continue
    if (osdMapBytes(full.right).equals(bytes)) map = full.right
  }
  for (let bytes = incrementalTo(map.epoch + 1); bytes !== undefined; bytes = incrementalTo(map.epoch + 1)) {
    const inc = incrementalOf(bytes)
    if (E.isLeft(inc) || inc.right.epoch !== map.epoch + 1) break
    const next = applyIncremental(map, inc.right)
    if (E.isLeft(next) || osdMapChecksum(next.right) !== fullCrcOf(bytes)) break
    map = next.right
  }
  return map
}

// An OSD remembers what it has sent on a connection, so each question has its own.
const mapsAsker =
  ({ osdmap, monmap, keys }: Contents, options: Options) =>
  async (osd: number, since: number) => {
    const auth = authOptions(options, monmap.ciphers)
    const caller: Caller = {
      type: ENTITY_TYPE.client,
      addrs: [withNonce(withType(BLANK_ADDR, 'any'), randomBytes(4).readUInt32LE())],
      authorizer: (event) =>
        auth.clusterMethods[0] === AUTH_METHOD.none
          ? authorizerNoneClient(MON_ENTITY, 0n, auth.monClusterModes)
          : serviceAuthorizerClient({ data: keys, keyring: WITHOUT_RIGHTS }, auth, ENTITY_TYPE.osd, event),
    }
    const link = new PeerLink(caller, {
      type: ENTITY_TYPE.osd,
      addrs: unpackAddrs(osdOf(osdmap, osd).clientAddrs),
    })
    const answer = await link.ask(emptyRead(since), ANSWER_MS_MAX, (m) =>
      m._tag === 'MOSDMap' ? m : undefined,
    )
    await link.close()
    return E.isRight(answer) ? answer.right : undefined
  }

const OSD_OP = { type: 42, version: 8, compat: 3 }
const FLAG_READ = 0x10
const NO_SUCH_POOL = 0x7fff_ffffn
const NOTHING = Buffer.alloc(0)

/** An MOSDOp without operations, for a pool that does not exist. */
const emptyRead = (epoch: number): RawMessage => {
  const front = encoded((w) => {
    const zeros = (count: number): void => w.raw(Buffer.alloc(count))
    encodeShardPgId(w, { pool: NO_SUCH_POOL, seed: 0, shard: -1 })
    w.u32(0) // hash
    w.u32(epoch)
    w.u32(FLAG_READ)
    w.versioned(2, 2, () => zeros(21)) // request id
    zeros(24 + 4 + 8) // trace, incarnation, time
    w.versioned(6, 3, () => {
      w.i64(NO_SUCH_POOL)
      w.i32(-1) // preferred OSD
      zeros(4 + 4) // key, namespace
      w.i64(-1n) // hash
    })
    zeros(4 + 2 + 8 + 8 + 4 + 4 + 8) // name, operations, snapshot, its context, attempt, features
  })
  return { ...OSD_OP, seq: 0n, tid: 1n, priority: PRIORITY.default, front, middle: NOTHING, data: NOTHING }
}

/** What the running OSDs have said, for people. */
export const printSurvey = ({ asked, silent, epoch }: Survey): string =>
  asked === 0
    ? 'none was up'
    : `${asked - silent.length} of ${asked} that were asked have answered` +
      (epoch === 0 ? '' : `, with osdmaps up to ${epoch}`) +
      (silent.length === 0 ? '' : `; silent: osd.${silent.join(', osd.')}`)
