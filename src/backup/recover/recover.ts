/**
 * Lets a stopped monitor go on without the lost majority. The store is changed in one transaction, after a copy of it was made.
 * Other survivors stay in the monmap, and copy this store.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { monKeyOf } from '../../auth/key-server.ts'
import { loadOptions } from '../../client/load-options.ts'
import { asMonitor, type Caller, PeerLink } from '../../client/peer-link.ts'
import { ENTITY_TYPE } from '../../codec/type/entity-name.ts'
import type { Options } from '../../config/options.ts'
import type { MonInfo, MonMap } from '../../map/mon-map/mon-map.ts'
import { encodeMessage } from '../../message/message.ts'
import { PROBE_OP } from '../../message/mon-probe.ts'
import { leftQuorumMs } from '../../monitor/quorum/lost-majority.ts'
import { probeOf } from '../../monitor/quorum/probe.ts'
import { isHalfCopied } from '../../monitor/sync/drop.ts'
import { openKv } from '../../node/open-kv.ts'
import { now } from '../../node/os/clock.ts'
import { systemError } from '../../node/os/system-error.ts'
import { loadPaxos } from '../../paxos/state.ts'
import { acceptedTransaction } from '../../paxos/value.ts'
import { authOptions } from '../../service/auth/auth-options.ts'
import { describeStoreError, type Kv } from '../../store/kv.ts'
import { transactionOf } from '../../store/transaction.ts'
import { StoreView } from '../../store/view.ts'
import { STORE } from '../../cli/mkfs.ts'
import { ownKeyring } from '../../cli/open-monitor.ts'
import { isListening } from '../alive.ts'
import { contentsOf } from '../restore/backup.ts'
import { renewal } from '../renew.ts'
import { asideName, giveTo, NOT_AGREED } from '../restore/restore.ts'
import { askOsds } from '../running-osds.ts'
import { type Consent, type Fate, printFacts, whyNot } from './verdict.ts'

const ANSWER_MS_MAX = 5000

export interface RecoverOrder extends Consent {
  readonly id: string
  readonly conf?: string
  readonly cluster?: string
  readonly yes: boolean
}

type Say = (text: string) => void

/** Gives the text for the user. Errors: why nothing was changed. */
export const recover = async (order: RecoverOrder, say: Say): Promise<E.Either<string, string>> => {
  const loaded = loadOptions({ ...order, settings: [], problems: [] }, process.env)
  if (E.isLeft(loaded)) return loaded
  const { options } = loaded.right
  const folder = options.string('mon_data')
  const kv = await openKv(join(folder, STORE), { create: false })()
  if (E.isLeft(kv))
    return E.left(
      kv.left._tag === 'StoreLocked'
        ? `mon.${order.id} runs: stop it first, with systemctl stop ceph-mon@${order.id}`
        : describeStoreError(kv.left),
    )
  const done = await withStore(kv.right, options, order, say)
  await kv.right.close()
  // Opening a store writes files, and the monitor's user must be able to read them.
  return pipe(
    systemError(() => giveTo(statSync(folder), folder)),
    E.mapLeft((why) => `${E.toUnion(done)}\nthe files in ${folder} cannot be given to its owner: ${why}`),
    E.flatMap(() => done),
  )
}

const withStore = async (
  kv: Kv,
  options: Options,
  order: RecoverOrder,
  say: Say,
): Promise<E.Either<string, string>> => {
  const { id: name } = order
  const stored = StoreView.over(kv.disk)
  const { accepted, lastCommitted } = loadPaxos(stored).stored
  if (isHalfCopied(stored) || lastCommitted === 0n)
    return E.left(`mon.${name} has no complete store: use another monitor, or 'monclave restore'`)
  const last = accepted === undefined ? transactionOf([]) : acceptedTransaction(accepted.value)
  const store = stored.apply(last)
  const read = pipe(
    E.Do,
    E.bind('contents', () => contentsOf(store)),
    E.bind('keyring', () => E.mapLeft(({ text }: { readonly text: string }) => text)(ownKeyring(options))),
  )
  if (E.isLeft(read)) return read
  const { contents, keyring } = read.right
  const { monmap, keys, osdmap, maxGlobalId } = contents
  const own = monmap.mons.get(name)
  if (own === undefined)
    return E.left(`mon.${name} was removed from the cluster, which has ${monmap.ranks.join(', ')}`)
  const caller = asMonitor(
    keyring.size === 0 ? undefined : monKeyOf({ data: keys, keyring }, authOptions(options, monmap.ciphers)),
    own.publicAddrs,
  )
  const [osds, ...others] = await Promise.all([
    askOsds(contents, options),
    ...[...monmap.mons.values()].filter((mon) => mon !== own).map((mon) => fateOf(mon, caller, name, monmap)),
  ])
  const version = lastCommitted + (accepted === undefined ? 0n : 1n)
  const facts = { name, version, osdmapEpoch: osdmap.epoch, leftMs: leftQuorumMs(stored), others, osds }
  say(printFacts(facts))
  const refusal = whyNot(facts, order)
  if (refusal !== undefined) return E.left(refusal)
  const names = [name, ...others.flatMap((one) => (one.is === 'alive' ? [one.name] : []))]
  const copy = asideName(join(options.string('mon_data'), STORE))
  say(
    `The monmap will have only mon.${names.join(', mon.')}. The others must never run again with their folders.\nThe present store is kept as ${copy}.`,
  )
  if (!order.yes) return E.right(NOT_AGREED)
  const ops = renewal(store, { names, monmap, osdmap: osds.newest, maxGlobalId, nowMs: now() })
  return pipe(
    kv.checkpoint(copy),
    TE.flatMap(() => kv.commit(transactionOf([...last.ops, ...ops]), { sync: true })),
    TE.bimap(
      describeStoreError,
      () =>
        `mon.${name} is recovered: start it, then add monitors with empty folders, as docs/operating.md says`,
    ),
  )()
}

const fateOf = async (
  { name, publicAddrs: addrs }: MonInfo,
  caller: Caller,
  own: string,
  monmap: MonMap,
): Promise<Fate> => {
  const link = new PeerLink(caller, { type: ENTITY_TYPE.mon, addrs })
  const probe = encodeMessage(probeOf(monmap.fsid, own, monmap.minMonRelease), { tid: 0n })
  const answer = await link.ask(probe, ANSWER_MS_MAX, (m) =>
    m._tag === 'MMonProbe' && m.op === PROBE_OP.REPLY ? m : undefined,
  )
  await link.close()
  if (E.isRight(answer))
    return answer.right.quorum.size > 0
      ? { name, is: 'in a quorum' }
      : { name, is: 'alive', version: answer.right.paxosLastVersion }
  return {
    name,
    is: (await isListening(addrs)) ? 'listening' : answer.left === 'refused' ? 'dead' : 'silent',
  }
}
