/**
 * Health checks of file systems: failed or damaged ranks, too few daemons, too few standbys.
 *
 * Source: ceph src/mds/FSMap.cc FSMap::get_health_checks; src/mds/MDSMap.cc MDSMap::get_health_checks;
 *         src/mon/MDSMonitor.cc MDSMonitor::encode_pending, for the placeholders of a summary.
 */
import { byNumber } from '#base/ordered.ts'
import {
  HEALTH,
  type HealthCheck,
  type HealthCheckMap,
  type HealthSeverity,
} from '#ceph/codec/type/health.ts'
import type { Filesystem, FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { replacementFor } from '#ceph/map/fs-map/fs-map-query.ts'
import { MDSMAP_FLAG } from '#ceph/map/fs-map/mds-map.ts'
import { hasFlag, isDegraded, missingStandbys } from '#ceph/map/fs-map/mds-map-query.ts'

/** One detail line of a health check; findings with the same code are merged into one check. */
export interface Finding {
  readonly code: string
  readonly severity: number
  /** `%num%`, `%plurals%`, `%isorare%` and `%hasorhave%` depend on the number of details. */
  readonly summary: string
  readonly detail: string
}

const finding = (code: string, severity: HealthSeverity, summary: string, detail: string): Finding => ({
  code,
  severity,
  summary,
  detail,
})

const SUMMARY_SUBJECT = '%num% filesystem%plurals% %isorare%'

const filesystemFindings = (map: FsMap, fs: Filesystem): readonly Finding[] => {
  const { mdsMap } = fs
  const { fsName: name, damaged, failed, maxMds, in: ranks, up } = mdsMap
  const unreplaceableCount = [...failed].filter((rank) => replacementFor(map, fs, rank) === undefined).length
  const hadSnaps = (mdsMap.everAllowedFeatures & MDSMAP_FLAG.ALLOW_SNAPS) !== 0
  const candidates: readonly (readonly [boolean, Finding])[] = [
    [
      unreplaceableCount > 0,
      finding(
        'FS_WITH_FAILED_MDS',
        HEALTH.WARN,
        '%num% filesystem%plurals% %hasorhave% a failed mds daemon',
        `fs ${name} has ${unreplaceableCount} failed mds${unreplaceableCount > 1 ? 's' : ''}`,
      ),
    ],
    [
      isDegraded(mdsMap),
      finding('FS_DEGRADED', HEALTH.WARN, `${SUMMARY_SUBJECT} degraded`, `fs ${name} is degraded`),
    ],
    [
      ranks.size < maxMds,
      finding(
        'MDS_UP_LESS_THAN_MAX',
        HEALTH.WARN,
        `${SUMMARY_SUBJECT} online with fewer MDS than max_mds`,
        `fs ${name} has ${ranks.size} MDS online, but wants ${maxMds}`,
      ),
    ],
    [
      up.size === 0 && maxMds > 0,
      finding(
        'MDS_ALL_DOWN',
        HEALTH.ERR,
        `${SUMMARY_SUBJECT} offline`,
        `fs ${name} is offline because no MDS is active for it.`,
      ),
    ],
    [
      maxMds > 1 && hadSnaps && !hasFlag(mdsMap, MDSMAP_FLAG.ALLOW_MULTIMDS_SNAPS),
      finding(
        'MULTIMDS_WITH_OLDSNAPS',
        HEALTH.ERR,
        `${SUMMARY_SUBJECT} multi-active mds with old snapshots`,
        'multi-active mds while there are snapshots possibly created by pre-mimic MDS',
      ),
    ],
    [
      mdsMap.inlineDataEnabled,
      finding(
        'FS_INLINE_DATA_DEPRECATED',
        HEALTH.WARN,
        '%num% filesystem%plurals% with deprecated feature inline_data',
        `fs ${name} has deprecated feature inline_data enabled.`,
      ),
    ],
  ]
  return [
    ...[...damaged]
      .sort(byNumber)
      .map((rank) =>
        finding(
          'MDS_DAMAGE',
          HEALTH.ERR,
          '%num% mds daemon%plurals% damaged',
          `fs ${name} mds.${rank} is damaged`,
        ),
      ),
    ...candidates.flatMap(([holds, found]) => (holds ? [found] : [])),
  ]
}

const standbyFindings = ({ filesystems, standbyDaemons }: FsMap): readonly Finding[] => {
  const standbyCount = standbyDaemons.size
  const shortfall = Math.max(
    0,
    ...[...filesystems.values()].map((fs) => missingStandbys(fs.mdsMap, standbyCount)),
  )
  const summary = 'insufficient standby MDS daemons available'
  return shortfall === 0
    ? []
    : [
        finding(
          'MDS_INSUFFICIENT_STANDBY',
          HEALTH.WARN,
          summary,
          `have ${standbyCount}; want ${shortfall} more`,
        ),
      ]
}

const withPlaceholdersFilled = (summary: string, count: number): string =>
  summary
    .replaceAll('%num%', String(count))
    .replaceAll('%plurals%', count > 1 ? 's' : '')
    .replaceAll('%isorare%', count > 1 ? 'are' : 'is')
    .replaceAll('%hasorhave%', count > 1 ? 'have' : 'has')

const mergeFindings = (findings: readonly Finding[]): HealthCheckMap => {
  const checkOf = (code: string): HealthCheck => {
    const found = findings.filter((one) => one.code === code)
    const summary = found[0]?.summary ?? ''
    const severity = found.at(-1)?.severity ?? HEALTH.WARN
    const detail = found.map((one) => one.detail)
    return {
      severity,
      summary: withPlaceholdersFilled(summary, found.length),
      detail,
      count: BigInt(found.length),
    }
  }
  return new Map([...new Set(findings.map(({ code }) => code))].map((code) => [code, checkOf(code)]))
}

/** Returns the health checks of all file systems, merged with the findings that the daemons have `reported`. */
export const fsHealth = (map: FsMap, reported: readonly Finding[] = []): HealthCheckMap =>
  mergeFindings([
    ...reported,
    ...[...map.filesystems.values()].flatMap((fs) => filesystemFindings(map, fs)),
    ...standbyFindings(map),
  ])
