/** Commands of the health service, in Ceph's order; `health` itself is a command of the monitor. */
import type { ServiceCommand } from '../command/command.ts'
import { healthMute } from './command/mute.ts'
import { healthUnmute } from './command/unmute.ts'

export const HEALTH_COMMANDS: readonly ServiceCommand[] = [healthMute, healthUnmute]
