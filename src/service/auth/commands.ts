/** Commands about keys and their capabilities, in Ceph's order. */
import type { ServiceCommand } from '../command/command.ts'
import { authAdd } from './command/add.ts'
import { authCaps } from './command/caps.ts'
import { authClearPending } from './command/clear-pending.ts'
import { authCommitPending } from './command/commit-pending.ts'
import { authDumpKeys } from './command/dump-keys.ts'
import { authExport } from './command/export.ts'
import { fsAuthorize } from './command/fs-authorize.ts'
import { authGet } from './command/get.ts'
import { authGetKey, authPrintKey, authPrintKeyUnderscored } from './command/get-key.ts'
import { authGetOrCreate } from './command/get-or-create.ts'
import { authGetOrCreateKey } from './command/get-or-create-key.ts'
import { authGetOrCreatePending } from './command/get-or-create-pending.ts'
import { authImport } from './command/import.ts'
import { authList, authLs } from './command/ls.ts'
import { authDel, authRm } from './command/rm.ts'
import { authRotate } from './command/rotate.ts'
import { authWipeRotatingServiceKeys } from './command/wipe-rotating-service-keys.ts'

export const AUTH_COMMANDS: readonly ServiceCommand[] = [
  authExport,
  authGet,
  authGetKey,
  authPrintKey,
  authPrintKeyUnderscored,
  authList,
  authLs,
  authImport,
  authAdd,
  authRotate,
  authDumpKeys,
  authWipeRotatingServiceKeys,
  authGetOrCreateKey,
  authGetOrCreate,
  authGetOrCreatePending,
  authClearPending,
  authCommitPending,
  fsAuthorize,
  authCaps,
  authDel,
  authRm,
]
