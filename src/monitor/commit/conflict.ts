/**
 * Keeps the clients' writes of one proposal serializable. Handlers read the committed state, so a write that reads a service which
 * the open proposal has changed waits for the next proposal, and later writes to the same service queue behind that write. Handlers do not
 * declare what they read: a proxy records their reads. service/batching.ts lists the writes that may share a proposal.
 *
 * Differs (safe): In Ceph two commands in the same proposal may both succeed although they are mutually exclusive, such as `osd pool rm`
 * and `fs new`. Here the second command waits, and sees the result of the first.
 * Source: `Prepare` in spec/MonRequest.tla.
 */
import { withEntry } from '../../base/ordered.ts'
import {
  type Context,
  SERVICE_ORDER,
  type ServiceName,
  type ServicePendings,
} from '../../service/contract.ts'
import { type BatchClass, PURGE_GROUP } from '../../service/batching.ts'

/** The services and keys that the open proposal (the one still being prepared) has changed. */
export interface Locks {
  /** Changed service → the group of writes (service/batching.ts) that may change it further. */
  readonly groups: ReadonlyMap<ServiceName, string>
  readonly keys: ReadonlyMap<string, true>
  /** The services that have a waiting write. */
  readonly blocked: ReadonlySet<ServiceName>
}

export const NO_LOCKS: Locks = { groups: new Map(), keys: new Map(), blocked: new Set() }

/** Special groups: a service was changed by a write that belongs to no group, or only by daemons' messages and ticks. */
const NO_GROUP = 'none'
const DAEMON_GROUP = 'daemons'

const sharesWithDaemons = (service: ServiceName, group: string): boolean =>
  service === 'osdmap' && group !== NO_GROUP && group !== PURGE_GROUP

/** Every handler reads these services, through the options and the release. */
const READ_BY_ALL: readonly ServiceName[] = ['monmap', 'config', 'kv']

const keyOf = (batchClass: BatchClass | undefined): string | undefined =>
  batchClass?.key === undefined ? undefined : `${batchClass.group} ${batchClass.key}`

/** Returns the locks after a change by a client's write, a tick or a daemon's message. The append-only cluster log is never locked. */
export const withLocks = (
  locks: Locks,
  changed: Partial<ServicePendings>,
  author: BatchClass | undefined | 'daemon',
): Locks => {
  let { groups } = locks
  for (const service of SERVICE_ORDER) {
    if (changed[service] === undefined || service === 'logm') continue
    const group = author === 'daemon' ? (groups.get(service) ?? DAEMON_GROUP) : (author?.group ?? NO_GROUP)
    if (groups.get(service) !== group) groups = withEntry(groups, service, group)
  }
  const key = author === 'daemon' ? undefined : keyOf(author)
  return { ...locks, groups, keys: key === undefined ? locks.keys : withEntry(locks.keys, key, true) }
}

/** Whether ticks and daemons' messages to `service` must wait for the next proposal, because they also read the committed state. */
export const isLockedByClient = ({ groups }: Locks, service: ServiceName): boolean => {
  const group = groups.get(service) ?? DAEMON_GROUP
  return group !== DAEMON_GROUP && !sharesWithDaemons(service, group)
}

export const withBlocked = (locks: Locks, service: ServiceName): Locks => ({
  ...locks,
  blocked: new Set(locks.blocked).add(service),
})

interface Write<A> {
  readonly service: ServiceName
  readonly share: BatchClass | undefined
  readonly run: (context: Context, pendings: ServicePendings) => A
}

/** Runs a write and returns its result, or undefined if the write conflicts with the open proposal and must wait for the next one. */
export const runUnlessConflicting = <A>(
  { groups, keys, blocked }: Locks,
  context: Context,
  pendings: ServicePendings,
  { service, share, run }: Write<A>,
): A | undefined => {
  const lockedServices = [...groups]
    .filter(
      ([name, group]) =>
        share === undefined ||
        (group !== share.group && !(group === DAEMON_GROUP && sharesWithDaemons(name, share.group))),
    )
    .map(([name]) => name)
  const key = keyOf(share)
  if (blocked.has(service) || lockedServices.includes(service) || (key !== undefined && keys.has(key)))
    return undefined
  if (READ_BY_ALL.some((name) => [NO_GROUP, DAEMON_GROUP].includes(groups.get(name) ?? ''))) return undefined
  if (lockedServices.length === 0) return run(context, pendings)
  const readNames = new Set<string | symbol>()
  const trackReads = <T extends object>(target: T): T =>
    new Proxy(target, { get: (all, name) => (readNames.add(name), Reflect.get(all, name)) })
  const result = run(
    trackReads({ ...context, committed: trackReads(context.committed) }),
    trackReads(pendings),
  )
  // The kv service keeps its data only in the store, so any read of the store counts as a read of kv.
  return lockedServices.some((name) => readNames.has(name) || (name === 'kv' && readNames.has('store')))
    ? undefined
    : result
}
