/** What the faults of a round share, and the ways in which a process or a link fails. */
import type { Random } from '../harness/random.ts'
import { dropPackets } from '../harness/real/network.ts'
import type { Cluster } from './cluster.ts'
import { hostOf, hostOfDaemon } from './layout.ts'
import type { Roles } from './observe.ts'

export interface Scene extends Cluster, Roles {
  readonly random: Random
  readonly say: (text: string) => void
  /** The monitor that has the fault of this round. */
  readonly monitor: string
  /** The only OSD that fails or is marked down or out in this round. With two, an erasure-coded PG could be inactive by right. */
  readonly osd: number
  /** Collects the daemons that are killed, frozen, or marked down by a command. All others count as living. */
  readonly victims: Set<string>
  /** Collects the living daemons that cannot reach the monitors. */
  readonly unheard: Set<string>
}

/** The repairs of a round run independently, each after a delay of its own. */
export type Repairs = readonly (() => unknown)[]

export interface Fault {
  readonly name: string
  /** Whether clients may have to wait until the repair. */
  readonly isOutage?: true
  readonly inject: (scene: Scene) => Repairs | Promise<Repairs>
}

export const kill = async (
  { processes, say, victims }: Scene,
  names: readonly string[],
  signal: NodeJS.Signals = 'SIGKILL',
): Promise<Repairs> => {
  say(`${signal} for ${names.join(', ')}`)
  for (const name of names) victims.add(name)
  await processes.stop(names, signal)
  return [() => names.map((name) => processes.start(name))]
}

export const freeze = ({ processes, say, victims }: Scene, name: string): Repairs => {
  victims.add(name)
  say(`SIGSTOP for ${name}`)
  process.kill(processes.pidOf(name), 'SIGSTOP')
  return [() => process.kill(processes.pidOf(name), 'SIGCONT')]
}

/** Cuts the links between daemons and all monitors. The daemons still reach each other and their clients. */
export const cutOff = ({ layout, say, unheard }: Scene, names: readonly string[]): Repairs => {
  say(`no monitor is reached by ${names.join(', ')}`)
  const monitors = layout.monitors.map((monitor) => hostOf(layout, monitor))
  return names.map((name) => {
    unheard.add(name)
    const host = hostOfDaemon(name)
    const ends = [dropPackets(host, monitors), ...monitors.map((monitor) => dropPackets(monitor, [host]))]
    return () => {
      for (const end of ends) end()
      say(`${name} reaches the monitors again`)
    }
  })
}
