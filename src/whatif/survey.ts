/** Judges the failure of each CRUSH bucket of a type: as `down NAME then out NAME` does, but with one pass over all PGs for all buckets. */
import * as E from 'fp-ts/lib/Either.js'
import { finishWork } from '../base/work.ts'
import { type PgKey, pgKey } from '../codec/type/pg-key.ts'
import { cachingChooser } from '../map/crush/choice-cache.ts'
import { devicesUnder, isShadowItem, typeOfItem } from '../map/crush/location.ts'
import { withCleanUpmaps } from '../map/osd-map/clean-upmaps.ts'
import { OSD_STATE, OSD_WEIGHT_OUT } from '../map/osd-map/constant.ts'
import { emptyIncremental } from '../map/osd-map/incremental.ts'
import { type Osd, osdExists, osdIsUp, type OsdMap, osdOf } from '../map/osd-map/osd-map.ts'
import { createPlacer, NO_PLACEMENT, type Placement } from '../map/osd-map/placement.ts'
import { countCopies, isServing } from './availability.ts'
import { mapOf, withCommands, withTick } from './copy.ts'
import type { Snapshot } from './dumps.ts'
import { type Assumptions, gatherEvidence, type OnProgress } from './evaluate.ts'
import { type CapacityReport, createCapacityCheck } from './verdict/capacity.ts'
import { type Finding, type Verdict, verdictOf, VERDICTS } from './verdict/finding.ts'
import type { Evidence } from './verdict/judge.ts'
import { judgeQuorum, type QuorumReport } from './verdict/monitors.ts'
import { stopFindings, undetectedFindings } from './verdict/osd-changes.ts'
import { pgFindings } from './verdict/pg-state.ts'
import { PgTracker, type TrackedPg } from './verdict/pg-tracker.ts'

export interface Failure extends CapacityReport {
  readonly name: string
  readonly osds: number
  readonly verdict: Verdict
  readonly quorum: QuorumReport
  /** The PGs that stop serving, and those of the bucket that still lack a copy after recovery. */
  readonly inactivePgs: number
  readonly unrecoveredPgs: number
  /** What is copied once the OSDs are out, including what is moving already. */
  readonly movedPgs: number
  readonly movedBytes: number
}

export interface Survey {
  readonly snapshot: Snapshot
  readonly release: number
  readonly type: string
  /** Worst first. */
  readonly failures: readonly Failure[]
}

const withOsds = (map: OsdMap, ids: readonly number[], change: (osd: Osd) => Partial<Osd>): OsdMap => {
  const osds = [...map.osds]
  for (const id of ids) osds[id] = { ...osdOf(map, id), ...change(osdOf(map, id)) }
  return { ...map, osds }
}

const entriesFor = <V>(table: ReadonlyMap<PgKey, V>, keys: readonly PgKey[]): Map<PgKey, V> => {
  const entries = new Map<PgKey, V>()
  for (const key of table.size === 0 ? [] : keys) {
    const value = table.get(key)
    if (value !== undefined) entries.set(key, value)
  }
  return entries
}

/** The map with `osds` out, valid only for the PGs `keys`. A whole epoch would validate the upmaps of all PGs. */
const markedOut = (map: OsdMap, osds: readonly number[], keys: readonly PgKey[]): OsdMap => {
  const [pgUpmap, pgUpmapItems, pgUpmapPrimaries] = [
    entriesFor(map.pgUpmap, keys),
    entriesFor(map.pgUpmapItems, keys),
    entriesFor(map.pgUpmapPrimaries, keys),
  ]
  const next = {
    ...withOsds(map, osds, () => ({ weight: OSD_WEIGHT_OUT })),
    pgUpmap,
    pgUpmapItems,
    pgUpmapPrimaries,
  }
  const inc = finishWork(withCleanUpmaps(map, next, emptyIncremental(map.fsid, map.epoch + 1, map.modified)))
  for (const [key, items] of inc.newPgUpmapItems) pgUpmapItems.set(key, items)
  for (const key of inc.oldPgUpmapItems) pgUpmapItems.delete(key)
  for (const key of inc.oldPgUpmap) pgUpmap.delete(key)
  return next
}

type Choosers = ReadonlyMap<bigint, ReturnType<typeof cachingChooser>>

/** A copy takes a choice at each level of the hierarchy, and more for retries. */
const CHOICES_PER_COPY = 16

/** By pool: a cache with the choices that CRUSH makes for its PGs now. */
const primedChoosers = (map: OsdMap): Choosers =>
  new Map(
    [...map.pools].map(([id, { pgNum, size }]) => {
      const choose = cachingChooser(CHOICES_PER_COPY * pgNum * size)
      const place = createPlacer(map, id, choose)
      for (let seed = 0; seed < pgNum; seed++) place(seed)
      return [id, choose]
    }),
  )

const judgeFailure = (
  { snapshot, copy, monitors }: Evidence,
  tracker: PgTracker,
  checkCapacity: (map: OsdMap) => CapacityReport,
  choosers: Choosers,
  id: number,
): Failure => {
  const { map } = snapshot
  const osds = devicesUnder(map.crush, id).filter((osd) => osdExists(map, osd))
  const stopped = osds.filter((osd) => osdIsUp(map, osd))
  const markedDown = withOsds(map, stopped, ({ state }) => ({ state: state & ~OSD_STATE.UP }))
  const quorum = judgeQuorum(
    snapshot,
    markedDown,
    monitors,
    id < 0 ? [{ bucket: id, isOff: true, crush: map.crush }] : [],
  )
  const mayLoseSite = map.stretchMode.enabled && quorum.running.length < monitors.length
  const down = mayLoseSite
    ? mapOf(
        withTick(withCommands(copy, [{ prefix: 'osd down', ids: osds.map(String) }]).copy, quorum.running),
      )
    : markedDown
  const pgs = [...tracker.pgsOn(osds)]
  const out = markedOut(
    down,
    osds,
    pgs.map(({ poolId, seed }) => pgKey({ pool: poolId, seed })),
  )
  const placers = new Map([...choosers].map(([pool, choose]) => [pool, createPlacer(out, pool, choose)]))
  const place = ({ poolId, seed }: TrackedPg): Placement => placers.get(poolId)?.(seed) ?? NO_PLACEMENT
  // Marking OSDs out restores no copy at once, so the map in between adds no finding.
  return tracker.trial(out, pgs, place, () => {
    const capacity = checkCapacity(out)
    const all = [
      ...quorum.findings,
      ...pgFindings(tracker.risks),
      ...(stopped.length > 0 ? stopFindings(tracker) : []),
      ...undetectedFindings(copy.options, map, stopped, tracker),
      ...capacity.findings,
    ]
    const findings = [...new Map<string, Finding>(all.map((finding) => [finding.kind, finding])).values()]
    const { movedPgs, movedBytes } = tracker.totals
    return {
      ...capacity,
      name: map.crush.itemNames.get(id) ?? '',
      osds: osds.length,
      findings,
      verdict: verdictOf(findings),
      quorum,
      movedPgs,
      movedBytes: Math.max(0, Math.round(movedBytes)),
      inactivePgs: pgs.filter(({ state }) => !isServing(state.condition) && isServing(state.origin.condition))
        .length,
      unrecoveredPgs: pgs.filter(
        ({ poolId, state }) => countCopies(state.final) < (map.pools.get(poolId)?.size ?? 0),
      ).length,
    }
  })
}

const SEVERITIES: readonly ((failure: Failure) => number)[] = [
  ({ verdict }) => VERDICTS.indexOf(verdict),
  ({ quorum }) => VERDICTS.indexOf(verdictOf(quorum.findings)),
  ({ inactivePgs }) => inactivePgs,
  ({ fits }) => Number(fits === false),
  ({ unrecoveredPgs }) => unrecoveredPgs,
  ({ fullest }) => Math.round(1000 * (fullest?.ratio ?? 0)),
  ({ movedBytes }) => movedBytes,
  ({ movedPgs }) => movedPgs,
]

/** Errors: a message if the cluster has no bucket of that type with OSDs. */
export const surveyFailures = (
  snapshot: Snapshot,
  type: string,
  assumptions: Assumptions,
  onProgress?: OnProgress,
): E.Either<string, Survey> => {
  const { map, statistics } = snapshot
  const { crush } = map
  const typeOf = (id: number): string => crush.typeNames.get(typeOfItem(crush, id)) ?? ''
  const items = [...crush.itemNames.keys()].filter(
    (id) => !isShadowItem(crush, id) && devicesUnder(crush, id).some((osd) => osdExists(map, osd)),
  )
  const ids = items.filter((id) => typeOf(id) === type).sort((a, b) => Math.abs(a) - Math.abs(b))
  if (ids.length === 0)
    return E.left(
      `--each ${type}: no bucket of that type has OSDs; choose from: ${[...new Set(items.map(typeOf))].join(', ')}`,
    )
  return E.map((evidence: Evidence): Survey => {
    onProgress?.(0, ids.length)
    const choosers = primedChoosers(map)
    const tracker = new PgTracker(map, statistics)
    const checkCapacity = createCapacityCheck(snapshot, evidence.limits, tracker)
    const failures = ids.map((id, done) => {
      onProgress?.(done, ids.length)
      return judgeFailure(evidence, tracker, checkCapacity, choosers, id)
    })
    failures.sort((a, b) =>
      SEVERITIES.reduce((order, severityOf) => order || severityOf(b) - severityOf(a), 0),
    )
    return { snapshot, release: evidence.copy.release, type, failures }
  })(gatherEvidence(snapshot, assumptions))
}
