/**
 * What a subscriber builds from the messages that it gets, and writes that change all of it.
 *
 * Source: ceph src/mon/MonSub.cc MonSub::got; src/osdc/Objecter.cc Objecter::handle_osd_map; src/mgr/Mgr.cc Mgr::ms_dispatch2.
 */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { applyIncremental } from '#ceph/map/osd-map/apply.ts'
import { osdMapChecksum, osdMapOf } from '#ceph/map/osd-map/codec.ts'
import { incrementalOf } from '#ceph/map/osd-map/incremental-codec.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { MKVData } from '#ceph/message/kv-data.ts'
import type { Message } from '#ceph/message/message.ts'
import type { MOSDMap } from '#ceph/message/osd-map.ts'
import type { Random } from '../random.ts'
import { differences, differenceText } from '../service/random/differences.ts'
import { drawn, type Fields, SETUP, type Template, TOPICS } from './workload.ts'

export const OF_OSD: readonly string[] = ['config', 'osdmap', 'monmap', 'mgrmap']
export const OF_ADMIN: readonly string[] = [
  ...OF_OSD,
  ...['servicemap', 'fsmap', 'fsmap.user', 'mdsmap', 'kv:test/', 'kv:test/a', 'kv:config/'],
]

const decoded = <A>(result: E.Either<unknown, A>): A =>
  E.isRight(result)
    ? result.right
    : assert.fail(`a subscriber cannot use a map: ${JSON.stringify(result.left)}`)

export class SubscriberCopy {
  readonly names: readonly string[]
  readonly hostname: string
  /** By the name of the subscription. */
  private readonly contents = new Map<string, unknown>()
  private readonly next = new Map<string, bigint>()
  private readonly keys = new Map<string, ReadonlyMap<string, string>>()
  private osdmap: OsdMap | undefined

  constructor(names: readonly string[], hostname: string) {
    this.names = names
    this.hostname = hostname
  }

  /** The first message of each session. It continues after the versions that the copy has. */
  subscription(): Message {
    const what = new Map(
      this.names.map((name) => [name, { start: this.next.get(name) ?? 0n, onetime: false }]),
    )
    return { _tag: 'MMonSubscribe', what, hostname: this.hostname }
  }

  apply(m: Message): void {
    if (m._tag === 'MOSDMap') this.applyOsdmaps(m)
    else if (m._tag === 'MKVData') this.applyKeys(m)
    else if (m._tag === 'MConfig') this.contents.set('config', m.config)
    else if (m._tag === 'MMonMap') this.contents.set('monmap', m.monmapBytes)
    else if (m._tag === 'MMgrMap') this.take('mgrmap', m.map.epoch, m.map)
    else if (m._tag === 'MServiceMap') this.take('servicemap', m.serviceMap.epoch, m.serviceMap)
    else if (m._tag === 'MFSMap') this.take('fsmap', m.epoch, m)
    else if (m._tag === 'MFSMapUser') this.take('fsmap.user', m.epoch, m)
    else if (m._tag === 'MMDSMap') this.take('mdsmap', m.epoch, m)
  }

  /** The contents at this moment. */
  snapshot(): ReadonlyMap<string, unknown> {
    return new Map(this.contents)
  }

  /** Where `snapshot` differs from this copy. Nobody is told that a file system is gone, so a subscriber may keep its map. */
  differencesTo(snapshot: ReadonlyMap<string, unknown>): readonly string[] {
    assert.ok(this.contents.has('config') && this.contents.has('osdmap'), 'a new subscriber has got nothing')
    return this.names
      .filter((name) => name !== 'mdsmap' || this.contents.has(name))
      .flatMap((name) => differences(this.contents.get(name), snapshot.get(name), name))
      .map(differenceText)
  }

  private take(name: string, version: number | bigint, content: unknown): void {
    this.contents.set(name, content)
    if ((this.next.get(name) ?? 0n) <= version) this.next.set(name, BigInt(version) + 1n)
  }

  private applyKeys({ prefix, version, incremental, data }: MKVData): void {
    const keys = new Map(incremental ? this.keys.get(prefix) : [])
    for (const [key, value] of data)
      if (value === undefined) keys.delete(key)
      else keys.set(key, value.toString())
    this.keys.set(prefix, keys)
    this.take(`kv:${prefix}`, version, keys)
  }

  /** Ignores an incremental that does not follow its map. */
  private applyOsdmaps({ fulls, incrementals }: MOSDMap): void {
    for (const epoch of [...fulls.keys(), ...incrementals.keys()].sort((a, b) => a - b)) {
      const [map, full, incremental] = [this.osdmap, fulls.get(epoch), incrementals.get(epoch)]
      if (incremental !== undefined && map?.epoch === epoch - 1)
        this.osdmap = decoded(
          E.flatMap(incrementalOf(incremental), (change) => applyIncremental(map, change)),
        )
      else if (full !== undefined && epoch > (map?.epoch ?? 0)) this.osdmap = decoded(osdMapOf(full))
    }
    const { osdmap } = this
    if (osdmap !== undefined)
      this.take('osdmap', osdmap.epoch, { epoch: osdmap.epoch, checksum: osdMapChecksum(osdmap) })
  }
}

const who = ['global', 'osd', 'client'].flatMap((section) =>
  ['', '/host:h0', '/host:h1', '/root:default', '/class:hdd', '/host:h0/class:ssd'].map(
    (mask) => section + mask,
  ),
)
const option = { who: [...who, 'osd.0', 'client.admin'], name: ['osd_max_scrubs', 'osd_max_backfills'] }
const key = ['test/a', 'test/a1', 'test/a2', 'test/b', 'tests']

const OF_OPTIONS: readonly Template[] = [
  ['config set', { ...option, value: ['2', '3', '4', '5'] }],
  ['config set', { ...option, value: ['6', '7'] }],
  ['config rm', option],
]

const OF_KEYS: readonly Template[] = [
  ['config-key set', { key, val: ['1', '2', 'x'.repeat(300)] }],
  ['config-key rm', { key }],
]

/** These change which masks match. */
const OF_PLACES: readonly Template[] = [
  ['osd crush create-or-move', { id: 0, weight: 1, args: [['host=h0'], ['host=h1']] }],
  ['osd crush set-device-class', { class: ['hdd', 'ssd'], ids: [['0']] }],
  ['osd crush rm-device-class', { ids: [['0']] }],
]

const KINDS: readonly (readonly Template[])[] = [
  ...[OF_OPTIONS, OF_OPTIONS, OF_OPTIONS, OF_KEYS, OF_KEYS, OF_PLACES],
  ...[TOPICS.mgr.writes, TOPICS.fs.writes, TOPICS.flag.writes],
]

/** Without end. Some are refused. */
export function* subscribedWrites(random: Random): Generator<Fields, never> {
  yield* SETUP
  for (;;) yield drawn(random, random.pick(random.pick(KINDS)))
}

/**
 * As under ceph-mon, options with masks follow a change of the CRUSH map only with the next commit of any option. This one concerns no
 * subscriber, so it mends no copy. Source: ceph src/mon/ConfigMonitor.cc ConfigMonitor::update_from_paxos.
 */
export const unrelatedOption = (count: number): Fields => ({
  prefix: 'config set',
  who: 'mds.none',
  name: 'osd_max_scrubs',
  value: String(count),
})
