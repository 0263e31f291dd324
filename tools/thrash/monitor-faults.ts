/** The faults of monitors. */
import { execFileSync } from 'node:child_process'
import { cpSync, rmSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { dropPackets } from '../harness/real/network.ts'
import { startMonitor } from './cluster.ts'
import { hostOf } from './layout.ts'
import { type Fault, freeze, kill, type Repairs, type Scene } from './scene.ts'

export interface MonitorFault extends Fault {
  /** Whether it may come with the loss of a site, after which the quorum needs every other monitor. */
  readonly suitsLostSite?: true
}

const SLOW_SYNC_MS = 150
const LOST_PACKETS_PERCENT = 10
/** RocksDB reserves about a quarter of this for each of its logs. */
const FREE_MIB = 128
/** The next monitor fails at once, during the election, or after it. */
const GAPS_MS = [0, 500, 5000]

const losePackets = ({ layout, say, monitor }: Scene, percent?: number): Repairs => {
  say(`mon.${monitor} loses ${percent ?? 100} % of the packets from its peers`)
  const peers = layout.monitors.filter((peer) => peer !== monitor).map((peer) => hostOf(layout, peer))
  return [dropPackets(hostOf(layout, monitor), peers, percent)]
}

const delaySyncs = ({ processes, say, monitor }: Scene): Repairs => {
  say(`each fsync of mon.${monitor} takes ${SLOW_SYNC_MS} ms`)
  const delay = ['--trace=fsync,fdatasync', `--inject=fsync,fdatasync:delay_exit=${SLOW_SYNC_MS}ms`]
  processes.start('strace', ['strace', ['-f', ...delay, '-p', String(processes.pidOf(`mon.${monitor}`))]])
  return [() => processes.stop(['strace'], 'SIGTERM')]
}

const restartAll = async (scene: Scene): Promise<Repairs> => {
  const names = scene.layout.monitors.map((name) => `mon.${name}`)
  for (const restart of await kill(scene, names)) restart()
  return []
}

/** One monitor after the other is killed or frozen, until no majority is left. */
const loseQuorum = async (scene: Scene): Promise<Repairs> => {
  const { layout, random, monitor } = scene
  const others = random.shuffled(layout.monitors.filter((name) => name !== monitor))
  const repairs: Repairs[] = []
  for (const name of [monitor, ...others.slice(others.length / 2)].map((one) => `mon.${one}`)) {
    repairs.push(random.chance(0.5) ? await kill(scene, [name]) : freeze(scene, name))
    await sleep(random.pick(GAPS_MS))
  }
  return repairs.flat()
}

/** Moves a monitor's store to a file system that has little room beyond it. */
const shrinkDisk = async ({ processes, quorum, say, monitor }: Scene): Promise<Repairs> => {
  const [name, data] = [`mon.${monitor}`, quorum.dataDirectory(monitor)]
  const moveStore = async (changeDisk: () => unknown): Promise<void> => {
    await processes.stop([name], 'SIGTERM')
    cpSync(data, `${data}.copy`, { recursive: true })
    changeDisk()
    cpSync(`${data}.copy`, data, { recursive: true })
    rmSync(`${data}.copy`, { recursive: true })
    processes.start(name)
  }
  say(`${name} restarts with ${FREE_MIB} MiB free`)
  await moveStore(() => {
    const usedMib = Number.parseInt(execFileSync('du', ['-sm', data], { encoding: 'utf8' }), 10)
    rmSync(`${data}/store.db`, { recursive: true })
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${usedMib + FREE_MIB}m`, 'none', data])
  })
  return [() => moveStore(() => execFileSync('umount', [data]))]
}

/** Ceph's monitor takes a store over for one round. */
const takeBack = async (scene: Scene): Promise<Repairs> => {
  const { monitor, release, processes, say } = scene
  say(`mon.${monitor} restarts as ceph-mon`)
  await processes.stop([`mon.${monitor}`], 'SIGTERM')
  startMonitor(scene, monitor, release.programs)
  return [() => processes.stop([`mon.${monitor}`], 'SIGTERM').then(() => startMonitor(scene, monitor))]
}

export const MONITOR_FAULTS: readonly MonitorFault[] = [
  { name: 'kill-mon', inject: (scene) => kill(scene, [`mon.${scene.monitor}`]) },
  { name: 'freeze-mon', inject: (scene) => freeze(scene, `mon.${scene.monitor}`) },
  { name: 'isolate-mon', inject: losePackets },
  { name: 'lossy-mon', suitsLostSite: true, inject: (scene) => losePackets(scene, LOST_PACKETS_PERCENT) },
  { name: 'slow-mon', suitsLostSite: true, inject: delaySyncs },
  { name: 'restart-mons', suitsLostSite: true, inject: restartAll },
  { name: 'lose-quorum', isOutage: true, inject: loseQuorum },
  { name: 'small-disk', suitsLostSite: true, inject: shrinkDisk },
  // Ceph's monitor fails with `hasClassAndLatePool` when a site is lost.
  { name: 'take-back', inject: takeBack },
]
