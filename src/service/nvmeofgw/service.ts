/**
 * NVMeofGwMon: which NVMe-oF gateway serves which ANA group, in clusters of release 20. ceph/map/nvmeof-gw-map/gw-map.ts explains the terms.
 *
 * spec/MonNvmeof.tla specifies the service, and the handlers' comments name its actions. Beacons (beacon.ts), ticks (tick.ts) and commands
 * work on a draft of one group (draft.ts), and change roles only through the generated statechart (machine.ts).
 *
 * Keys:    nvmeofgw/N = NVMeofGwMap.
 * Source:  ceph src/mon/NVMeofGwMon.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { decodeWhole } from '#ceph/codec/reader.ts'
import { decodeNvmeofGwMap, nvmeofGwMapBytes } from '#ceph/map/nvmeof-gw-map/codec.ts'
import { EMPTY_NVMEOF_GW_MAP, type NvmeofGwMap } from '#ceph/map/nvmeof-gw-map/gw-map.ts'
import type { Context, PaxosService } from '../contract.ts'
import { READ_MON } from '../message/access.ts'
import { dispatchMessages } from '../message/message-handler.ts'
import { putHealth, putVersion } from '../proposal/encode.ts'
import { withFirstCommitted } from '../proposal/trimmed.ts'
import { prepareBeacon } from './beacon.ts'
import { gatewayHealth } from './health.ts'
import { subscribe } from './publish.ts'
import { INITIAL_NVMEOFGW_STATE, type NvmeofgwPending, type NvmeofgwState } from './state.ts'
import { tick } from './tick.ts'

const updateFromPaxos = ({ store }: Context, state: NvmeofgwState): NvmeofgwState => {
  const lastCommitted = store.u64('nvmeofgw', 'last_committed')
  const firstCommitted = store.u64('nvmeofgw', 'first_committed')
  if (lastCommitted === state.lastCommitted) return withFirstCommitted(store, 'nvmeofgw', state)
  const bytes = store.get('nvmeofgw', lastCommitted.toString())
  const map = bytes === undefined ? E.right(EMPTY_NVMEOF_GW_MAP) : decodeWhole(decodeNvmeofGwMap, bytes)
  return E.isRight(map)
    ? { firstCommitted, lastCommitted, map: map.right }
    : { firstCommitted, lastCommitted, map: EMPTY_NVMEOF_GW_MAP, isUnreadable: true }
}

const createPending = ({ services }: Context, previous?: NvmeofgwPending): NvmeofgwPending => {
  const { map, lastCommitted } = services.nvmeofgw
  // After a proposal that was dropped, the in-memory state may assume blocklist entries that do not exist.
  const isIntact = previous?.map.epoch === map.epoch || previous?.map.groups === map.groups
  return {
    map: { ...map, epoch: Number(lastCommitted) + 1 },
    leaderState: isIntact ? previous.leaderState : undefined,
  }
}

/** The map with the values that each beacon changes, which are stored only along with other changes. */
const mapToStore = ({ map, leaderState }: NvmeofgwPending): NvmeofGwMap => {
  const groups = new Map(map.groups)
  for (const [key, group] of map.groups) {
    const gateways = new Map(group.gateways)
    for (const [id, gateway] of group.gateways) {
      const { isMapCurrent, beaconCount } = leaderState?.get(key)?.contacts.get(id) ?? gateway
      gateways.set(id, { ...gateway, isMapCurrent, beaconCount })
    }
    groups.set(key, { ...group, gateways })
  }
  return { ...map, groups }
}

export const nvmeofgwService: PaxosService<'nvmeofgw'> = {
  name: 'nvmeofgw',
  workingState: (state, { map }) => ({ ...state, map }),
  initial: INITIAL_NVMEOFGW_STATE,
  reads: ['nvmeofgw'],
  updateFromPaxos,
  createInitial: () => ({ map: { ...EMPTY_NVMEOF_GW_MAP, epoch: 1 } }),
  createPending,
  encodePending: (context, pending) => [
    ...putVersion(context, 'nvmeofgw', BigInt(pending.map.epoch), nvmeofGwMapBytes(mapToStore(pending))),
    putHealth('nvmeofgw', gatewayHealth(context, pending)),
  ],
  ...dispatchMessages({ MNVMeofGwBeacon: { update: prepareBeacon } }),
  tick,
  subscriptions: new Map([['NVMeofGw', [READ_MON]]]),
  subscribe,
  trimTo: ({ services, options }) => {
    const epochsKept = BigInt(options.int('mon_max_nvmeof_epochs'))
    const { lastCommitted } = services.nvmeofgw
    return lastCommitted > epochsKept ? lastCommitted - epochsKept : 0n
  },
}
