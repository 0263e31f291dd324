/** The cluster's maps that a client receives: decodes them, keeps the newest, and passes them to all subscribers. */
import * as E from 'fp-ts/lib/Either.js'
import { byNumber } from '#base/ordered.ts'
import { describeDecodeError, type DecodeError } from '#ceph/codec/error.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { decodeFsMap, type FsMap } from '#ceph/map/fs-map/fs-map.ts'
import type { MgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import { decodeMonMap, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { applyIncremental } from '#ceph/map/osd-map/apply.ts'
import { osdMapOf } from '#ceph/map/osd-map/codec.ts'
import { incrementalOf } from '#ceph/map/osd-map/incremental-codec.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Message } from '#ceph/message/message.ts'
import type { MOSDMap } from '#ceph/message/osd-map.ts'
import { Channel } from './channel.ts'

/** The maps that a client can subscribe to, by the names of their subscriptions. */
export interface Maps {
  readonly osdmap: OsdMap
  readonly monmap: MonMap
  readonly mgrmap: MgrMap
  readonly fsmap: FsMap
}

/** Decodes the maps in a message, oldest first; undefined when it contains no map of this kind. `last` is the newest known map. */
type ReadMaps<A> = (message: Message, last: A | undefined) => E.Either<DecodeError, readonly A[]> | undefined

const asList = <A>(map: E.Either<DecodeError, A>): E.Either<DecodeError, readonly A[]> =>
  E.map((found: A): readonly A[] => [found])(map)

const decodeOsdMaps = (
  { fulls, incrementals }: MOSDMap,
  last: OsdMap | undefined,
): E.Either<DecodeError, readonly OsdMap[]> => {
  const maps: OsdMap[] = []
  let map = last
  for (const epoch of [...new Set([...fulls.keys(), ...incrementals.keys()])].sort(byNumber)) {
    if (map !== undefined && epoch <= map.epoch) continue
    const full = fulls.get(epoch)
    const incremental = incrementals.get(epoch)
    const base = map?.epoch === epoch - 1 ? map : undefined
    const next =
      full !== undefined
        ? osdMapOf(full)
        : incremental === undefined || base === undefined
          ? undefined
          : E.flatMap(incrementalOf(incremental), (change) => applyIncremental(base, change))
    // Skip an incremental whose previous epoch is missing; a full map follows.
    if (next === undefined) continue
    if (E.isLeft(next)) return next
    map = next.right
    maps.push(map)
  }
  return E.right(maps)
}

const READERS: { readonly [M in keyof Maps]: ReadMaps<Maps[M]> } = {
  osdmap: (message, last) => (message._tag === 'MOSDMap' ? decodeOsdMaps(message, last) : undefined),
  monmap: (message) =>
    message._tag === 'MMonMap' ? asList(decodeFrom(decodeMonMap, message.monmapBytes)) : undefined,
  mgrmap: (message) => (message._tag === 'MMgrMap' ? E.right([message.map]) : undefined),
  fsmap: (message) =>
    message._tag === 'MFSMap' ? asList(decodeFrom(decodeFsMap, message.fsmapBytes)) : undefined,
}

export class MapFeed<M extends keyof Maps> {
  readonly name: M
  private readonly channels = new Set<Channel<Maps[M]>>()
  private last: Maps[M] | undefined

  constructor(name: M) {
    this.name = name
  }

  /** The next epoch to request, 0 for the newest; undefined while the map has no subscribers. */
  get wanted(): bigint | undefined {
    return this.channels.size === 0 ? undefined : BigInt(this.last === undefined ? 0 : this.last.epoch + 1)
  }

  /** Adds a subscriber, which first gets the newest known map. */
  subscribe(): Channel<Maps[M]> {
    const channel: Channel<Maps[M]> = new Channel(() => void this.channels.delete(channel))
    if (this.last !== undefined) channel.push(this.last)
    this.channels.add(channel)
    return channel
  }

  /** Without subscribers, a new monitor sends no updates, so the last map would become stale. */
  forgetIfUnused(): void {
    if (this.channels.size === 0) this.last = undefined
  }

  receive(message: Message): void {
    const maps = READERS[this.name](message, this.last)
    if (maps === undefined) return
    if (E.isLeft(maps)) {
      this.end(new Error(`the ${this.name} cannot be decoded: ${describeDecodeError(maps.left)}`))
      return
    }
    for (const map of maps.right) {
      if (this.last !== undefined && map.epoch <= this.last.epoch) continue
      this.last = map
      for (const channel of this.channels) channel.push(map)
    }
  }

  end(error?: Error): void {
    for (const channel of [...this.channels]) channel.end(error)
  }
}
