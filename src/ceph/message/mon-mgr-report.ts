import { decodeHealthCheckMap, encodeHealthCheckMap, type HealthCheckMap } from '../codec/type/health.ts'
import {
  decodeProgressEvents,
  encodeProgressEvents,
  type ProgressEvents,
} from '../codec/type/progress-event.ts'
import { messageCodec } from './codec.ts'
import { decodePaxosPrefix, encodePaxosPrefix } from './paxos-prefix.ts'
import { PRIORITY } from './raw.ts'

/**
 * The active manager's PGMapDigest, health checks, service map and progress events.
 *
 * Grammar: paxos prefix, health_check_map_t, blob ServiceMap, map string → ProgressEvent (2), u64 gid (3); data is
 *          a PGMapDigest. A number in brackets is the first version that has the field.
 * Source: ceph src/messages/MMonMgrReport.h.
 */
export interface MMonMgrReport {
  readonly _tag: 'MMonMgrReport'
  readonly version: bigint
  readonly healthChecks: HealthCheckMap
  /** An encoded ServiceMap; empty when it has not changed. */
  readonly serviceMapBytes: Buffer
  readonly progressEvents: ProgressEvents
  /** The manager's global id; 0 before message version 3. */
  readonly gid: bigint
  /** An encoded PGMapDigest. */
  readonly digestBytes: Buffer
}

export const MMonMgrReport = messageCodec<MMonMgrReport>({
  name: 'MMonMgrReport',
  type: 0x706,
  version: 3,
  compat: 1,
  oldest: 2,
  priority: PRIORITY.default,
  decode: (r, { version, data }) => ({
    _tag: 'MMonMgrReport',
    version: decodePaxosPrefix(r),
    healthChecks: decodeHealthCheckMap(r),
    serviceMapBytes: r.blob(),
    progressEvents: decodeProgressEvents(r),
    gid: version >= 3 ? r.u64() : 0n,
    digestBytes: data,
  }),
  encode: (w, m) => {
    encodePaxosPrefix(w, m.version)
    encodeHealthCheckMap(w, m.healthChecks)
    w.blob(m.serviceMapBytes)
    encodeProgressEvents(w, m.progressEvents)
    w.u64(m.gid)
  },
  data: (m) => m.digestBytes,
})
