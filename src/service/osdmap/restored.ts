/**
 * The markers that `monclave restore` and `recover` leave for the monitor. They are config-keys, so an operator can list and remove them.
 *
 *   monclave/unconfirmed          no new osdmap is committed: its epoch could be that of a different map that only OSDs have
 *   monclave/unconfirmed/osd.N    this OSD has not yet reported an epoch that the store contains
 *   monclave/absent/osd.N         like unconfirmed/osd.N, but new osdmaps do not wait for this OSD. The value is the last epoch of
 *                                 the old timeline. The OSD gets no maps until it reports that epoch or an earlier one: a later
 *                                 epoch did not come from this store.
 *   monclave/held/osd.N           this OSD gets no maps, and so does not boot; the value is the first epoch after the gap
 *
 * An OSD that skips epochs assumes that all PGs were clean in them, because monitors trim only such epochs. After a gap that a
 * restore has left, the OSD would therefore serve stale objects.
 *
 * Source: spec/MonRestore.tla; ceph src/osd/OSD.cc OSD::_preboot, OSD::handle_osd_map.
 */
import { splitOptionList } from '#base/text.ts'
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'
import type { OptionsView } from '#ceph/config/view.ts'
import { osdExists, osdIsDestroyed, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { Context, ServicePendings, Session, UpdateResult } from '../contract.ts'
import { KV_PREFIX, withChanges } from '../kv/state.ts'
import type { Committed } from '../proposal/committed.ts'
import { parseOsdId } from './osd/osd-id.ts'

export const UNCONFIRMED_KEY = 'monclave/unconfirmed'
export const UNCONFIRMED_OSD_PREFIX = `${UNCONFIRMED_KEY}/osd.`
export const ABSENT_OSD_PREFIX = 'monclave/absent/osd.'
export const HELD_OSD_PREFIX = 'monclave/held/osd.'

/** A restore raises the epoch of the monmap by at least this much, so clusters that were never restored need not look for the keys. */
export const RESTORED_EPOCH_MIN = 10_000
const LISTED_OSDS_MAX = 20
const MARKERS_PER_TICK_MAX = 500

type StoreAndMonmap = Pick<Context, 'store' | 'monmap'>

export const hasRestoreMarker = ({ store, monmap }: StoreAndMonmap, key: string): boolean =>
  monmap.epoch >= RESTORED_EPOCH_MIN && store.has(KV_PREFIX, key)

const epochAt = (store: StoreView, key: string): number => Number(store.get(KV_PREFIX, key)?.toString())

/** If an OSD may have maps of the abandoned timeline, returns its marker key and the last epoch that both timelines share. */
export const forkOf = (
  stored: StoreAndMonmap,
  osd: number | bigint,
): { readonly key: string; readonly epoch: number } | undefined => {
  if (stored.monmap.epoch < RESTORED_EPOCH_MIN) return undefined
  // After the operator removes monclave/unconfirmed, the unconfirmed/osd.N keys become absent/osd.N keys only at the next tick.
  const prefixes = hasRestoreMarker(stored, UNCONFIRMED_KEY)
    ? [ABSENT_OSD_PREFIX]
    : [ABSENT_OSD_PREFIX, UNCONFIRMED_OSD_PREFIX]
  const key = prefixes
    .map((prefix) => `${prefix}${osd}`)
    .find((candidate) => hasRestoreMarker(stored, candidate))
  return key === undefined ? undefined : { key, epoch: epochAt(stored.store, key) }
}

type Peer = Pick<Session, 'sender'>

const isAbsent = (stored: StoreAndMonmap, { sender }: Peer): boolean =>
  sender.kind === 'osd' && forkOf(stored, sender.id) !== undefined

export const areMapsWithheld = (stored: StoreAndMonmap, peer: Peer): boolean =>
  isAbsent(stored, peer) ||
  (peer.sender.kind === 'osd' && hasRestoreMarker(stored, `${HELD_OSD_PREFIX}${peer.sender.id}`))

/**
 * The range of epochs to advertise to a peer. An OSD that is far behind requests maps before it boots; an OSD that may have maps of the
 * abandoned timeline must report its own epoch first, so it is shown only epoch 1.
 */
export const epochsShownTo = (stored: StoreAndMonmap, peer: Peer, epochs: Committed): Committed =>
  isAbsent(stored, peer) ? { firstCommitted: 1n, lastCommitted: 1n } : epochs

/** The first `max` OSDs that have a marker key with this prefix. */
export const markedOsds = (store: StoreView, prefix: string, max: number): readonly number[] => {
  const osds: number[] = []
  for (const key of store.keys(KV_PREFIX, prefix))
    if (osds.push(Number(key.slice(prefix.length))) >= max) break
  return osds
}

/**
 * The marker keys of an OSD. They are removed together with the OSD, because a new OSD with the same id may be created before the next
 * tick.
 */
export const restoreMarkersOf = (stored: StoreAndMonmap, osd: number): readonly string[] =>
  [UNCONFIRMED_OSD_PREFIX, ABSENT_OSD_PREFIX, HELD_OSD_PREFIX]
    .map((prefix) => `${prefix}${osd}`)
    .filter((key) => hasRestoreMarker(stored, key))

/** The OSDs in monclave_accept_older_osdmap, whose newer maps the operator has agreed to discard. */
export const acceptedOsds = (options: OptionsView): ReadonlySet<ReturnType<typeof parseOsdId>> =>
  new Set(splitOptionList(options.string('monclave_accept_older_osdmap')).map(parseOsdId))

/** On the leader, at each tick: removes the markers that are no longer needed. See `Override` in spec/MonRestore.tla. */
export const removeObsoleteMarkers = (
  context: Context,
  pendings: ServicePendings,
): UpdateResult | undefined => {
  const { store, monmap, services, options } = context
  if (monmap.epoch < RESTORED_EPOCH_MIN) return undefined
  const { map, firstCommitted } = services.osdmap
  const isWaiting = hasRestoreMarker(context, UNCONFIRMED_KEY)
  const accepted = acceptedOsds(options)
  const unconfirmedOsds = markedOsds(store, UNCONFIRMED_OSD_PREFIX, MARKERS_PER_TICK_MAX)
  // An OSD that was never up has no map, and reports nothing until it gets a map, so its absent/ or held/ marker is dropped. Such an OSD
  // may have reused the id of a removed OSD.
  const isRemovedOrNeverUp = (osd: number): boolean =>
    !osdExists(map, osd) || osdIsDestroyed(map, osd) || osdOf(map, osd).info.upFrom === 0
  // A held OSD may boot once the first epoch after the gap has been trimmed, because maps are trimmed only after all PGs were clean.
  const isReleased = (osd: number): boolean =>
    isRemovedOrNeverUp(osd) || firstCommitted > epochAt(store, `${HELD_OSD_PREFIX}${osd}`)
  const newlyAbsentOsds = (isWaiting ? [] : unconfirmedOsds).filter(
    (osd) =>
      !isRemovedOrNeverUp(osd) &&
      !accepted.has(osd) &&
      !hasRestoreMarker(context, `${ABSENT_OSD_PREFIX}${osd}`),
  )
  const keys = [
    ...(isWaiting && unconfirmedOsds.length === 0 ? [UNCONFIRMED_KEY] : []),
    ...unconfirmedOsds
      .filter((osd) => !isWaiting || accepted.has(osd))
      .map((osd) => `${UNCONFIRMED_OSD_PREFIX}${osd}`),
    ...[
      ...accepted,
      ...markedOsds(store, ABSENT_OSD_PREFIX, MARKERS_PER_TICK_MAX).filter(isRemovedOrNeverUp),
    ].flatMap((osd) => (typeof osd === 'number' ? [`${ABSENT_OSD_PREFIX}${osd}`] : [])),
    ...markedOsds(store, HELD_OSD_PREFIX, MARKERS_PER_TICK_MAX)
      .filter(isReleased)
      .map((osd) => `${HELD_OSD_PREFIX}${osd}`),
  ].filter((key) => store.has(KV_PREFIX, key))
  if (keys.length === 0) return undefined
  const kv = withChanges(pendings.kv, [
    ...keys.map((key) => [key, undefined] as const),
    ...newlyAbsentOsds.map(
      (osd) =>
        [`${ABSENT_OSD_PREFIX}${osd}`, store.get(KV_PREFIX, `${UNCONFIRMED_OSD_PREFIX}${osd}`)] as const,
    ),
  ])
  return { _tag: 'Prepared', pendings: { kv }, effects: [], afterCommit: [] }
}

export const UNCONFIRMED_OSDMAP_TEXT = 'the store was restored, and not all OSDs have confirmed its osdmap'

type Check = readonly [code: string, check: HealthCheck]

export const restoredHealth = (context: Context): readonly Check[] => {
  if (context.monmap.epoch < RESTORED_EPOCH_MIN) return []
  const createCheck = (
    code: string,
    prefix: string,
    summary: string,
    advice: readonly string[],
  ): readonly Check[] => {
    const osds = markedOsds(context.store, prefix, LISTED_OSDS_MAX + 1)
    const moreText = osds.length > LISTED_OSDS_MAX ? ` and more: see ceph config-key dump ${prefix}` : ''
    const detail = [`osd.${osds.slice(0, LISTED_OSDS_MAX).join(', osd.')}${moreText}`, ...advice]
    return osds.length === 0
      ? []
      : [
          [
            code,
            {
              severity: prefix === ABSENT_OSD_PREFIX ? HEALTH.WARN : HEALTH.ERR,
              summary,
              detail,
              count: BigInt(osds.length),
            },
          ],
        ]
  }
  return [
    ...createCheck('MON_OSDMAP_UNCONFIRMED', UNCONFIRMED_OSD_PREFIX, UNCONFIRMED_OSDMAP_TEXT, [
      'Start these OSDs, or restart them if they were held back. Until then the osdmap is not changed: these OSDs may have a newer osdmap, and would delete the pools that the restored osdmap lacks.',
      `To continue without these OSDs, and lose the osdmaps that only they have: ceph config-key rm ${UNCONFIRMED_KEY}`,
    ]),
    ...createCheck(
      'MON_OSDMAP_FORKED',
      ABSENT_OSD_PREFIX,
      'OSDs may have osdmaps of the timeline that a restore has abandoned',
      [
        `Start these OSDs, or purge them if they are lost. An OSD boots only if its newest_map (see ceph daemon osd.N status) is not above the epoch that ceph config-key get ${ABSENT_OSD_PREFIX}N prints.`,
        'An OSD with a newer osdmap stays down, because booting would delete the pools that exist only in its osdmap. Export the PGs of these pools with ceph-objectstore-tool.',
        `To let an OSD boot anyway, or if it waits in the state preboot: ceph config-key rm ${ABSENT_OSD_PREFIX}N, and restart the OSD.`,
      ],
    ),
    ...createCheck(
      'MON_OSDMAP_GAP',
      HELD_OSD_PREFIX,
      'OSDs are held back, because the restored store lacks osdmaps that they need',
      [
        'These OSDs have missed the writes that were made while they were down, and would serve old data.',
        'Restore again with --osd and the data directory of an OSD that was up until the monitors were lost, and so has the missing osdmaps. Then restart the held OSDs.',
        `Or, once all PGs are active without osd.N: ceph config-key rm ${HELD_OSD_PREFIX}N, and restart that OSD.`,
      ],
    ),
  ]
}
