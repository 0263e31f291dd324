/** The worlds whose faults never heal. */
import type { Fields } from '../harness/contract/workload.ts'
import type { Random } from '../harness/random.ts'
import { stretchSetup } from './stretch-setup.ts'
import type { World } from './world.ts'

/** Waiting times are judged, so disks are fast, and options and limits are the defaults. */
export const lasting = (random: Random, seed: number): World => {
  const size = random.pick([3, 5, 5, 7])
  const setup = random.pick<readonly Fields[]>([
    [],
    [{ prefix: 'mon set election_strategy', strategy: 'connectivity' }],
    [
      { prefix: 'mon set election_strategy', strategy: 'disallow' },
      { prefix: 'mon add disallowed_leader', name: 'b' },
    ],
    size < 7 ? stretchSetup(size) : [],
  ])
  const simulation = { size, seed, writeMsMax: Array.from({ length: size }, () => 4), readMsMax: 0.2 }
  return { simulation, faults: ['lasting'], requests: 2, roundsShare: 0.04, setup }
}

/** The log is short and the chunks are small, so that a monitor which is out of the quorum soon needs a long full sync. */
export const second = (random: Random, seed: number): World => {
  const isStretched = random.chance(0.4)
  const size = random.pick(isStretched ? [3, 5, 5, 5] : [3, 3, 3, 5])
  const options = {
    paxos_min: '50',
    paxos_trim_min: '10',
    mon_sync_max_payload_keys: '5',
    mon_stretch_recovery_min_wait: '1',
  }
  const simulation = {
    size,
    seed,
    options,
    writeMsMax: Array.from({ length: size }, () => 4),
    readMsMax: 0.2,
  }
  return {
    simulation,
    faults: ['secondEvent'],
    requests: 2,
    roundsShare: 0.04,
    setup: isStretched ? stretchSetup(size) : [],
  }
}
