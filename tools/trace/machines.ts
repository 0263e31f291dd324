/** Three monitors, each with its own network namespace and clocks. Ceph's programs are not needed. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { decodeMonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import {
  createCluster,
  type LocalCluster,
  type LocalMonitor,
  mkfsOptions,
  LOCAL_DEFAULTS,
} from '#toolkit/launch/local-cluster.ts'
import { type Client, connect } from '#toolkit/library/client.ts'
import { decoded } from '../harness/decoded.ts'
import { wholeQuorum } from '../harness/real/mon-status.ts'
import { createNetwork, ipOf, onHost } from '../harness/real/network.ts'
import { Processes } from '../thrash/processes.ts'

export const NAMES = ['a', 'b', 'c']
const PORT = 3300
const WAIT_MS = 600_000
/** How far each machine's time of day is ahead. */
const CLOCK_OFFSETS_MS = [0, 2500, -7000]
const MONOTONIC_SECONDS_PER_BOOT = 10_000

export class Machines {
  private readonly cluster: LocalCluster
  private readonly programs: readonly string[]
  private readonly processes: Processes
  private bootCount = 0

  constructor(directory: string, programs: readonly string[]) {
    createNetwork([...NAMES.keys()])
    const cluster = createCluster(directory, NAMES.length, PORT)
    if (E.isLeft(cluster)) throw new Error(cluster.left)
    this.cluster = cluster.right
    this.programs = programs
    this.processes = new Processes(directory)
    const monmap = decoded(decodeMonMap, readFileSync(this.cluster.monmap))
    const mons = new Map(
      [...monmap.mons].map(([name, mon]) => [
        name,
        { ...mon, publicAddrs: [entityAddr('msgr2', ipOf(NAMES.indexOf(name)), PORT)] },
      ]),
    )
    writeFileSync(this.cluster.monmap, monMapBytes({ ...monmap, mons }))
    this.writeConf(this.cluster.conf, [...NAMES.keys()])
  }

  /** Starts a monitor with a new monotonic clock, as after a reboot. */
  boot(rank: number): void {
    const { name } = this.monitor(rank)
    const clock = join(this.cluster.directory, `clock.${name}.cjs`)
    writeFileSync(clock, `const { now } = Date; Date.now = () => now() + ${CLOCK_OFFSETS_MS[rank]}`)
    const seconds = ++this.bootCount * MONOTONIC_SECONDS_PER_BOOT
    const args = [
      ...[
        '--time',
        `--monotonic=${seconds}`,
        `--boottime=${seconds}`,
        'env',
        `NODE_OPTIONS=--require=${clock}`,
      ],
      expectDefined(this.programs[rank] ?? this.programs[0], 'a program'),
      ...['-f', '-i', name, '-c', this.cluster.conf, ...LOCAL_DEFAULTS, ...mkfsOptions(this.cluster)],
    ]
    this.processes.start(name, onHost(rank, ['unshare', args]))
  }

  kill(ranks: readonly number[]): Promise<void> {
    return this.processes.stop(ranks.map((rank) => this.monitor(rank).name))
  }

  async quorum(): Promise<void> {
    await wholeQuorum((name) => this.monitor(NAMES.indexOf(name)).adminSocket, NAMES, WAIT_MS)
  }

  /** A client whose first session is with this monitor. */
  connect(rank: number): Promise<Client> {
    const conf = `${this.cluster.conf}.${rank}`
    this.writeConf(conf, [rank])
    return connect({ conf, timeoutMs: WAIT_MS })
  }

  copyTraces(target: string): void {
    for (const { directory } of this.cluster.monitors)
      cpSync(join(directory, 'trace'), target, { recursive: true })
  }

  private monitor(rank: number): LocalMonitor {
    return expectDefined(this.cluster.monitors[rank], `the monitor of rank ${rank}`)
  }

  private writeConf(path: string, ranks: readonly number[]): void {
    const hosts = ranks.map((rank) => `v2:${ipOf(rank)}:${PORT}`).join(' ')
    writeFileSync(
      path,
      readFileSync(this.cluster.conf, 'utf8').replace(/^mon host = .*$/m, `mon host = ${hosts}`),
    )
  }
}
