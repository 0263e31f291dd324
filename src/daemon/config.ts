/** Builds the configuration that the core receives once, at startup. */
import { MONITOR_LIMITS } from '#monitor/core/limits.ts'
import type { MonitorConfig } from '#monitor/core/state.ts'
import type { MonitorSetup } from './setup.ts'
import type { System } from './system.ts'

export const createMonitorConfig = (
  { startOfClocks, limits }: System,
  { options, monmap, addrs, movedFrom, hosts, location, keyring, metadata }: MonitorSetup,
): MonitorConfig => ({
  name: options.identity.id,
  fsid: monmap.fsid,
  addrs,
  movedFrom,
  hosts,
  location,
  options,
  keyring,
  metadata,
  ...startOfClocks(),
  trace: options.string('monclave_trace') !== '',
  // Recordings contain this configuration. The default limits are omitted, so that a replay uses the defaults of the replaying code.
  ...(limits.monitor === MONITOR_LIMITS ? {} : { limits: limits.monitor }),
})
