/** Commands about pools, in Ceph's order. */
import type { ServiceCommand } from '#service/command/command.ts'
import { osdLspools } from './command/lspools.ts'
import { poolApplicationDisable } from './command/pool-application-disable.ts'
import { poolApplicationEnable } from './command/pool-application-enable.ts'
import { poolApplicationGet } from './command/pool-application-get.ts'
import { poolApplicationRm } from './command/pool-application-rm.ts'
import { poolApplicationSet } from './command/pool-application-set.ts'
import { poolAvailabilityStatus } from './command/pool-availability-status.ts'
import { poolClearAvailabilityStatus } from './command/pool-clear-availability-status.ts'
import { poolCreate } from './command/pool-create.ts'
import { poolForceRemoveSnap } from './command/pool-force-remove-snap.ts'
import { poolGet } from './command/pool-get.ts'
import { poolGetQuota } from './command/pool-get-quota.ts'
import { poolLs } from './command/pool-ls.ts'
import { poolMksnap } from './command/pool-mksnap.ts'
import { poolRename } from './command/pool-rename.ts'
import { poolDelete, poolRm } from './command/pool-rm.ts'
import { poolRmsnap } from './command/pool-rmsnap.ts'
import { poolSet } from './command/pool-set.ts'
import { poolSetQuota } from './command/pool-set-quota.ts'
import { poolStretchSet } from './command/pool-stretch-set.ts'
import { poolStretchShow } from './command/pool-stretch-show.ts'
import { poolStretchUnset, poolStretchUnsetSquid } from './command/pool-stretch-unset.ts'

export const POOL_COMMANDS: readonly ServiceCommand[] = [
  osdLspools,
  poolMksnap,
  poolRmsnap,
  poolLs,
  poolCreate,
  poolDelete,
  poolRm,
  poolRename,
  poolGet,
  poolSet,
  poolSetQuota,
  poolGetQuota,
  poolApplicationEnable,
  poolApplicationDisable,
  poolApplicationSet,
  poolApplicationRm,
  poolApplicationGet,
  poolForceRemoveSnap,
  poolStretchShow,
  poolStretchSet,
  poolStretchUnset,
  poolStretchUnsetSquid,
  poolAvailabilityStatus,
  poolClearAvailabilityStatus,
]
