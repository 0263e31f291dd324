/**
 * An active manager that starts again and again, at any monitor, and writes keys and osdmap flags in between. It checks the orders of
 * messages that docs/reference/protocol.md lists.
 */
import assert from 'node:assert/strict'
import type { Message } from '#ceph/message/message.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Random } from '../harness/random.ts'
import { ManagerStore, MODULE_KEYS } from '../harness/simulated/manager-store.ts'
import type { Client, Session } from './system/client.ts'
import type { Cluster } from './system/cluster.ts'

const KEYS = 12
/** How long a session lasts at most, and the longest pause between two writes. */
const SESSION_MS_MAX = 4000
const PAUSE_MS_MAX = 300
/** The chance that a new session belongs to a new start, with an empty store. */
const START_CHANCE = 0.6

interface Write {
  readonly tid: bigint
  /** Undefined for a change of the osdmap. */
  readonly key: string | undefined
  /** The quorum of the session's monitor when the write was sent. */
  readonly quorum: MonitorState['quorum']
}

export class Manager {
  private readonly cluster: Cluster
  private readonly random: Random
  private readonly client: Client
  private store = new ManagerStore()
  /** For each key, the version of the store by which it existed. */
  private readonly acknowledged = new Map<string, bigint>()
  private session: Session | undefined
  private write: Write | undefined
  private hasConfig = false
  private osdmapEpoch: number | undefined
  private count = 0
  private nextSessionMs = 0
  private nextWriteMs = 0

  constructor(cluster: Cluster, random: Random) {
    this.cluster = cluster
    this.random = random
    this.client = cluster.client()
  }

  /** To be called every few milliseconds of simulated time. */
  turn(): void {
    const { cluster, random, session } = this
    if (cluster.now >= this.nextSessionMs) this.connect()
    else if (session !== undefined && this.write === undefined && cluster.now >= this.nextWriteMs) {
      const n = this.count++
      const key = random.chance(0.8) ? `${MODULE_KEYS}${n % KEYS}` : undefined
      const flag = { prefix: n % 2 === 0 ? 'osd set' : 'osd unset', key: 'noscrub' }
      const tid = key === undefined ? session.command(flag) : session.setKey(key, `${n}`)
      this.write = { key, tid, quorum: session.mon.state.quorum }
      this.nextWriteMs = cluster.now + random.below(PAUSE_MS_MAX)
    }
  }

  private connect(): void {
    const { cluster, random } = this
    const running = cluster.mons.filter(({ up }) => up)
    if (running.length === 0) return
    this.session?.close()
    if (random.chance(START_CHANCE)) this.store = new ManagerStore()
    const session = this.client.connect(random.pick(running))
    Object.assign(this, { session, write: undefined, hasConfig: false, osdmapEpoch: undefined })
    this.nextSessionMs = cluster.now + random.below(SESSION_MS_MAX) * random.next()
    session.onMessage = (message, tid) => {
      try {
        if (session === this.session) this.receive(message, tid)
      } catch (error) {
        cluster.loop.fail(new Error(`the manager at mon.${session.mon.name}: ${String(error)}`))
      }
    }
    session.send(this.store.subscription(), 0n)
  }

  private receive(message: Message, tid: bigint): void {
    const { store, write } = this
    store.apply(message)
    if (message._tag === 'MConfig') this.hasConfig = true
    else if (message._tag === 'MOSDMap') this.receiveOsdmaps(message)
    else if (message._tag === 'MMgrDigest') this.checkStore()
    else if (message._tag === 'MMonCommandAck' && tid === write?.tid) {
      this.write = undefined
      if (message.result !== 0) return
      const received = write.key === undefined ? BigInt(this.osdmapEpoch ?? 0) : (store.version ?? 0n)
      // A peon that has left its quorum ignores the commit, but passes the reply on. Source: ceph src/mon/Monitor.cc Monitor::handle_route.
      const hasLeft = this.session?.mon.state.quorum !== write.quorum
      assert.ok(
        hasLeft || received >= message.version,
        `a reply names version ${message.version} after ${received}`,
      )
      if (write.key !== undefined && !this.acknowledged.has(write.key))
        this.acknowledged.set(write.key, message.version)
    }
  }

  private receiveOsdmaps({ fulls, incrementals }: Extract<Message, { _tag: 'MOSDMap' }>): void {
    assert.ok(this.hasConfig, 'an osdmap has come before the configuration')
    for (const epoch of [...fulls.keys(), ...incrementals.keys()]) {
      const isNext = epoch === (this.osdmapEpoch ?? -1) + 1
      assert.ok(isNext || fulls.has(epoch), `osdmap ${epoch} has come after ${this.osdmapEpoch}`)
      this.osdmapEpoch = epoch
    }
  }

  /** The modules may start now. */
  private checkStore(): void {
    const { keys, version } = this.store
    assert.ok(version !== undefined, 'a digest has come before the keys')
    assert.ok(version > 0n || keys.size === 0, 'a digest has come before the last of the keys')
    if (keys.size > 0) this.cluster.coverage.reach('a manager starts with its keys')
    for (const [key, since] of this.acknowledged)
      assert.ok(since > version || keys.has(key), `version ${version} of the store lacks ${key}`)
  }
}
