/**
 * Judges the failure of each CRUSH bucket of a type: as `down NAME` does, and then as `out NAME` does, but with one pass over all PGs for
 * all buckets.
 */
import * as E from 'fp-ts/lib/Either.js'
import { finishWork } from '#base/work.ts'
import { type PgKey, pgKey } from '#ceph/codec/type/pg-key.ts'
import { cachingChooser } from '#ceph/map/crush/choice-cache.ts'
import { isOsd } from '#ceph/map/crush/crush-map.ts'
import { devicesUnder, isShadowItem, typeOfItem } from '#ceph/map/crush/location.ts'
import { withCleanUpmaps } from '#ceph/map/osd-map/clean-upmaps.ts'
import { OSD_STATE, OSD_WEIGHT_OUT } from '#ceph/map/osd-map/constant.ts'
import { emptyIncremental } from '#ceph/map/osd-map/incremental.ts'
import { type Osd, osdExists, osdIsUp, type OsdMap, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { createPlacer, NO_PLACEMENT, type Placement } from '#ceph/map/osd-map/placement.ts'
import type { Context } from '#service/contract.ts'
import { canMarkOut } from '#service/osdmap/osd/may-mark.ts'
import { countCopies, filterCopies, isServing } from './availability.ts'
import { snapshotCaveats } from './caveats.ts'
import { mapOf, withCommands, withTick } from './copy.ts'
import type { Snapshot } from './dumps.ts'
import {
  type Assumptions,
  type OnProgress,
  rehearse,
  type WhatifRequest,
  type WhatifResult,
} from './evaluate.ts'
import { truncatedList } from './name-list.ts'
import { switchedOff, targetOfItem } from './power.ts'
import type { CapacityReport } from './verdict/capacity.ts'
import { degradedModeFindings } from './verdict/degraded-mode.ts'
import { type Finding, type Verdict, verdictOf, VERDICTS } from './verdict/finding.ts'
import { type Evidence, type Judge, outageFindings } from './verdict/judge.ts'
import { judgeQuorum, type QuorumReport } from './verdict/monitors.ts'
import { existingOutages } from './verdict/outages.ts'
import { pgFindings } from './verdict/pg-state.ts'
import type { TrackedPg } from './verdict/pg-tracker.ts'

export interface Failure extends Omit<CapacityReport, 'crowded'> {
  readonly name: string
  readonly osds: number
  /** The worse of the two verdicts: for I/O at once, and for the recovery, which is undefined if noout keeps the OSDs in. */
  readonly verdict: Verdict
  readonly ioVerdict: Verdict
  readonly recoveryVerdict: Verdict | undefined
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
  /** The steps that come first. If the last was refused, there are no failures. */
  readonly replies: WhatifResult['replies']
  /** Worst first. */
  readonly failures: readonly Failure[]
  readonly outages: readonly string[]
  readonly caveats: readonly string[]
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

/** The placement of a PG once OSDs are down, for which CRUSH is not needed. */
const placeWithout = (map: OsdMap, { poolId, state }: TrackedPg): Placement => {
  const pool = map.pools.get(poolId)
  if (pool === undefined) return NO_PLACEMENT
  const [up = [], acting = []] = [state.up, state.acting].map((set) =>
    filterCopies(pool, set, (osd) => osdIsUp(map, osd)),
  )
  return { ...NO_PLACEMENT, up, acting: acting.some(isOsd) ? acting : up }
}

/** The outages of PGs that recovery does not end. */
const LASTING_RISKS = ['unmapped', 'down', 'inactive']

/** Of findings of one kind, the last is kept. */
const distinct = (findings: readonly Finding[]): readonly Finding[] => [
  ...new Map(findings.map((finding) => [finding.kind, finding])).values(),
]

const judgeFailure = (
  evidence: Evidence,
  copy: Context,
  judge: Judge,
  choosers: Choosers,
  id: number,
): Failure => {
  const [map, { tracker }, { snapshot }] = [mapOf(copy), judge, evidence]
  const target = targetOfItem(judge.power, map, id)
  const [{ osds }, power] = [target, switchedOff(judge.power, map, target)]
  const stopped = osds.filter((osd) => osdIsUp(map, osd))
  const markedDown = withOsds(map, stopped, ({ state }) => ({ state: state & ~OSD_STATE.UP }))
  const quorum = judgeQuorum(snapshot, markedDown, power)
  const mayLoseSite = map.stretchMode.enabled && quorum.running.length < copy.monmap.ranks.length
  const down = mayLoseSite
    ? mapOf(
        withTick(withCommands(copy, [{ prefix: 'osd down', ids: osds.map(String) }]).copy, quorum.running),
      )
    : markedDown
  const pgs = [...tracker.pgsOn(osds)]
  const atOnce = tracker.trial(
    down,
    pgs,
    (pg) => placeWithout(down, pg),
    () => [
      ...evidence.findings,
      ...judge.found,
      ...quorum.findings,
      ...degradedModeFindings(map, down),
      ...pgFindings(tracker.risks),
      ...outageFindings(evidence, tracker, power, [map, down], stopped, id < 0 ? 'power' : 'process'),
    ],
  )
  // Only the flags count here. The ratio that stops the monitor does not stop an operator who gives the OSDs up.
  const leaving = osds.filter((osd) => canMarkOut(copy.options, map, -Infinity, osd))
  const keys = pgs.map(({ poolId, seed }) => pgKey({ pool: poolId, seed }))
  const out = markedOut(down, leaving.length === 0 ? osds : leaving, keys)
  const placers = new Map([...choosers].map(([pool, choose]) => [pool, createPlacer(out, pool, choose)]))
  const place = ({ poolId, seed }: TrackedPg): Placement => placers.get(poolId)?.(seed) ?? NO_PLACEMENT
  return tracker.trial(out, pgs, place, () => {
    const { fits, fullest, findings: ofSpace } = judge.checkCapacity(out)
    const later = leaving.length === 0 ? [] : [...pgFindings(tracker.risks), ...ofSpace]
    const findings = distinct([...atOnce, ...later])
    const added = later.filter(({ kind }) => !atOnce.some((finding) => finding.kind === kind))
    const lasting = pgFindings(new Map([...tracker.risks].filter(([risk]) => LASTING_RISKS.includes(risk))))
    const { movedPgs, movedBytes } = tracker.totals
    return {
      name: map.crush.itemNames.get(id) ?? '',
      osds: osds.length,
      findings,
      verdict: verdictOf(findings),
      ioVerdict: verdictOf(atOnce),
      recoveryVerdict:
        leaving.length === 0 ? undefined : verdictOf([...added, ...lasting, ...quorum.findings]),
      quorum,
      fits,
      fullest,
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
  ({ ioVerdict }) => VERDICTS.indexOf(ioVerdict),
  ({ quorum }) => VERDICTS.indexOf(verdictOf(quorum.findings)),
  ({ inactivePgs }) => inactivePgs,
  ({ fits }) => Number(fits === false),
  ({ unrecoveredPgs }) => unrecoveredPgs,
  ({ fullest }) => Math.round(1000 * (fullest?.ratio ?? 0)),
  ({ movedBytes }) => movedBytes,
  ({ movedPgs }) => movedPgs,
]

/** The OSDs or buckets of a type. Errors: a message if there is none with OSDs. */
const itemsOfType = (map: OsdMap, type: string): E.Either<string, readonly number[]> => {
  const { crush } = map
  const typeOf = (id: number): string => crush.typeNames.get(typeOfItem(crush, id)) ?? ''
  const items = [...crush.itemNames.keys()].filter(
    (id) => !isShadowItem(crush, id) && devicesUnder(crush, id).some((osd) => osdExists(map, osd)),
  )
  const ids = items.filter((id) => typeOf(id) === type).sort((a, b) => Math.abs(a) - Math.abs(b))
  if (items.length === 0) return E.left(`--each ${type}: the cluster has no OSDs in its CRUSH map`)
  return ids.length > 0
    ? E.right(ids)
    : E.left(
        `--each ${type}: no bucket of that type has OSDs; choose from: ${[...new Set(items.map(typeOf))].join(', ')}`,
      )
}

const machineCaveats = ({ power: { machines } }: Evidence, type: string): readonly string[] => {
  const others = machines.places
    .filter(
      ({ unknown, machines: [machine] }) =>
        type === 'host' && unknown !== 'all' && machine?.osds.length === 0,
    )
    .map(({ daemon }) => daemon)
  return [
    ...machines.assumptions,
    ...(others.length === 0
      ? []
      : [`Machines without OSDs have no row; ask \`down NAME\` for ${truncatedList(others)}.`]),
  ]
}

/** Runs the steps of `request`, if it has any, and then judges each failure. Errors: a message for an invalid step or type. */
export const surveyFailures = (
  snapshot: Snapshot,
  type: string,
  request: Assumptions & Partial<WhatifRequest>,
  onProgress?: OnProgress,
): E.Either<string, Survey> =>
  E.flatMap(rehearse(snapshot, request), ({ evidence, replies, copy, judge }) => {
    const [map, common] = [mapOf(copy), { snapshot, release: copy.release, type, replies }]
    if (judge === undefined) return E.right({ ...common, failures: [], outages: [], caveats: [] })
    return E.map((ids: readonly number[]): Survey => {
      onProgress?.(0, ids.length)
      const choosers = primedChoosers(map)
      const failures = ids.map((id, done) => {
        onProgress?.(done, ids.length)
        return judgeFailure(evidence, copy, judge, choosers, id)
      })
      failures.sort((a, b) =>
        SEVERITIES.reduce((order, severityOf) => order || severityOf(b) - severityOf(a), 0),
      )
      const caveats = [
        ...snapshotCaveats(snapshot, copy),
        ...judge.caveats,
        ...(ids.some((id) => id < 0) ? machineCaveats(evidence, type) : []),
      ]
      return { ...common, failures, caveats, outages: existingOutages(snapshot, map, judge.tracker) }
    })(itemsOfType(map, type))
  })
