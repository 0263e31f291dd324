/** Commands of the config-key store, in Ceph's order. */
import type { ServiceCommand } from '../command/command.ts'
import { configKeyDump } from './command/dump.ts'
import { configKeyExists } from './command/exists.ts'
import { configKeyGet } from './command/get.ts'
import { configKeyList, configKeyLs } from './command/ls.ts'
import { configKeyDel, configKeyRm } from './command/rm.ts'
import { configKeyPut, configKeySet } from './command/set.ts'

export const KV_COMMANDS: readonly ServiceCommand[] = [
  configKeyGet,
  configKeySet,
  configKeyPut,
  configKeyDel,
  configKeyRm,
  configKeyExists,
  configKeyList,
  configKeyLs,
  configKeyDump,
]
