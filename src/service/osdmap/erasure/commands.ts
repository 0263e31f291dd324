/** Commands about erasure code profiles, in Ceph's order. */
import type { ServiceCommand } from '#service/command/command.ts'
import { erasureCodeProfileGet } from './command/erasure-code-profile-get.ts'
import { erasureCodeProfileLs } from './command/erasure-code-profile-ls.ts'
import { erasureCodeProfileRm } from './command/erasure-code-profile-rm.ts'
import { erasureCodeProfileSet } from './command/erasure-code-profile-set.ts'

export const ERASURE_COMMANDS: readonly ServiceCommand[] = [
  erasureCodeProfileSet,
  erasureCodeProfileGet,
  erasureCodeProfileRm,
  erasureCodeProfileLs,
]
