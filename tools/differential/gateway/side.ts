/** A monitor with simulated NVMe-oF gateways, whose clock only steps advance. */
import { expectDefined } from '#base/assert.ts'
import type { MNVMeofGwBeacon } from '#ceph/message/nvmeof-gw-beacon.ts'
import type { MNVMeofGwMap } from '#ceph/message/nvmeof-gw-map.ts'
import type { CommandReply } from '#service/contract.ts'
import { SimulatedGateway } from '#tools/harness/simulated/simulated-gateway.ts'
import type { GatewayStep } from './step.ts'

/** The default of mon_tick_interval. */
const TICK_SECONDS = 5
/** In the future, so that no wait for a time of day that bypasses clock.c ends at once. */
export const START_MS = Date.UTC(2037, 0)
/** A gateway of another group. Changes of its location make the monitor commit all that is pending. */
export const BYSTANDER = { id: 'z', pool: 'z', group: 'z' }

type Awaitable<A> = A | Promise<A>

export interface StepResult {
  readonly reply: CommandReply | undefined
  /** By gateway, the maps that it has received in the step. */
  readonly maps: ReadonlyMap<number, readonly MNVMeofGwMap[]>
}

export abstract class GatewaySide {
  readonly gateways = new Map<number, SimulatedGateway>()
  private secondsToTick = TICK_SECONDS

  abstract command(fields: Readonly<Record<string, string>>): Awaitable<CommandReply>
  protected abstract connect(gateway: SimulatedGateway): Awaitable<void>
  protected abstract send(gateway: SimulatedGateway, beacon: MNVMeofGwBeacon): Awaitable<void>
  protected abstract passSecond(hasTick: boolean): Awaitable<void>
  protected abstract elect(): Awaitable<void>
  /** Waits until all changes are committed, and all maps delivered. */
  protected abstract settle(): Awaitable<void>

  async take(step: GatewayStep): Promise<StepResult> {
    if (step._tag === 'Beacon' && step.flaw !== 'stale') this.gateway(step.n).applyMaps()
    const old = new Set([...this.gateways.values()].flatMap(({ inbox }) => inbox))
    let reply: CommandReply | undefined
    if (step._tag === 'Command') reply = await this.command(step.fields)
    else await this.act(step)
    await this.settle()
    return {
      reply,
      maps: new Map([...this.gateways].map(([n, { inbox }]) => [n, inbox.filter((map) => !old.has(map))])),
    }
  }

  gateway(n: number): SimulatedGateway {
    return expectDefined(this.gateways.get(n), `gw${n}`)
  }

  private async act(step: Exclude<GatewayStep, { _tag: 'Command' }>): Promise<void> {
    switch (step._tag) {
      case 'Beacon': {
        const gateway = this.gateway(step.n)
        if (step.flaw === 'gap') gateway.nextBeacon()
        const beacon = gateway.nextBeacon()
        return this.send(
          gateway,
          step.flaw === 'unavailable' && beacon.availability === 'available'
            ? { ...beacon, availability: step.flaw }
            : beacon,
        )
      }
      case 'Start':
        this.gateways.set(step.n, new SimulatedGateway(step.n, 1 + (this.gateways.get(step.n)?.run ?? -1)))
        return this.connect(this.gateway(step.n))
      case 'Export':
        this.gateway(step.n).subsystems = step.subsystems
        return
      case 'Wait':
        for (let second = 0; second < step.seconds; second++) {
          await this.passSecond(--this.secondsToTick === 0)
          this.secondsToTick ||= TICK_SECONDS
        }
        return
      case 'NewLeader':
        await this.elect()
        for (const gateway of this.gateways.values()) await this.connect(gateway)
    }
  }
}
