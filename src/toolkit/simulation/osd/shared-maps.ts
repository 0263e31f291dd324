/**
 * The osdmaps of all simulated OSDs of a process. Each epoch is decoded once and shared, because ten thousand OSDs that each decode
 * every map would cost more than the monitors under test.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { applyIncremental } from '#ceph/map/osd-map/apply.ts'
import { osdMapOf } from '#ceph/map/osd-map/codec.ts'
import { incrementalOf } from '#ceph/map/osd-map/incremental-codec.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { decodeMessage } from '#ceph/message/message.ts'
import { MMgrMap } from '#ceph/message/mgr-map.ts'
import type { MOSDMap } from '#ceph/message/osd-map.ts'

/** The number of maps kept. For an older epoch the oldest kept map is used, so an OSD then sees later changes a little early. */
const MAPS_KEPT_MAX = 100

export class SharedMaps {
  private readonly onNewEpochs: (message: MOSDMap) => void
  private readonly maps = new Map<number, OsdMap>()
  private newestEpoch = 0

  /** `onNewEpochs` gets each message that had new epochs, for the OSDs of other processes. */
  constructor(onNewEpochs: (message: MOSDMap) => void = () => undefined) {
    this.onNewEpochs = onNewEpochs
  }

  get newest(): OsdMap | undefined {
    return this.maps.get(this.newestEpoch)
  }

  /**
   * The map of `epoch`, or the next one that is kept; undefined if it is not known. Epochs can be missing in between: an OSD that
   * was far behind gets a full map.
   */
  at(epoch: number): OsdMap | undefined {
    const [oldest = epoch] = this.maps.keys()
    for (let next = Math.max(oldest, epoch); next <= this.newestEpoch; next++) {
      const map = this.maps.get(next)
      if (map !== undefined) return map
    }
    return undefined
  }

  /** Adds the epochs in `message` that are new. If `shouldNotify` is set, also passes the message to `onNewEpochs`. */
  addMaps(message: MOSDMap, shouldNotify = true): void {
    const { incrementals, fulls } = message
    const before = this.newestEpoch
    const newestFull = Math.max(0, ...fulls.keys())
    const epochs = [...incrementals.keys()].sort((a, b) => a - b)
    const isReachable = epochs.includes(this.newestEpoch + 1)
    if (newestFull > this.newestEpoch && !isReachable)
      this.keep(decodeOrAssert(osdMapOf, fulls.get(newestFull)))
    for (const epoch of epochs) {
      if (epoch !== this.newestEpoch + 1) continue
      const incremental = decodeOrAssert(incrementalOf, incrementals.get(epoch))
      // Epoch 1 has no previous map, so it is decoded from the incremental's `fullmap`.
      const next =
        this.newest === undefined ? osdMapOf(incremental.fullmap) : applyIncremental(this.newest, incremental)
      invariant(E.isRight(next), `incremental osdmap ${epoch} cannot be applied`)
      this.keep(next.right)
    }
    if (shouldNotify && this.newestEpoch > before) this.onNewEpochs(message)
  }

  private keep(map: OsdMap): void {
    this.maps.set(map.epoch, map)
    this.newestEpoch = map.epoch
    const [oldest] = this.maps.keys()
    if (this.maps.size > MAPS_KEPT_MAX && oldest !== undefined) this.maps.delete(oldest)
  }
}

const decodeOrAssert = <A, Problem>(decode: (bytes: Buffer) => E.Either<Problem, A>, bytes?: Buffer): A => {
  const value = decode(bytes ?? Buffer.alloc(0))
  invariant(E.isRight(value), 'an osdmap cannot be decoded')
  return value.right
}

let lastMgrMap: { readonly front: Buffer; readonly decoded: ReturnType<typeof decodeMessage> } | undefined

/**
 * Decodes a message. All daemons of a process get the same mgrmap, so it is decoded only once: real daemons would each decode it on their
 * own machine.
 */
export const decodeShared: typeof decodeMessage = (raw) => {
  if (raw.type !== MMgrMap.type) return decodeMessage(raw)
  if (lastMgrMap?.front.equals(raw.front) !== true)
    lastMgrMap = { front: raw.front, decoded: decodeMessage(raw) }
  return lastMgrMap.decoded
}
