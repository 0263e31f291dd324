/** Commands of the cluster log, in Ceph's order. */
import type { ServiceCommand } from '../command/command.ts'
import { logLast } from './command/last.ts'
import { log } from './command/log.ts'

export const LOG_COMMANDS: readonly ServiceCommand[] = [log, logLast]
