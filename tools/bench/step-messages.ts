/** The messages that the daemons and clients of `make bench ARGS="--rows steps"` send. */
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { CLOG } from '#ceph/codec/type/log-entry.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { countInOsds, countUpOsds } from '#ceph/map/osd-map/osd-map.ts'
import type { Message } from '#ceph/message/message.ts'
import { FSID } from '../harness/service/context.ts'
import {
  bootAt,
  classCommand,
  clientAddrsOf,
  pgsOf,
  placeCommand,
} from '../harness/simulated/large-cluster.ts'
import { type Cluster, FEATURES, OSDS, TIMEOUT_S } from './step-cluster.ts'

export const command = (fields: Readonly<Record<string, unknown>>): Message => ({
  _tag: 'MMonCommand',
  version: 0n,
  fsid: FSID,
  cmd: [JSON.stringify(fields)],
  data: Buffer.alloc(0),
})

export const told = (fields: Readonly<Record<string, unknown>>): Message => ({
  _tag: 'MCommand',
  fsid: FSID,
  cmd: [JSON.stringify(fields)],
  data: Buffer.alloc(0),
})

export const subscribe = (what: string, start: bigint): Message => ({
  _tag: 'MMonSubscribe',
  what: new Map([[what, { start, onetime: false }]]),
  hostname: 'h',
})

export const beacon = (cluster: Cluster) => {
  const { map } = cluster
  return (osd: number): Message => ({
    _tag: 'MOSDBeacon',
    version: BigInt(map.epoch),
    pgs: pgsOf(map, osd),
    minLastEpochClean: map.epoch,
    lastPurgedSnapsScrub: { sec: 0, nsec: 0 },
    reportIntervalSeconds: TIMEOUT_S / 3,
  })
}

export const logLine = ({ map, quorum }: Cluster, osd: number, seq = 1n): Message => {
  const entry = {
    name: { type: ENTITY_TYPE.osd, id: `${osd}` },
    rank: { type: ENTITY_TYPE.osd, num: BigInt(osd) },
    addrs: clientAddrsOf(map, osd),
    stamp: utimeOfMs(quorum.now),
    seq,
    prio: CLOG.warn,
    msg: '1 slow requests',
    channel: 'cluster',
  }
  return { _tag: 'MLog', version: 0n, fsid: FSID, entries: [entry] }
}

/** As many fields as an OSD with BlueStore reports. */
const USUAL_FIELDS = Array.from({ length: 56 }, (_, i) => [`bluestore_field_${i}`, `value ${i}`] as const)
const metadataOf = (osd: number): ReadonlyMap<string, string> =>
  new Map([...USUAL_FIELDS, ['hostname', `host${osd >> 3}`]])

export const bootAll = (cluster: Cluster): void => {
  for (const fields of [classCommand, placeCommand]) cluster.osds((osd) => command(fields(osd)))
  cluster.osds((osd) => ({
    ...bootAt(cluster.map.epoch, osd),
    osdFeatures: FEATURES,
    metadata: metadataOf(osd),
  }))
  cluster.quorum.until(() => countUpOsds(cluster.map) === OSDS, 120_000, 'all OSDs are up')
  cluster.quorum.wait(5000)
}

export const allDown = (cluster: Cluster): void => {
  cluster.quorum.ask(0, { prefix: 'osd down', ids: ['all'] })
  cluster.quorum.until(() => countUpOsds(cluster.map) === 0)
  cluster.quorum.wait(5000)
}

export type Fields = Readonly<Record<string, unknown>>

/** Runs a command that has to succeed, with the input of `-i`. */
export const carryOut = ({ quorum }: Cluster, fields: Fields, input: Buffer | string = ''): void => {
  const client = quorum.client(0)
  const tid = client.commandText(JSON.stringify(fields), Buffer.from(input))
  quorum.until(() => client.replies(tid).length > 0)
  const [reply] = client.replies(tid)
  if (reply?.result !== 0) throw new Error(`${JSON.stringify(fields).slice(0, 200)}: ${reply?.text ?? ''}`)
  quorum.leave(client)
  quorum.wait(1000)
}

/** OSDs that were silent during earlier rows come back. */
export const makeHealthy = (cluster: Cluster): void => {
  if (countUpOsds(cluster.map) < OSDS) {
    allDown(cluster)
    bootAll(cluster)
  }
  if (countInOsds(cluster.map) < OSDS) carryOut(cluster, { prefix: 'osd in', ids: ['all'] })
  cluster.osds(beacon(cluster))
  cluster.quorum.wait(1000)
}
