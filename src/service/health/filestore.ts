/**
 * OSD_FILESTORE: releases 17 and 18 warn of OSDs that use Filestore, which cannot run with release 18.
 *
 * Differs (timing): for the warning OSD_FILESTORE, Filestore OSDs are counted every five minutes. Ceph counts them for each new osdmap.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::check_for_filestore_osds; 18.2.7 has the check, 20.2.4 does not.
 */
import { HEALTH, type HealthCheck, type HealthCheckMap } from '#ceph/codec/type/health.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { Context } from '../contract.ts'
import { storedHealth } from './gather.ts'

const CODE = 'OSD_FILESTORE'

export const warnsOfFilestore = ({ release, options }: Context): boolean =>
  release >= SINCE.filestoreCheck &&
  release < SINCE.withoutFilestoreCheck &&
  options.bool('mon_warn_on_filestore_osds')

/** Returns the previous leader's count of Filestore OSDs. A new leader uses this count until it has read the metadata of all OSDs. */
export const filestoreCountOf = (checks: HealthCheckMap): number => Number(checks.get(CODE)?.count ?? 0n)

export const filestoreHealth = (
  context: Context,
  count: number,
): readonly (readonly [code: string, check: HealthCheck])[] => {
  // If the previous leader was a Ceph monitor, its check stays among the osdmap's checks until the next epoch, and is not raised twice.
  if (count === 0 || !warnsOfFilestore(context) || storedHealth(context.store, 'osdmap').has(CODE)) return []
  const fact = `${count} osd(s) ${count === 1 ? 'is' : 'are'} running Filestore`
  const detail = [`${fact}, which release 18 no longer supports: redeploy them with BlueStore`]
  return [[CODE, { severity: HEALTH.WARN, summary: `${fact} [Deprecated]`, detail, count: BigInt(count) }]]
}
