/** Commands about NVMe-oF gateways, in Ceph's order. */
import type { ServiceCommand } from '../command/command.ts'
import { nvmeGwCreate } from './command/create.ts'
import { nvmeGwDelete } from './command/delete.ts'
import { nvmeGwDisasterClear, nvmeGwDisasterSet } from './command/disaster.ts'
import { nvmeGwDisable, nvmeGwEnable } from './command/enable.ts'
import { nvmeGwListeners } from './command/listeners.ts'
import { nvmeGwSet } from './command/set.ts'
import { nvmeGwSetLocation } from './command/set-location.ts'
import { nvmeGwShow, nvmeGwShowAll } from './command/show.ts'

export const NVMEOFGW_COMMANDS: readonly ServiceCommand[] = [
  nvmeGwCreate,
  nvmeGwDelete,
  nvmeGwShow,
  nvmeGwShowAll,
  nvmeGwListeners,
  nvmeGwEnable,
  nvmeGwDisable,
  nvmeGwSetLocation,
  nvmeGwDisasterSet,
  nvmeGwDisasterClear,
  nvmeGwSet,
]
