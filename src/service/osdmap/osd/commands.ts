/** Commands about OSDs, in Ceph's order. */
import type { ServiceCommand } from '#service/command/command.ts'
import { osdForceHealthyStretchMode } from '../stretch/command/force-healthy.ts'
import { osdForceRecoveryStretchMode } from '../stretch/command/force-recovery.ts'
import { osdCountMetadata } from './command/osd-count-metadata.ts'
import { osdCreate } from './command/osd-create.ts'
import { osdDestroyActual } from './command/osd-destroy-actual.ts'
import { osdDown } from './command/osd-down.ts'
import { osdFind } from './command/osd-find.ts'
import { osdIn } from './command/osd-in.ts'
import { osdLost } from './command/osd-lost.ts'
import { osdMetadata } from './command/osd-metadata.ts'
import { osdNew } from './command/osd-new.ts'
import { osdNumaStatus } from './command/osd-numa-status.ts'
import { osdOut } from './command/osd-out.ts'
import { osdPrimaryAffinity } from './command/osd-primary-affinity.ts'
import { osdPurgeActual } from './command/osd-purge-actual.ts'
import { osdPurgeNew } from './command/osd-purge-new.ts'
import { osdReweight } from './command/osd-reweight.ts'
import { osdReweightn } from './command/osd-reweightn.ts'
import { osdRm } from './command/osd-rm.ts'
import { osdStop } from './command/osd-stop.ts'
import { osdTree } from './command/osd-tree.ts'
import { osdTreeFrom } from './command/osd-tree-from.ts'
import { osdVersions } from './command/osd-versions.ts'

export const OSD_COMMANDS: readonly ServiceCommand[] = [
  osdTree,
  osdTreeFrom,
  osdFind,
  osdMetadata,
  osdCountMetadata,
  osdVersions,
  osdNumaStatus,
  osdDown,
  osdStop,
  osdOut,
  osdIn,
  osdRm,
  osdReweight,
  osdReweightn,
  osdPrimaryAffinity,
  osdDestroyActual,
  osdPurgeNew,
  osdPurgeActual,
  osdLost,
  osdCreate,
  osdNew,
  osdForceHealthyStretchMode,
  osdForceRecoveryStretchMode,
]
