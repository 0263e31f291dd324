/**
 * `monclave vault run`: a non-voting replica of the monitors. It follows one monitor of the quorum, switches to another monitor on
 * failure, and writes a filtered replica to its directory or bucket.
 *
 * Once a minute the vault sets a config-key as a heartbeat, but only after it has received the previous value from the quorum and stored
 * it. So the key's age, which the leader checks (service/health/vault.ts), covers the whole path from commit to storage. A new vault also
 * sets the key before its first base, so that the leader notices if the base is never written.
 */
import * as E from 'fp-ts/lib/Either.js'
import { setTimeout as sleep } from 'node:timers/promises'
import type { CryptoKey } from '#ceph/auth/crypto-key.ts'
import { MON_ENTITY } from '#ceph/auth/key-server.ts'
import { crc32c } from '#ceph/codec/crc32c.ts'
import {
  BLANK_ADDR,
  type EntityAddrvec,
  msgr2Addr,
  printAddrvec,
  withNonce,
  withType,
} from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { Op } from '#ceph/store/transaction.ts'
import { awakeMs, now } from '#io/os/clock.ts'
import { loadMonmap } from '#monitor/start.ts'
import { VAULT_HEARTBEAT_MS, VAULT_KEYS, VAULT_STARTED } from '#service/health/vault.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import type { LinkOptions } from '#toolkit/client/link-options.ts'
import { type MonSession, withSession } from '#toolkit/client/mon-session.ts'
import { monAddressesOf, type MonTarget } from '#toolkit/client/mon-target.ts'
import { type Caller, monitorCaller, PeerLink } from '#toolkit/client/peer-link.ts'
import { messageOf, getOrThrow } from '../errors.ts'
import { AbandonedTimelineError } from './chain.ts'
import { isLasting } from './lasting-error.ts'
import { copyStore, readStore, requireQuorum } from './source.ts'
import { BufferedReplica, type Writer, WriteQueue } from './write-queue.ts'

const POLL_MS = 400
/** After this many polls, the vault checks that the monitor is still in the quorum. */
const POLLS_PER_CHECK = 5
/** A write that completes this long after its poll does not show that the vault is up to date. */
const LAG_MS_MAX = VAULT_HEARTBEAT_MS / 2
const PROGRESS_MS = 5000

type Link = Pick<PeerLink, 'ask' | 'close' | 'isKeyRefused'>

/** The network and the clocks, which a simulation replaces. */
export interface FollowerSystem {
  readonly connect: (caller: Caller, addrs: EntityAddrvec) => Link
  readonly withSession: <A>(
    target: MonTarget,
    use: (session: Pick<MonSession, 'monmap' | 'command'>) => Promise<E.Either<string, A>>,
  ) => Promise<E.Either<string, A>>
  readonly sleep: (ms: number) => Promise<void>
  readonly awakeMs: () => number
}

const NODE_SYSTEM: FollowerSystem = {
  connect: (caller, addrs) => new PeerLink(caller, { type: ENTITY_TYPE.mon, addrs }),
  ...{ withSession, sleep, awakeMs },
}

interface FollowerOptions {
  /** Unique among the vaults of the cluster. */
  readonly name: string
  readonly hosts: readonly EntityAddrvec[]
  readonly link: LinkOptions
  /** The modes of the connection on which the store is read. */
  readonly peerModes: readonly number[]
  readonly key: CryptoKey
  readonly keyring: string
  readonly writer: Writer
  /** Called with a time until which all changes are stored. */
  readonly onCurrent?: ((atMs: number) => Promise<void>) | undefined
  readonly say: (text: string) => void
}

export class Follower {
  private readonly options: FollowerOptions
  private readonly system: FollowerSystem
  private readonly queue: WriteQueue
  private copy: BufferedReplica | undefined
  private monmap: MonMap | undefined
  /** The id, from `requireQuorum`, of the monmap to which `copy` belongs. */
  private monmapId = ''
  /** The monmap ids of abandoned timelines, whose monitors must not be followed. */
  private readonly abandoned = new Map<string, AbandonedTimelineError>()
  private heartbeat: { readonly atMs: number; text?: string } = { atMs: -Infinity }
  /** A new vault's first write of its config-key. Heartbeats wait for this write, which could otherwise overwrite them. */
  private announcement: Promise<void> | undefined
  /** The error of the storage that ends this vault. */
  private failure: Error | undefined
  private readonly lastMessages = new Map<string, string>()

  constructor(options: FollowerOptions, system = NODE_SYSTEM) {
    this.options = options
    this.system = system
    this.queue = new WriteQueue({ ...options, sleep: system.sleep })
  }

  /** Follows a monitor until it fails, then fails over to the next one. Rejects at an error that is no outage. */
  async run(): Promise<never> {
    const { key, name, peerModes } = this.options
    // Monitors never connect to an address of type `any`. The address is the same at each start, so that monitors keep one session for the
    // vault.
    const vaultAddrs = [withNonce(withType(BLANK_ADDR, 'any'), crc32c(1, Buffer.from(name)))]
    for (;;) {
      const hosts = await this.resolveHosts()
      const monmapAddrs = [...(this.monmap?.mons.values() ?? [])].map(({ publicAddrs }) => publicAddrs)
      const keyRefusals: boolean[] = []
      for (const [text, addrs] of new Map(
        [...monmapAddrs, ...hosts].map((one) => [printAddrvec(one), one]),
      )) {
        const link = this.system.connect(monitorCaller(key, vaultAddrs, peerModes), addrs)
        await this.follow(link, addrs).catch((error: unknown) =>
          this.sayOnce(text, `the monitor at ${text}: ${E.toError(error).message}`),
        )
        keyRefusals.push(link.isKeyRefused)
        await link.close()
        if (this.failure !== undefined) throw this.failure
      }
      if (keyRefusals.length > 0 && !keyRefusals.includes(false))
        throw new Error(
          "all monitors refuse the key of mon.: 'ceph auth get mon. -o FILE' saves the present one",
        )
      await this.system.sleep(POLL_MS)
    }
  }

  /** Ceph's monitors serve the vault only over msgr v2. If the configuration lacks such addresses, a login fetches the monmap. */
  private async resolveHosts(): Promise<readonly EntityAddrvec[]> {
    const { hosts } = this.options
    if (this.monmap !== undefined || hosts.every((addrs) => msgr2Addr(addrs) !== undefined)) return hosts
    const found = await this.system.withSession(this.targetOf(hosts), ({ monmap }) =>
      Promise.resolve(E.right([...monmap.mons.values()].map(({ publicAddrs }) => publicAddrs))),
    )
    if (E.isLeft(found)) this.sayOnce('hosts', `the monmap cannot be fetched: ${found.left}`)
    return E.isRight(found) ? found.right : hosts
  }

  private targetOf(hosts: readonly EntityAddrvec[]): MonTarget {
    return {
      monitors: monAddressesOf(hosts.map((publicAddrs) => ({ publicAddrs, priority: 0, weight: 0 }))),
      entityName: MON_ENTITY,
      key: this.options.key,
      link: this.options.link,
      loginTimeoutMs: VAULT_HEARTBEAT_MS / 4,
      replyTimeoutMs: VAULT_HEARTBEAT_MS / 2,
    }
  }

  private async follow(link: Link, addrs: EntityAddrvec): Promise<void> {
    for (let polls = 0; this.failure === undefined; polls++) {
      if (polls % POLLS_PER_CHECK === 0) await this.checkQuorum(link)
      this.refuseAbandoned(this.monmapId)
      this.sayOnce(printAddrvec(addrs), `following the monitor at ${printAddrvec(addrs)}`)
      const copy = await this.read(link)
      const monmap = getOrThrow(loadMonmap(copy.replica.store))
      this.announceIfNew(copy, addrs, monmap.fsid)
      this.enqueue(copy, addrs, monmap)
      await this.system.sleep(POLL_MS)
    }
  }

  private enqueue(copy: BufferedReplica, addrs: EntityAddrvec, monmap: MonMap): void {
    const { monmapId } = this
    const [polledAtMs, atMs] = [this.system.awakeMs(), now()]
    // Record the monmap now: writing the first base may take a long time, and the configured monitor may fail in the meantime.
    this.monmap ??= monmap
    const onWritten = (error?: unknown): void => {
      if (error instanceof AbandonedTimelineError) {
        this.abandoned.set(monmapId, error)
        return
      }
      this.monmap = monmap
      if (isLasting(error)) this.failure = new Error(`the vault cannot be written: ${messageOf(error)}`)
      else if (error !== undefined)
        this.sayOnce('place', `the vault cannot be written, and tries again: ${messageOf(error)}`)
      else if (copy === this.copy && this.system.awakeMs() - polledAtMs < LAG_MS_MAX) {
        this.sayOnce('place', 'the vault is up to date')
        this.sendHeartbeatIfDue(copy, addrs, monmap.fsid)
        this.options
          .onCurrent?.(atMs)
          .catch((why: unknown) =>
            this.sayOnce(
              'metrics',
              `the metrics file cannot be written: ${messageOf(why).replace(/, .*/, '')}`,
            ),
          )
      } else this.lastMessages.delete('place')
    }
    this.queue.add({ copy, fsid: monmap.fsid, atMs, onWritten })
  }

  private refuseAbandoned(monmapId: string): void {
    const refusal = this.abandoned.get(monmapId)
    if (refusal !== undefined) throw refusal
  }

  /**
   * Verifies that the monitor is in the quorum. Discards the copy if the monmap has changed, because the commits may then belong to another
   * timeline, whatever their versions.
   */
  private async checkQuorum(link: Link): Promise<void> {
    const monmapId = await requireQuorum(link)
    this.refuseAbandoned(monmapId)
    if (monmapId !== this.monmapId) this.copy = undefined
    this.monmapId = monmapId
  }

  private async read(link: Link): Promise<BufferedReplica> {
    const { copy } = this
    if (copy !== undefined) {
      const commit = (ops: readonly Op[], version: bigint): void => copy.commit(ops, version)
      if ((await readStore(link, copy.version, { commit, entries: () => undefined })) !== undefined)
        return copy
    }
    let [count, lastProgressAtMs] = [0, this.system.awakeMs()]
    const entries = (ops: readonly Op[]): void => {
      count += ops.length
      if (this.system.awakeMs() - lastProgressAtMs < PROGRESS_MS) return
      lastProgressAtMs = this.system.awakeMs()
      this.options.say(`copying the store: ${count} keys, now in ${ops.at(-1)?.prefix ?? ''}`)
    }
    const { replica, version } = await copyStore(link, entries)
    this.heartbeat = { atMs: -Infinity }
    return (this.copy = new BufferedReplica(replica, version))
  }

  private sendHeartbeatIfDue({ replica }: BufferedReplica, addrs: EntityAddrvec, fsid: string): void {
    if (this.system.awakeMs() - this.heartbeat.atMs < VAULT_HEARTBEAT_MS) return
    const key = VAULT_KEYS + this.options.name
    // If the last heartbeat is missing from the replica, the monitors were rolled back, and their new commits do not apply to this copy.
    if (
      this.heartbeat.text !== undefined &&
      replica.store.get(KV_PREFIX, key)?.toString() !== this.heartbeat.text
    ) {
      this.copy = undefined
      return
    }
    const heartbeat: typeof this.heartbeat = (this.heartbeat = { atMs: this.system.awakeMs() })
    const val = new Date(now()).toISOString()
    void Promise.resolve(this.announcement).then(async () => {
      if (await this.setHeartbeatKey(val, addrs, fsid)) heartbeat.text = val
    })
  }

  private announceIfNew({ replica }: BufferedReplica, addrs: EntityAddrvec, fsid: string): void {
    if (this.announcement !== undefined || this.heartbeat.atMs !== -Infinity) return
    if (replica.store.has(KV_PREFIX, VAULT_KEYS + this.options.name)) return
    this.announcement = this.setHeartbeatKey(VAULT_STARTED + new Date(now()).toISOString(), addrs, fsid).then(
      (isSet) => {
        if (!isSet) this.announcement = undefined
      },
    )
  }

  /** Sets this vault's config-key; returns false on failure. */
  private async setHeartbeatKey(val: string, addrs: EntityAddrvec, fsid: string): Promise<boolean> {
    const key = VAULT_KEYS + this.options.name
    // Another monitor may belong to another timeline.
    const target = { ...this.targetOf([addrs]), isPinned: true }
    const reply = await this.system.withSession(target, async (session) =>
      session.monmap.fsid === fsid
        ? session.command({ prefix: 'config-key set', key, val })
        : E.left('wrong fsid'),
    )
    if (E.isRight(reply) && reply.right.code === 0) return true
    this.sayOnce('beat', `${key} cannot be set: ${E.isLeft(reply) ? reply.left : reply.right.text}`)
    return false
  }

  private sayOnce(subject: string, text: string): void {
    if (this.lastMessages.get(subject) !== text) this.options.say(text)
    this.lastMessages.set(subject, text)
  }
}
