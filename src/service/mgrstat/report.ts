/**
 * Handles the active manager's report, which arrives every two seconds: the PGMap digest, health checks, the service map, and
 * progress events. A report is accepted as a whole or not at all.
 *
 * Limits: BYTES_MAX for each part.
 * Source: ceph src/mon/MgrStatMonitor.cc preprocess_report, prepare_report.
 */
import * as E from 'fp-ts/lib/Either.js'
import { decodeFrom } from '../../codec/reader.ts'
import { toBytes } from '../../codec/writer.ts'
import { encodeHealthCheckMap } from '../../codec/type/health.ts'
import { decodePgMapDigest } from '../../map/pg-map-digest/pg-map-digest.ts'
import { encodeProgressEvents } from '../../codec/type/progress-event.ts'
import { SINCE } from '../../map/release-rule.ts'
import { decodeServiceMap } from '../../map/service-map.ts'
import type { MMonMgrReport } from '../../message/mon-mgr-report.ts'
import type { QueryResult, Request, ServicePendings, UpdateResult, Context } from '../contract.ts'
import { ignoreRequest, rejectAsInvalid } from '../effects.ts'
import { updateAvailability } from './pool-availability.ts'
import type { MgrstatPending } from './state.ts'
import { daemonNameOf } from '../sender.ts'

/** The size limits of a report's parts. A cluster of 10,000 OSDs and 1,000 pools has a digest of less than 2 MiB. */
export const BYTES_MAX = { digest: 1 << 24, services: 1 << 22, health: 1 << 20, progress: 1 << 20 } as const

/** Accepts reports only from the manager that is active in the map. */
export const preprocessReport = (context: Context, request: Request, { gid }: MMonMgrReport): QueryResult => {
  const { activeGid, activeName } = context.committed.mgr.map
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
  const next = withReport(context, pendings.mgrstat, report)
  return E.isRight(next)
    ? { _tag: 'Prepared', pendings: { mgrstat: next.right }, effects: [noReply], afterCommit: [] }
    : rejectAsInvalid(request, next.left)
}

const withReport = (
  context: Context,
  pending: MgrstatPending,
  m: MMonMgrReport,
): E.Either<string, MgrstatPending> => {
  const lengths: Readonly<Record<keyof typeof BYTES_MAX, number>> = {
    digest: m.digestBytes.length,
    services: m.serviceMapBytes.length,
    health: toBytes((w) => encodeHealthCheckMap(w, m.healthChecks)).length,
    progress: toBytes((w) => encodeProgressEvents(w, m.progressEvents)).length,
  }
  for (const part of ['digest', 'services', 'health', 'progress'] as const)
    if (lengths[part] > BYTES_MAX[part])
      return E.left(
        `the ${part} section of its report is ${lengths[part]} bytes long; the limit is ${BYTES_MAX[part]}`,
      )
  const digest = decodeFrom(decodePgMapDigest, m.digestBytes)
  if (E.isLeft(digest)) return E.left('the digest of its report cannot be decoded')
  // The manager sends an empty service map when the map has not changed.
  const services =
    m.serviceMapBytes.length === 0
      ? E.right(pending.serviceMap)
      : decodeFrom(decodeServiceMap, m.serviceMapBytes)
  if (E.isLeft(services)) return E.left('the service map of its report cannot be decoded')
  return E.right({
    ...pending,
    digest: digest.right,
    serviceMap: services.right,
    healthChecks: m.healthChecks,
    progressEvents: m.progressEvents,
    ...(context.release >= SINCE.poolAvailability
      ? { poolAvailability: updateAvailability(context, pending.poolAvailability ?? new Map(), digest.right) }
      : {}),
  })
}
