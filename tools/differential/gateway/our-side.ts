/** Monclave's service in memory. Beacons and maps pass through their codecs. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { addrOfKey } from '#ceph/codec/type/addr-key.ts'
import { printAddrNoType } from '#ceph/codec/type/entity-addr.ts'
import type { NvmeofGwMap } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import { decodeMessage, encodeMessage, type Message } from '#ceph/message/message.ts'
import type { CommandReply } from '#service/contract.ts'
import { changeGroups, GroupDraft } from '#service/nvmeofgw/draft.ts'
import { osdmapService } from '#service/osdmap/service.ts'
import { pendingOps } from '#tools/harness/service/completed.ts'
import { type Harness, testOptions } from '#tools/harness/service/context.ts'
import { freshGateways, gatewaySession, GROUP } from '#tools/harness/service/gateways.ts'
import type { SimulatedGateway } from '#tools/harness/simulated/simulated-gateway.ts'
import { GatewaySide, START_MS } from './side.ts'

const transmitted = (message: Message): Message => {
  const decoded = decodeMessage(encodeMessage(message, { tid: 0n }))
  assert.ok(E.isRight(decoded))
  return decoded.right
}

const deliver = ({ inbox }: SimulatedGateway, message: Message): void => {
  const map = transmitted(message)
  assert.ok(map._tag === 'MNVMeofGwMap')
  inbox.push(map)
}

export class OurSide extends GatewaySide {
  readonly harness: Harness<'nvmeofgw'>
  private readonly nextEpochs = new Map<number, bigint>()

  constructor(options: Readonly<Record<string, string>> = {}) {
    super()
    this.harness = freshGateways({ now: START_MS, options: testOptions(options) })
  }

  /** The group as the leader sees it. */
  get draft(): GroupDraft {
    const { context, pending } = this.harness
    return new GroupDraft(context, { nvmeofgw: pending, osdmap: osdmapService.createPending(context) }, GROUP)
  }

  get blocklist(): readonly string[] {
    return [...this.harness.context.services.osdmap.map.blocklist.keys()].map((key) =>
      printAddrNoType(addrOfKey(key)),
    )
  }

  command(fields: Readonly<Record<string, string>>): CommandReply {
    return this.harness.command(fields)
  }

  /** Continues with the map and the gateways of the other side. An election must follow. */
  adopt(map: NvmeofGwMap, osdEpoch: number, { gateways }: GatewaySide): void {
    const { harness } = this
    harness.propose({ ...harness.pending, map: { ...map, epoch: harness.pending.map.epoch } })
    while (harness.context.services.osdmap.map.epoch < osdEpoch)
      harness.commit(pendingOps(osdmapService, harness.context, this.draft.osdmap))
    for (const [n, gateway] of gateways) Object.assign(this.gateway(n), structuredClone(gateway))
  }

  protected connect({ n }: SimulatedGateway): void {
    this.nextEpochs.delete(n)
  }

  protected send(gateway: SimulatedGateway, beacon: Message): void {
    for (const effect of this.harness.message(transmitted(beacon), gatewaySession(gateway.n, gateway.run)))
      if (effect._tag === 'Reply') deliver(gateway, effect.message)
  }

  protected passSecond(hasTick: boolean): void {
    this.harness.wait(1000)
    if (hasTick) this.harness.tick()
  }

  protected elect(): void {
    const { harness, draft } = this
    const pendings = { nvmeofgw: { map: harness.pending.map }, osdmap: draft.osdmap }
    const { nvmeofgw } = changeGroups(harness.context, pendings, ({ members }) => {
      for (const { id, contact } of members)
        contact.deletedMs = draft.member(id)?.contact.deletedMs ?? contact.deletedMs
    })
    harness.propose(nvmeofgw)
  }

  protected settle(): void {
    for (const [n, gateway] of this.gateways) {
      const reply = this.harness.subscribe('NVMeofGw', this.nextEpochs.get(n), gatewaySession(n, gateway.run))
      if (reply === undefined) continue
      this.nextEpochs.set(n, reply.next)
      for (const message of reply.messages) deliver(gateway, message)
    }
  }
}
