/**
 * NVMeofGwMon: the map of NVMe-oF gateways, in clusters of release 20. This monitor does not serve gateways: it
 * leaves the map as it was created, and keeps what another monitor has added to it.
 *
 * Keys:    nvmeofgw/N = NVMeofGwMap.
 * Differs (refuses): NVMe-oF gateways cannot be created, and their beacons are ignored. This monitor refuses to join a cluster
 * that has gateways, or to replace one of that cluster's monitors.
 * Source:  ceph src/mon/NVMeofGwMon.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { decodeWhole } from '../../codec/reader.ts'
import {
  BEACON_DIFF,
  decodeNvmeofGwMap,
  EMPTY_NVMEOF_GW_MAP,
  nvmeofGwMapBytes,
} from '../../map/nvmeof-gw-map.ts'
import { SINCE } from '../../map/release-rule.ts'
import type { Context, PaxosService, ServicePendings, UpdateResult } from '../contract.ts'
import { putNoHealth, putVersion } from '../encode.ts'
import { INITIAL_NVMEOFGW_STATE, type NvmeofgwPending, type NvmeofgwState } from './state.ts'
import { dispatchMessages } from '../message-handler.ts'

const updateFromPaxos = ({ store }: Context, state: NvmeofgwState): NvmeofgwState => {
  const lastCommitted = store.u64('nvmeofgw', 'last_committed')
  const firstCommitted = store.u64('nvmeofgw', 'first_committed')
  if (lastCommitted === state.lastCommitted && firstCommitted === state.firstCommitted) return state
  const bytes = store.get('nvmeofgw', lastCommitted.toString())
  const map = bytes === undefined ? undefined : decodeWhole(decodeNvmeofGwMap, bytes)
  // A newer monitor may write a map that this monitor cannot decode. The map is not needed here, so the error is ignored.
  return { firstCommitted, lastCommitted, map: map !== undefined && E.isRight(map) ? map.right : state.map }
}

const createPending = ({ committed }: Context): NvmeofgwPending => {
  const { map, lastCommitted } = committed.nvmeofgw
  return { map: { ...map, epoch: Number(lastCommitted) + 1 } }
}

/** Enables `beacon-diff` in epoch 2, at the first tick after the map is created. Every quorum member supports the feature. */
const enableFeatures = (
  { committed, release }: Context,
  { nvmeofgw }: ServicePendings,
): UpdateResult | undefined =>
  committed.nvmeofgw.lastCommitted === 1n && release >= SINCE.nvmeofMap
    ? {
        _tag: 'Prepared',
        pendings: { nvmeofgw: { map: { ...nvmeofgw.map, features: BEACON_DIFF } } },
        effects: [],
        afterCommit: [],
      }
    : undefined

export const nvmeofgwService: PaxosService<'nvmeofgw'> = {
  name: 'nvmeofgw',
  initial: INITIAL_NVMEOFGW_STATE,
  reads: ['nvmeofgw'],
  updateFromPaxos,
  createInitial: () => ({ map: { ...EMPTY_NVMEOF_GW_MAP, epoch: 1 } }),
  createPending,
  encodePending: (context, { map }) => [
    ...putVersion(context, 'nvmeofgw', BigInt(map.epoch), nvmeofGwMapBytes(map)),
    ...putNoHealth(context, 'nvmeofgw'),
  ],
  ...dispatchMessages({}),
  tick: enableFeatures,
  trimTo: ({ committed, options }) => {
    const epochsKept = BigInt(options.int('mon_max_nvmeof_epochs'))
    const { lastCommitted } = committed.nvmeofgw
    return lastCommitted > epochsKept ? lastCommitted - epochsKept : 0n
  },
}
