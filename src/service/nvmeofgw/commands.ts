/** Commands about NVMe-oF gateways, in Ceph's order. */
import type { ServiceCommand } from '../command.ts'
import { nvmeGwListeners } from './command/listeners.ts'
import { UNSUPPORTED_COMMANDS } from './command/not-served.ts'
import { nvmeGwShow } from './command/show.ts'

export const NVMEOFGW_COMMANDS: readonly ServiceCommand[] = [
  nvmeGwShow,
  nvmeGwListeners,
  ...UNSUPPORTED_COMMANDS,
]
