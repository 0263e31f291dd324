/** The single list of all services of a monitor, keyed by store prefix. */
import { authService } from './auth/service.ts'
import { configService } from './config/service.ts'
import type { PaxosService, ServiceName, ServiceStates } from './contract.ts'
import { healthService } from './health/service.ts'
import { kvService } from './kv/service.ts'
import { logService } from './log/service.ts'
import { mdsmapService } from './mdsmap/service.ts'
import { mgrService } from './mgr/service.ts'
import { mgrstatService } from './mgrstat/service.ts'
import { monmapService } from './monmap/service.ts'
import { nvmeofgwService } from './nvmeofgw/service.ts'
import { osdmapService } from './osdmap/service.ts'

export const SERVICES: { readonly [N in ServiceName]: PaxosService<N> } = {
  mdsmap: mdsmapService,
  monmap: monmapService,
  osdmap: osdmapService,
  logm: logService,
  auth: authService,
  mgr: mgrService,
  mgrstat: mgrstatService,
  health: healthService,
  config: configService,
  kv: kvService,
  nvmeofgw: nvmeofgwService,
}

/** The services' states before a store is read. */
export const INITIAL_SERVICES: ServiceStates = {
  mdsmap: SERVICES.mdsmap.initial,
  monmap: SERVICES.monmap.initial,
  osdmap: SERVICES.osdmap.initial,
  logm: SERVICES.logm.initial,
  auth: SERVICES.auth.initial,
  mgr: SERVICES.mgr.initial,
  mgrstat: SERVICES.mgrstat.initial,
  health: SERVICES.health.initial,
  config: SERVICES.config.initial,
  kv: SERVICES.kv.initial,
  nvmeofgw: SERVICES.nvmeofgw.initial,
}
