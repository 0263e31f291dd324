/** Two simulated NVMe-oF gateways of a running cluster, in real time. They send beacons only when they are told to. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import type { MNVMeofGwBeacon } from '#ceph/message/nvmeof-gw-beacon.ts'
import type { QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'
import { GROUP } from '#tools/harness/service/gateways.ts'
import { SimulatedGateway } from '#tools/harness/simulated/simulated-gateway.ts'
import { Link } from './link.ts'

const TIMEOUT_MS = 120_000
const INTERVAL_MS = 200

export class LiveGroup {
  private readonly cluster: QuorumCluster
  private readonly gateways = new Map<number, SimulatedGateway>()
  /** 0 is the operator's. */
  private readonly links = new Map<number, Link>()

  constructor(cluster: QuorumCluster) {
    this.cluster = cluster
  }

  gateway(n: number): SimulatedGateway {
    return expectDefined(this.gateways.get(n), `gw${n}`)
  }

  /** The output of a command that must succeed. It is repeated if an election closes the connection. */
  async ok(prefix: string, args: object = {}, n = 0): Promise<string> {
    for (const end = performance.now() + TIMEOUT_MS; ;) {
      const link = await this.link(n)
      try {
        const { code, text, data } = await link.command({ prefix, format: 'json', ...args })
        assert.equal(code, 0, `${prefix}: ${text}`)
        return data.toString()
      } catch (error) {
        if (!link.isClosed || performance.now() > end) throw error
        await sleep(INTERVAL_MS)
      }
    }
  }

  /** Creates the gateway if necessary, and starts a new process for it. */
  async start(n: number): Promise<void> {
    await this.ok('nvme-gw create', { id: `gw${n}`, ...GROUP })
    await this.links.get(n)?.close()
    this.gateways.set(n, new SimulatedGateway(n, 1 + (this.gateways.get(n)?.run ?? -1)))
  }

  async beacon(n: number, changes: Partial<MNVMeofGwBeacon> = {}): Promise<void> {
    await this.ok('fsid', {}, n)
    const [link, gateway] = [await this.link(n), this.gateway(n)]
    gateway.applyMaps()
    link.send({ ...gateway.nextBeacon(), ...changes })
    // The reply to a write shows that the leader has the beacon. Ceph's leader proposes its effect only after `paxos_min_wait`,
    // and drops it in an election before that.
    await this.ok('config-key set', { key: 'barrier', val: '' }, n)
    gateway.applyMaps()
  }

  /** Such as `ACTIVE STANDBY, STANDBY ACTIVE`. */
  async modes(): Promise<string> {
    const states = (await this.ok('nvme-gw show', GROUP)).match(/"ana states":"[^"]*/g) ?? []
    return states.map((text) => text.match(/[A-Z_]+/g)?.join(' ')).join(', ')
  }

  /** Sends beacons of these gateways until the group has these modes. */
  async runUntil(numbers: readonly number[], wanted: string): Promise<void> {
    for (const end = performance.now() + TIMEOUT_MS; ;) {
      for (const n of numbers) await this.beacon(n)
      const modes = await this.modes()
      if (modes === wanted) return
      assert.ok(performance.now() < end, `the modes are ${modes}, and not ${wanted}`)
      await sleep(INTERVAL_MS)
    }
  }

  async blocklist(): Promise<readonly string[]> {
    return Object.keys((JSON.parse(await this.ok('osd dump')) as { blocklist: object }).blocklist).sort()
  }

  async close(): Promise<void> {
    await Promise.all([...this.links.values()].map((link) => link.close()))
  }

  /** The gateways are spread over the monitors. */
  private async link(n: number): Promise<Link> {
    const old = this.links.get(n)
    if (old?.isClosed === false) return old
    await old?.close()
    const { names } = this.cluster
    const link = new Link(this.cluster, names[n % names.length] ?? 'a', this.gateways.get(n))
    this.links.set(n, link)
    return link
  }
}
