/**
 * Handles the active manager's report, which arrives every two seconds: the PGMap digest, health checks, the service map, and
 * progress events. A part that is too large or malformed does not keep the others from being stored.
 *
 * Limits: BYTES_MAX for each part.
 * Differs (output): The monitor keeps 1 MiB of a manager's health checks, and says how many lines of details are missing. Ceph keeps all.
 * Source: ceph src/mon/MgrStatMonitor.cc preprocess_report, prepare_report.
 */
import * as E from 'fp-ts/lib/Either.js'
import { oneLine } from '#base/text.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { encodeHealthCheckMap, type HealthCheckMap } from '#ceph/codec/type/health.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import {
  decodePgMapDigest,
  encodePgMapDigest,
  type PgMapDigest,
} from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { decodeServiceMap, type ServiceMap } from '#ceph/map/service-map.ts'
import type { MMonMgrReport } from '#ceph/message/mon-mgr-report.ts'
import type { QueryResult, Request, ServicePendings, UpdateResult, Context } from '../contract.ts'
import { type Cut, fitting, noteIfFewer, textBytes } from '../message/cut.ts'
import { daemonNameOf } from '../message/sender.ts'
import { ignoreRequest, withLeftOut } from '../proposal/effects.ts'
import { updateAvailability } from './pool-availability.ts'
import type { MgrstatPending } from './state.ts'

/** The size limits of a report's parts. A cluster of 10,000 OSDs and 1,000 pools has a digest of less than 2 MiB. */
export const BYTES_MAX = { digest: 1 << 24, services: 1 << 24, health: 1 << 20, progress: 1 << 20 } as const
const PURGED_INTERVALS_MAX = 100_000
const SUMMARY_CHARS_MAX = 1024
/** Room for the fixed fields of a check or an event, and for the last line of details. */
const ITEM_BYTES = 64

/** Accepts reports only from the manager that is active in the map. */
export const preprocessReport = (context: Context, request: Request, { gid }: MMonMgrReport): QueryResult => {
  const { activeGid, activeName } = context.services.mgr.map
  const id = daemonNameOf(request.session)
  // A manager that does not send its global id is recognized by its name.
  return activeGid !== 0n && id === activeName && (gid === 0n || gid === activeGid)
    ? { _tag: 'NeedsUpdate' }
    : ignoreRequest(request)
}

export const prepareReport = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  report: MMonMgrReport,
): UpdateResult => {
  const noReply = { _tag: 'NoReply', request } as const
  const { mgrstat: pending } = pendings
  const digest = digestOf(report.digestBytes, pending.digest)
  const serviceMap = serviceMapOf(report.serviceMapBytes, pending.serviceMap)
  const health = fittingHealth(report.healthChecks)
  const events = [...report.progressEvents]
  const progress = fitting(
    events,
    BYTES_MAX.progress,
    ([id, { message }]) => ITEM_BYTES + textBytes(id + message),
  )
  const mgrstat: MgrstatPending = {
    ...pending,
    digest: digest.kept,
    serviceMap: serviceMap.kept,
    healthChecks: health.kept,
    progressEvents: new Map(progress),
    ...(context.release >= SINCE.poolAvailability
      ? { poolAvailability: updateAvailability(context, pending.poolAvailability ?? new Map(), digest.kept) }
      : {}),
  }
  const notes = [
    ...[digest, serviceMap, health].flatMap((part) => part.notes),
    ...noteIfFewer('progress events', events.length, progress.length),
  ]
  return withLeftOut(request, notes, {
    _tag: 'Prepared',
    pendings: { mgrstat },
    effects: [noReply],
    afterCommit: [],
  })
}

const keepPrevious = <A>(previous: A, what: string, why: string): Cut<A> => ({
  kept: previous,
  notes: [`the ${what} of its report ${why}; the previous one is kept`],
})

/** Only the purged snapshots can fill a digest. The manager repeats those that are left out, until an osdmap has them. */
const digestOf = (bytes: Buffer, previous: PgMapDigest): Cut<PgMapDigest> => {
  const decoded = decodeFrom(decodePgMapDigest, bytes)
  if (E.isLeft(decoded)) return keepPrevious(previous, 'digest', 'cannot be decoded')
  if (bytes.length <= BYTES_MAX.digest) return { kept: decoded.right, notes: [] }
  const pools = [...decoded.right.purgedSnaps]
  const intervalsMax = Math.floor(PURGED_INTERVALS_MAX / pools.length)
  const purgedSnaps = new Map(pools.map(([pool, intervals]) => [pool, intervals.slice(0, intervalsMax)]))
  const kept = { ...decoded.right, purgedSnaps }
  return toBytes((w) => encodePgMapDigest(w, kept)).length <= BYTES_MAX.digest
    ? { kept, notes: ['some purged snapshots of its report are left out'] }
    : keepPrevious(previous, 'digest', `has ${bytes.length} bytes, more than ${BYTES_MAX.digest}`)
}

const serviceMapOf = (bytes: Buffer, previous: ServiceMap): Cut<ServiceMap> => {
  // The manager sends an empty service map when the map has not changed.
  if (bytes.length === 0) return { kept: previous, notes: [] }
  if (bytes.length > BYTES_MAX.services)
    return keepPrevious(previous, 'service map', `has ${bytes.length} bytes, more than ${BYTES_MAX.services}`)
  const decoded = decodeFrom(decodeServiceMap, bytes)
  return E.isLeft(decoded)
    ? keepPrevious(previous, 'service map', 'cannot be decoded')
    : { kept: decoded.right, notes: [] }
}

/** Every check keeps its severity and count. They share the room for details, the shortest first, and a last line says what is missing. */
const fittingHealth = (checks: HealthCheckMap): Cut<HealthCheckMap> => {
  if (toBytes((w) => encodeHealthCheckMap(w, checks)).length <= BYTES_MAX.health)
    return { kept: checks, notes: [] }
  const heads = [...checks].map(
    ([code, check]) => [code, { ...check, summary: oneLine(check.summary, SUMMARY_CHARS_MAX) }] as const,
  )
  const headBytes = ([code, { summary }]: (typeof heads)[number]): number =>
    ITEM_BYTES + textBytes(code + summary)
  const listed = fitting(heads, BYTES_MAX.health / 2, headBytes)
  let room = BYTES_MAX.health - listed.reduce((sum, head) => sum + headBytes(head), 0)
  const kept = listed
    .toSorted(([, a], [, b]) => a.detail.length - b.detail.length)
    .map(([code, check], i) => {
      const detail = fitting(check.detail, room / (listed.length - i), textBytes)
      room -= detail.reduce((sum, line) => sum + textBytes(line), 0)
      const missing = check.detail.length - detail.length
      return [
        code,
        { ...check, detail: missing === 0 ? detail : [...detail, `and ${missing} more lines`] },
      ] as const
    })
  return {
    kept: new Map(kept),
    notes: [`the health checks of its report are cut to ${BYTES_MAX.health} bytes`],
  }
}
