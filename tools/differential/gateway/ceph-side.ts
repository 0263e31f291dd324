/** One `ceph-mon` under the clock of clock.c, which is compiled with `cc`. So timeouts take no time, and do not depend on the load. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import type { Message } from '#ceph/message/message.ts'
import { splitKey } from '#ceph/store/key.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import type { CommandReply } from '#service/contract.ts'
import type { CephPrograms, CephRelease } from '#tools/harness/real/ceph-release.ts'
import { makeQuorum, monmapMaker, type QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'
import type { SimulatedGateway } from '#tools/harness/simulated/simulated-gateway.ts'
import { SETTINGS } from '../side.ts'
import { Link } from './link.ts'
import { BYSTANDER, GatewaySide, START_MS } from './side.ts'

/** With the manager's options below, each tick logs this while it holds the monitor's lock. Source: ceph src/mon/MgrMonitor.cc tick. */
const TICK_LINE = 'tick: resetting beacon timeouts'
const TIMEOUT_MS = 60_000

export class CephSide extends GatewaySide {
  private readonly directory = mkdtempSync(join(tmpdir(), 'stepped-clock-'))
  private readonly cluster: QuorumCluster
  private readonly links = new Map<number, Link>()
  private admin: Link
  private seconds = BigInt(START_MS / 1000)
  private flushCount = 0
  private electionCount = 0

  constructor(ceph: CephRelease, port: number, options: Readonly<Record<string, string>>) {
    super()
    const [library, clock] = [join(this.directory, 'clock.so'), join(this.directory, 'clock')]
    execFileSync(process.env['CC'] ?? 'cc', [
      '-std=c23',
      '-shared',
      '-fPIC',
      '-o',
      library,
      join(import.meta.dirname, 'clock.c'),
    ])
    writeFileSync(clock, BigInt64Array.of(this.seconds))
    const stepped: CephPrograms = (program, args) =>
      ceph.programs('env', [`LD_PRELOAD=${library}`, `STEPPED_CLOCK=${clock}`, program, ...args])
    const own = {
      ...options,
      debug_mon: '4/4',
      mgr_tick_period: '30',
      mon_mgr_beacon_grace: '30',
      mon_max_nvmeof_epochs: '1000000',
    }
    const settings = [...SETTINGS, '[mon]', ...Object.entries(own).map((entry) => entry.join(' = '))]
    this.cluster = makeQuorum(port, [stepped], settings, [], 'v2', monmapMaker(ceph))
    this.cluster.start('a')
    this.admin = new Link(this.cluster, 'a')
  }

  /** The log since the last tick. */
  get log(): string {
    return readFileSync(this.logFile, 'utf8')
  }

  private get logFile(): string {
    return join(this.cluster.directory, 'mon.a.log')
  }

  command(fields: Readonly<Record<string, string>>): Promise<CommandReply> {
    return this.admin.command(fields)
  }

  /** A monitor that has just started closes connections. */
  async ready(): Promise<void> {
    await this.admin.close()
    this.admin = await Link.open(this.cluster, 'a')
  }

  /** The stored maps with these epochs. */
  async readMaps(epochs: readonly number[]): Promise<readonly Buffer[]> {
    const kv = await openKv(join(this.cluster.dataDirectory('a'), 'store.db'), {
      create: false,
      readOnly: true,
    })()
    assert.ok(E.isRight(kv), 'the store of ceph-mon cannot be opened')
    const store = new Map<string, Buffer>()
    const wanted = new Set(epochs.map(String))
    for (const { key, value } of kv.right.disk.entries('nvmeofgw')) {
      const [prefix, name] = splitKey(key)
      if (prefix !== 'nvmeofgw') break
      if (wanted.has(name)) store.set(name, value())
    }
    const maps = epochs.map((epoch) => expectDefined(store.get(String(epoch)), `map ${epoch}`))
    await kv.right.close()
    return maps
  }

  async stop(): Promise<void> {
    await Promise.all([this.admin, ...this.links.values()].map((link) => link.close()))
    this.cluster.stop()
    rmSync(this.directory, { recursive: true })
  }

  protected async connect(gateway: SimulatedGateway): Promise<void> {
    await this.links.get(gateway.n)?.close()
    this.links.set(gateway.n, await Link.open(this.cluster, 'a', gateway))
  }

  protected async send({ n }: SimulatedGateway, beacon: Message): Promise<void> {
    const link = this.links.get(n)
    link?.send(beacon)
    await this.flush(link)
  }

  protected async passSecond(hasTick: boolean): Promise<void> {
    if (hasTick) truncateSync(this.logFile)
    writeFileSync(join(this.directory, 'clock'), BigInt64Array.of(++this.seconds), { flag: 'r+' })
    if (hasTick) await this.logged(TICK_LINE)
    await this.flush()
  }

  protected async elect(): Promise<void> {
    truncateSync(this.logFile)
    // Each new monmap causes an election. The request may get no reply.
    this.admin.sendCommand({ prefix: 'mon set-weight', name: 'a', weight: ++this.electionCount })
    await this.logged('win_standalone_election')
    await this.ready()
    await this.flush()
  }

  protected async settle(): Promise<void> {
    await Promise.all([...this.links.values()].map((link) => link.command({ prefix: 'fsid' })))
  }

  private async logged(text: string): Promise<void> {
    for (const end = performance.now() + TIMEOUT_MS; !this.log.includes(text);) {
      assert.ok(performance.now() < end, `ceph-mon has not logged '${text}':\n${this.log.slice(-2000)}`)
      await sleep(10)
    }
  }

  private async flush(link = this.admin): Promise<void> {
    await link.command({ prefix: 'nvme-gw set-location', ...BYSTANDER, location: String(++this.flushCount) })
  }
}
