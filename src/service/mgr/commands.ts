/** Commands about the managers, in Ceph's order. */
import type { ServiceCommand } from '../command/command.ts'
import { mgrCountMetadata } from './command/count-metadata.ts'
import { mgrDump } from './command/dump.ts'
import { mgrFail } from './command/fail.ts'
import { mgrMetadata } from './command/metadata.ts'
import { mgrModuleDisable } from './command/module-disable.ts'
import { mgrModuleEnable } from './command/module-enable.ts'
import { mgrModuleForceDisable } from './command/module-force-disable.ts'
import { mgrModuleLs } from './command/module-ls.ts'
import { mgrServices } from './command/services.ts'
import { mgrSet } from './command/set.ts'
import { mgrStat } from './command/stat.ts'
import { mgrVersions } from './command/versions.ts'

export const MGR_COMMANDS: readonly ServiceCommand[] = [
  mgrStat,
  mgrDump,
  mgrFail,
  mgrModuleLs,
  mgrServices,
  mgrModuleEnable,
  mgrModuleDisable,
  mgrMetadata,
  mgrCountMetadata,
  mgrVersions,
  mgrSet,
  mgrModuleForceDisable,
]
