/**
 * What a Monclave monitor tells its peers about its store. It is the data segment of MMonProbe and MMonElection, which Ceph's monitors
 * neither fill nor read.
 *
 * Grammar: History = versioned 1/1 { u64 origin, array { u64 first version, u64 id } terms, u32 injected epoch, u32 restored epoch,
 *                    array string absent founders }
 *          StoreInfo = versioned 2/1 { u64 version, u32 monmap epoch, u64 promise, u32 quorum epoch, string abstention, History,
 *                      since 2: u32 min intact (0: none), bool refuses receiver }. Version 1 is sent if both are 0.
 * Source: ceph src/mon/Monitor.cc Monitor::handle_probe, which uses only the fields of the front segment.
 */
import * as E from 'fp-ts/lib/Either.js'
import { describeDecodeError } from '../error.ts'
import { decodeFrom, type Reader } from '../reader.ts'
import { toBytes, type Writer } from '../writer.ts'

/** The values that one leader has proposed in one quorum: those from `firstVersion` until the next term begins. */
interface HistoryTerm {
  readonly firstVersion: bigint
  /** Random, and never 0. */
  readonly id: bigint
}

/** The committed record of how a store came about; see monitor/quorum/admission/history.ts. */
export interface History {
  /** The id of the first term that was ever recorded; 0 if there is none. */
  readonly origin: bigint
  /** The latest terms, oldest first. */
  readonly terms: readonly HistoryTerm[]
  /** The epoch of the last monmap that `--inject-monmap`, `recover` or `restore` has written; 0 if there is none. */
  readonly injectedEpoch: number
  /** The same, only for `recover` and `restore`. */
  readonly restoredEpoch: number
  /** The monitors of the first monmap that have not been in a quorum yet. */
  readonly absentFounders: readonly string[]
}

export interface StoreInfo {
  /** The last committed Paxos version; 0 during a full sync. */
  readonly version: bigint
  /** The epoch of the newest monmap in the store. The monitor may use a newer one from a peer. */
  readonly monmapEpoch: number
  /** The highest proposal number that the monitor has promised. */
  readonly promise: bigint
  /** The epoch of its quorum; 0 outside a quorum, and for a leader that has not finished the recovery. */
  readonly quorumEpoch: number
  /** Why the monitor abstains; empty if it does not. */
  readonly abstention: string
  readonly history: History
  /** The number of intact members that is enough after growth by an injected monmap; see monitor/quorum/admission/growth.ts. */
  readonly minIntact?: number
  /** Whether the sender refuses the receiver, which may see no difference itself. */
  readonly refusesReceiver?: true
}

export const decodeHistory = (r: Reader): History =>
  r.versioned(1, () => ({
    origin: r.u64(),
    terms: r.array(() => ({ firstVersion: r.u64(), id: r.u64() })),
    injectedEpoch: r.u32(),
    restoredEpoch: r.u32(),
    absentFounders: r.array(r.string),
  }))

export const encodeHistory = (w: Writer, history: History): void =>
  w.versioned(1, 1, () => {
    w.u64(history.origin)
    w.array(history.terms, (item, { firstVersion, id }) => {
      item.u64(firstVersion)
      item.u64(id)
    })
    w.u32(history.injectedEpoch)
    w.u32(history.restoredEpoch)
    w.array(history.absentFounders, (item, name) => item.string(name))
  })

const decodeStoreInfo = (r: Reader): StoreInfo =>
  r.versioned(2, (structV) => {
    const info = {
      version: r.u64(),
      monmapEpoch: r.u32(),
      promise: r.u64(),
      quorumEpoch: r.u32(),
      abstention: r.string(),
      history: decodeHistory(r),
    }
    if (structV < 2) return info
    const [minIntact, refusesReceiver] = [r.u32(), r.bool()]
    return { ...info, ...(minIntact > 0 && { minIntact }), ...(refusesReceiver && { refusesReceiver }) }
  })

export interface WithStoreInfo {
  /** Absent in the messages of Ceph's monitors and of earlier versions of Monclave. */
  readonly storeInfo?: StoreInfo
}

/** Decodes the data segment of the message that `r` reads. A malformed segment fails that message. */
export const decodeStoreInfoSegment = (r: Reader, data: Buffer): WithStoreInfo => {
  if (data.length === 0) return {}
  const info = decodeFrom(decodeStoreInfo, data)
  if (E.isRight(info)) return { storeInfo: info.right }
  r.bad(`store info: ${describeDecodeError(info.left)}`)
  return {}
}

export const storeInfoSegment = ({ storeInfo: info }: WithStoreInfo): Buffer =>
  toBytes((w) => {
    if (info === undefined) return
    const { minIntact = 0, refusesReceiver = false } = info
    const structV = minIntact > 0 || refusesReceiver ? 2 : 1
    w.versioned(structV, 1, () => {
      w.u64(info.version)
      w.u32(info.monmapEpoch)
      w.u64(info.promise)
      w.u32(info.quorumEpoch)
      w.string(info.abstention)
      encodeHistory(w, info.history)
      if (structV < 2) return
      w.u32(minIntact)
      w.bool(refusesReceiver)
    })
  })
