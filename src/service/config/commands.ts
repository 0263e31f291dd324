/** Commands of the configuration database, in Ceph's order. */
import type { ServiceCommand } from '../command/command.ts'
import { configAssimilateConf } from './command/assimilate-conf.ts'
import { configDump } from './command/dump.ts'
import { configGenerateMinimalConf } from './command/generate-minimal-conf.ts'
import { configGet } from './command/get.ts'
import { configHelp } from './command/help.ts'
import { configLog } from './command/log.ts'
import { configLs } from './command/ls.ts'
import { configReset } from './command/reset.ts'
import { configRm } from './command/rm.ts'
import { configSet } from './command/set.ts'

export const CONFIG_COMMANDS: readonly ServiceCommand[] = [
  configSet,
  configRm,
  configGet,
  configDump,
  configHelp,
  configLs,
  configAssimilateConf,
  configLog,
  configReset,
  configGenerateMinimalConf,
]
