/** The step `osd-report`: OSD `id`, if it is up, sends the message `what`. */
import { expectDefined } from '#base/assert.ts'
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import type { PgId } from '#ceph/codec/type/pg.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import type { Message } from '#ceph/message/message.ts'
import type { Step } from './step.ts'

interface Reporter {
  readonly fsid: string
  readonly serial: number
  readonly id: number
  readonly epoch: number
  /** The epoch again. */
  readonly version: bigint
  readonly addrsOf: (osd: number) => EntityAddrvec
}

const pgOf = ({ pool, seed }: Step): PgId => ({ pool: BigInt(Number(pool)), seed: Number(seed) })

const MESSAGES: Readonly<Record<string, (osd: Reporter, step: Step) => Message>> = {
  stop: ({ version, fsid, epoch, id, addrsOf }, { dead = true }) => ({
    _tag: 'MOSDMarkMeDown',
    ...{ version, fsid, epoch, targetOsd: id, targetAddrs: addrsOf(id) },
    ...{ requestAck: false, downAndDead: dead === true },
  }),
  full: ({ version, epoch }, { state }) => ({
    _tag: 'MOSDFull',
    version,
    mapEpoch: epoch,
    state: Number(state),
  }),
  alive: ({ version, epoch }) => ({ _tag: 'MOSDAlive', version, want: epoch }),
  failure: ({ version, fsid, epoch, addrsOf }, { target, flags, seconds }) => ({
    _tag: 'MOSDFailure',
    ...{ version, fsid, epoch, targetOsd: Number(target), targetAddrs: addrsOf(Number(target)) },
    ...{ flags: Number(flags), failedForSeconds: Number(seconds) },
  }),
  beacon: ({ version, epoch }, { seconds }) => ({
    _tag: 'MOSDBeacon',
    ...{ version, pgs: [], minLastEpochClean: epoch, reportIntervalSeconds: Number(seconds) },
    lastPurgedSnapsScrub: utimeOfMs(Date.now()),
  }),
  'pg-temp': ({ version, epoch }, step) => ({
    _tag: 'MOSDPGTemp',
    ...{ version, mapEpoch: epoch, forced: step['forced'] === true },
    pgTemp: [[pgOf(step), [step['osds']].flat().map(Number)]],
  }),
  created: ({ version }, step) => ({ _tag: 'MOSDPGCreated', version, pg: pgOf(step) }),
  merge: ({ version, epoch }, step) => ({
    _tag: 'MOSDPGReadyToMerge',
    ...{ version, pg: pgOf(step), ready: step['ready'] === true, lastEpochStarted: epoch, lastEpochClean: 1 },
    ...{ sourceVersion: { epoch: 1, version: 2n }, targetVersion: { epoch: 1, version: 3n } },
  }),
  log: ({ fsid, id, serial, addrsOf }, { level }) => {
    const type = ENTITY_TYPE.osd
    const sender = { name: { type, id: String(id) }, rank: { type, num: BigInt(id) }, addrs: addrsOf(id) }
    const line = { seq: BigInt(serial), prio: Number(level), msg: `line ${serial}`, channel: 'cluster' }
    return {
      _tag: 'MLog',
      version: 0n,
      fsid,
      entries: [{ ...sender, ...line, stamp: utimeOfMs(Date.now()) }],
    }
  },
}

export const osdMessage = (osd: Reporter, step: Step): Message => {
  const what = String(step['what'] ?? ('state' in step ? 'full' : 'stop'))
  return expectDefined(MESSAGES[what], `the message ${what}`)(osd, step)
}
