/** A vault at a simulated monitor, whose k-th exchange with that monitor or with its storage fails, for each k and each kind of failure. */
import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { legacyAddr } from '#ceph/codec/type/entity-addr.ts'
import { decodeMessage, type Message } from '#ceph/message/message.ts'
import { SYNC_OP } from '#ceph/message/mon-sync.ts'
import type { Op } from '#ceph/store/transaction.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import { AbandonedTimelineError } from '#toolkit/backup/vault/chain.ts'
import { Follower, type FollowerSystem } from '#toolkit/backup/vault/follow.ts'
import { Replica } from '#toolkit/backup/vault/replica.ts'
import type { Writer } from '#toolkit/backup/vault/write-queue.ts'
import type { RequestFailure } from '#toolkit/client/peer-link.ts'
import { addrsOf, monPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { ADMIN, firstKeyOf, mkfs } from '#tools/sim/system/keys.ts'
import { LINK } from './link-options.ts'

/** Enough for a heartbeat, and for the check that it has arrived. */
const POLLS = 5
const POLL_MS = 25_000
const KEY = 'count'

/** What each kind makes of a reply. */
const DAMAGE = {
  closed: () => 'closed',
  'no status': (m) => (m._tag === 'MPing' ? { ...m, report: '{}' } : m),
  'no quorum': (m) => (m._tag === 'MPing' ? { ...m, report: m.report?.replace('"leader"', '"probing"') } : m),
  'no cookie': (m) => (m._tag === 'MMonSync' ? { ...m, op: SYNC_OP.NO_COOKIE } : m),
  'cut chunk': (m) => (m._tag === 'MMonSync' ? { ...m, chunk: m.chunk.subarray(0, 9) } : m),
} satisfies Record<string, (reply: Message) => Message | RequestFailure>

const OF_SESSIONS = ['no login', 'refused command', 'other cluster'] as const
const OF_STORAGE = ['outage', 'abandoned timeline', 'denied'] as const
type Kind = keyof typeof DAMAGE | (typeof OF_SESSIONS)[number] | (typeof OF_STORAGE)[number]

class Scene {
  /** Whether the failure has come. If not, k is beyond the last exchange of its kind. */
  hasFailed = false
  /** How often the vault has said that it is up to date. */
  currents = 0
  private readonly quorum: SimulatedQuorum
  private readonly kind: Kind
  private untilFailure: number
  private stored: Replica | undefined
  private nowMs = 0
  private value = ''
  private wrong: Error | undefined

  constructor(quorum: SimulatedQuorum, kind: Kind, k: number) {
    ;[this.quorum, this.kind, this.untilFailure] = [quorum, kind, k]
    this.write()
  }

  /** Resolves to the error with which the vault exits. In the end, the monitor refuses its key. */
  async run(): Promise<string> {
    const { monmap } = this.quorum.mon(0).state
    const follower = new Follower(
      {
        ...{ name: `${this.kind} ${this.untilFailure}`, link: LINK, peerModes: [], keyring: '' },
        hosts: [[expectDefined(legacyAddr(addrsOf(0)), 'a v1 address')]],
        key: firstKeyOf(mkfs(monmap), ADMIN),
        writer: this.writer(),
        onCurrent: () => this.onCurrent(),
        say: () => undefined,
      },
      this.system(),
    )
    const { message } = await follower.run().catch(E.toError)
    assert.ifError(this.wrong)
    return message
  }

  private get isOver(): boolean {
    return this.nowMs >= (POLLS + (this.hasFailed ? 2 : 0)) * POLL_MS
  }

  private fails(kinds: readonly string[]): boolean {
    const fails = kinds.includes(this.kind) && this.untilFailure-- === 0
    this.hasFailed ||= fails
    if (fails) this.currents = 0
    return fails
  }

  private write(): void {
    this.value = String(this.quorum.now)
    this.quorum.ask(0, { prefix: 'config-key set', key: KEY, val: this.value })
  }

  private onCurrent(): Promise<void> {
    const stored = this.stored?.store.get(KV_PREFIX, KEY)?.toString()
    if (stored !== this.value) this.wrong ??= new Error(`up to date with ${stored}, not ${this.value}`)
    this.currents++
    return this.nowMs === 0 ? Promise.reject(new Error('no metrics file')) : Promise.resolve()
  }

  /** As a chain does, it needs a base after a write that it has refused. */
  private writer(): Writer {
    const store = (replica: Replica, ops: readonly Op[]): Promise<void> => {
      this.stored = undefined
      if (this.fails(OF_STORAGE))
        return Promise.reject(
          this.kind === 'abandoned timeline'
            ? new AbandonedTimelineError()
            : Object.assign(new Error(this.kind), { code: this.kind === 'denied' ? 'EACCES' : 'EIO' }),
        )
      replica.applyOps(ops)
      this.stored = replica
      return Promise.resolve()
    }
    return {
      needsBase: () => this.stored === undefined,
      writeBase: (_fsid, _lineage, ops) => store(new Replica(), ops).then(() => 'chain'),
      add: (ops) => store(expectDefined(this.stored, 'a base'), ops),
      resume: () => Promise.resolve(undefined),
      abortUploads: () => Promise.resolve(),
      removeOldChains: () => Promise.reject(new Error('not permitted')),
    }
  }

  private connect(): ReturnType<FollowerSystem['connect']> {
    const { quorum } = this
    const vault = quorum.client(0, monPeer(7))
    return {
      isKeyRefused: this.isOver,
      close: () => Promise.resolve(void quorum.leave(vault)),
      ask: (raw, _ms, pick) => {
        if (this.isOver) return Promise.resolve(E.left('silent'))
        const request = E.getOrElseW(() => assert.fail('undecodable'))(decodeMessage(raw))
        const replies = (): readonly Message[] => vault.all(request._tag)
        const { length } = replies()
        vault.send(request)
        quorum.until(() => replies().length > length)
        const reply = expectDefined(replies().at(-1), 'a reply')
        const damaged = Object.entries(DAMAGE).find(([kind]) => kind === this.kind)?.[1](reply) ?? reply
        const received = damaged !== reply && this.fails([this.kind]) ? damaged : reply
        if (typeof received === 'string') return Promise.resolve(E.left(received))
        return Promise.resolve(E.right(expectDefined(pick(received), 'the awaited reply')))
      },
    }
  }

  private system(): FollowerSystem {
    const { quorum } = this
    return {
      connect: () => this.connect(),
      withSession: (_target, use) => {
        const kind = this.fails(OF_SESSIONS) ? this.kind : undefined
        if (kind === 'no login') return Promise.resolve(E.left(kind))
        const { monmap } = quorum.mon(0).state
        return use({
          monmap: kind === 'other cluster' ? { ...monmap, fsid: 'other' } : monmap,
          command: (fields) => {
            const { code, text } = quorum.ask(0, kind === undefined ? fields : { prefix: 'nothing' })
            return Promise.resolve(E.right({ code, text, data: Buffer.alloc(0) }))
          },
        })
      },
      sleep: async (ms) => {
        await setImmediate()
        // A longer pause is that of the storage, which is retried while the polls go on.
        if (ms > 1000) return
        this.nowMs += POLL_MS
        this.write()
      },
      awakeMs: () => this.nowMs,
    }
  }
}

describe('a vault whose k-th exchange fails, for each k', function () {
  this.timeout(0) // Bounded by polls, however busy the machine is.
  const KINDS = [...Object.keys(DAMAGE), ...OF_SESSIONS, ...OF_STORAGE] as readonly Kind[] // The keys of DAMAGE are kinds.

  for (const kind of KINDS)
    it(`is up to date whenever it says so, and recovers if it can: ${kind}`, async () => {
      const options = { mon_sync_max_payload_keys: '150' }
      const quorum = new SimulatedQuorum({ size: 1, seed: 1, writeMsMax: [1], options })
      quorum.startAll()
      quorum.until(() => quorum.isQuorum(0))
      for (let k = 0; ; k++) {
        const scene = new Scene(quorum, kind, k)
        const error = await scene.run()
        const isLasting = scene.hasFailed && (kind === 'denied' || kind === 'abandoned timeline')
        assert.equal(scene.currents === 0, isLasting, `k = ${k}`)
        assert.match(error, isLasting && kind === 'denied' ? /cannot be written: denied/ : /refuse the key/)
        if (!scene.hasFailed) return void assert.ok(k > 0, 'nothing has failed')
      }
    })
})
