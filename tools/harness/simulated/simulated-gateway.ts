/**
 * The monitor client of one NVMe-oF gateway's process, without a connection or a clock.
 *
 * Source: ceph src/nvmeof/NVMeofGwMonitorClient.cc send_beacon, handle_nvmeof_gw_map.
 */
import assert from 'node:assert/strict'
import { isDeepStrictEqual } from 'node:util'
import type { Subsystem } from '#ceph/codec/type/nvmeof-subsystem.ts'
import { BEACON_DIFF } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import type { MNVMeofGwBeacon } from '#ceph/message/nvmeof-gw-beacon.ts'
import type { GatewayView, MNVMeofGwMap } from '#ceph/message/nvmeof-gw-map.ts'
import { beaconOf, subsystemOf } from '../service/gateways.ts'

export class SimulatedGateway {
  readonly n: number
  readonly run: number
  subsystems: readonly Subsystem[]
  /** The maps that it has received, and not yet applied. */
  readonly inbox: MNVMeofGwMap[] = []
  /** It has applied a map without its entry, so a real gateway would have exited. */
  isEvicted = false
  private view: GatewayView | undefined
  private mapEpoch = 0
  private osdEpoch = 0
  private sequence = 0n
  private reported: readonly Subsystem[] = []

  constructor(n: number, run = 0) {
    this.n = n
    this.run = run
    this.subsystems = [subsystemOf(n, run)]
  }

  /** The ANA groups, from 1, for which it accepts I/O. */
  get served(): readonly number[] {
    const states = this.isEvicted ? [] : (this.view?.subsystems[0]?.anaStates ?? [])
    return states.flatMap(({ isOptimized }, ana) => (isOptimized ? [ana + 1] : []))
  }

  applyMaps(): void {
    for (const { epoch, groups } of this.inbox.splice(0)) {
      const view = groups[0]?.gateways.find(({ id }) => id === `gw${this.n}`)
      this.mapEpoch = epoch
      if (view === undefined) this.isEvicted = this.view !== undefined
      else if (view.isOutOfOrder) {
        this.sequence = view.sequence + 1n
        this.reported = []
      } else {
        assert.ok(epoch >= (this.view?.epoch ?? 0), `gw${this.n} has received the older epoch ${epoch}`)
        this.view = view
        for (const { isOptimized, osdEpoch } of view.subsystems[0]?.anaStates ?? [])
          if (isOptimized) this.osdEpoch = Math.max(this.osdEpoch, osdEpoch)
      }
    }
  }

  nextBeacon(): MNVMeofGwBeacon {
    const { view, reported, mapEpoch, osdEpoch } = this
    const current = view === undefined ? [] : this.subsystems
    const sequence = this.sequence++
    this.reported = current
    const whole = beaconOf(this.n, {
      availability: view ? 'available' : 'created',
      subsystems: current,
      mapEpoch,
      osdEpoch,
    })
    if (((view?.features ?? 0n) & BEACON_DIFF) === 0n) return whole
    const changed = current.flatMap((subsystem): readonly Subsystem[] => {
      const old = reported.find(({ nqn }) => nqn === subsystem.nqn)
      return isDeepStrictEqual(old, subsystem) ? [] : [{ ...subsystem, change: old ? 'changed' : 'added' }]
    })
    const deleted = reported.filter((old) => current.every(({ nqn }) => nqn !== old.nqn))
    return {
      ...whole,
      sequence,
      subsystems: [...changed, ...deleted.map((old) => ({ ...old, change: 'deleted' as const }))],
    }
  }
}
