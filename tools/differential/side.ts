/** One of the two clusters that are compared: its monitors, and the sessions through which steps reach them. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import { type CryptoKey, parseCryptoKey } from '#ceph/auth/crypto-key.ts'
import { parseKeyring } from '#ceph/auth/keyring.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { parseEntityName } from '#ceph/codec/type/entity-name.ts'
import { releaseName } from '#ceph/codec/type/release.ts'
import { releaseInfoOf } from '#ceph/map/release.ts'
import type { Message } from '#ceph/message/message.ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import type { CephRelease } from '../harness/real/ceph-release.ts'
import {
  type MonitorProgram,
  monmapMaker,
  type QuorumCluster,
  startQuorum,
} from '../harness/real/quorum-cluster.ts'
import { parseJson } from './compare.ts'
import { SENDERS, type Sent } from './daemon-step.ts'
import { CLIENT_FEEDS } from './feed.ts'
import { GraylogSink } from './graylog-sink.ts'
import { REQUESTS } from './librados-step.ts'
import { type Arrivals, MANAGER_START, startManager } from './order.ts'
import { type Identity, NO_REPLY, NOTHING, type Reply, Session } from './session.ts'
import { CLIENTS, type Step } from './step.ts'
import { runStoreTool } from './store-tool.ts'
import { type Received, Subscribers } from './subscribers.ts'
import { passTimeout } from './timeout-step.ts'

/** Commits are not delayed, and nothing expires. */
export const SETTINGS = [
  'paxos propose interval = 0',
  'paxos min wait = 0',
  'mon osd down out interval = 100000',
  'mon osd destroyed out interval = 100000',
  'osd heartbeat grace = 100000',
  // The adjustments depend on the seconds for which an OSD was down.
  'mon osd adjust heartbeat grace = false',
  'mon osd adjust down out interval = false',
  'mon osd report timeout = 100000',
  'mon session timeout = 100000',
  'mon down mkfs grace = 100000',
  'mon stretch recovery min wait = 100000',
  'mon mgr mkfs grace = 100000',
  // Equal to mon_mgr_beacon_grace, so each tick renews it. A grace beyond the machine's uptime has expired at once in Ceph.
  'mgr tick period = 30',
  'mds beacon grace = 100000',
  'mon clock drift allowed = 100',
  'mon osd prime pg temp = false',
  'clog to monitors = false',
  'mon client log interval = 100000',
  'mon cluster log to file = false',
  'mon health to clog = false',
  'mon compact on trim = false',
  'mon cpu threads = 1',
  'ms async op threads = 1',
  'debug mon = 0/0',
  'debug paxos = 0/0',
  'debug rocksdb = 0/0',
  'mon enable op tracker = false',
  'ms mon service mode = crc secure',
  'osd pool default size = 3',
  'osd pool default min size = 0',
  'osd pool default pg num = 4',
  'osd crush chooseleaf type = 1',
  'mon warn on pool no redundancy = true',
  'mon max pg per osd = 60',
  'mon auth allow insecure key = true',
]

const ADMIN = 'client.admin'
/** A write, whose reply follows all earlier commits. */
const BARRIER: Step = { prefix: 'config-key set', key: 'barrier', val: '' }
const DONE: Reply = { code: 0, text: '', data: NOTHING }
const DIGEST_ATTEMPTS_MAX = 100
const DIGEST_RETRY_MS = 200
const BEACON_MS = 200
const START_MS = 60_000
/** Of the prefixes of commands for one monitor. */
export const TOLD = /^(tell|daemon) /

/** Ceph 16 takes no integer for an argument of type CephFloat. */
export const commandText = (fields: object): string =>
  JSON.stringify(fields).replace(/((?:weight|ratio)":\[?-?\d+)(?=[,}\]])/g, '$1.0')

export class Side {
  readonly cluster: QuorumCluster
  readonly release: number
  readonly graylog: GraylogSink
  private readonly ceph: CephRelease
  private readonly port: number
  private readonly fsid: string
  private readonly adminKey: CryptoKey
  private readonly sessions = new Map<string, Session>()
  private readonly killed = new Set<string>()
  private readonly subscribers = new Subscribers()
  /** What a manager has got at its first start and after the last restart of the monitors, until `takeArrivals`. */
  private managerArrivals: readonly string[] = []
  private serial = 0
  /** The message of the last daemon step, if it had one. */
  private lastSent: Sent | undefined
  /** While a timeout is short. */
  private beacons: NodeJS.Timeout | undefined
  private readonly restoring: Step[] = []
  /** Ceph's monitor removes its file when it aborts, and may hang afterwards. */
  private readonly pidFiles = new Map<string, Buffer>()

  constructor(
    port: number,
    ceph: CephRelease,
    monitors: readonly MonitorProgram[],
    settings: readonly string[],
  ) {
    this.port = port
    this.ceph = ceph
    this.graylog = new GraylogSink(port)
    this.release = Number.parseInt(ceph.version, 10)
    const release = `monclave release = ${releaseName(this.release)}`
    this.cluster = startQuorum(
      port,
      monitors,
      [...settings, ...this.graylog.settings, release],
      'v2',
      monmapMaker(ceph),
    )
    for (const name of this.cluster.names) this.keepPidFile(name)
    this.fsid = expectDefined(/fsid = (.*)/.exec(readFileSync(this.cluster.conf, 'utf8'))?.[1], 'an fsid')
    const keyring = parseKeyring(readFileSync(join(this.cluster.directory, 'keyring')))
    assert.ok(E.isRight(keyring))
    this.adminKey = expectDefined(
      [...keyring.right.values()].find(({ name }) => name.id === 'admin'),
      ADMIN,
    ).auth.key
  }

  /** Waits until the quorum consists of the running monitors. False after a timeout. */
  async hasQuorum(): Promise<boolean> {
    for (const end = Date.now() + START_MS; Date.now() < end;) {
      const { code, data } = await this.run({ prefix: 'quorum_status' })
      const quorum = code === 0 ? (JSON.parse(data.toString()) as { quorum: unknown[] }).quorum : []
      if (quorum.length === this.cluster.names.length - this.killed.size) return true
      await sleep(50)
    }
    return false
  }

  async ready(): Promise<void> {
    assert.ok(await this.hasQuorum(), `no quorum:\n${this.logs()}`)
    this.managerArrivals = await startManager(await this.open(ADMIN, ''), this.fsid)
  }

  logs(): string {
    return this.cluster.names.map(this.cluster.log).join('')
  }

  /** The cluster log file, with all channels, once it has all lines so far. */
  async clusterLog(): Promise<string> {
    const key = `end-of-log-${randomUUID()}`
    await this.run({ prefix: 'config-key rm', key })
    for (const end = Date.now() + START_MS; ;) {
      const text = readFileSync(join(this.cluster.directory, 'ceph.log'), 'utf8')
      if (text.includes(key)) return text.replace(/.*end-of-log-.*\n?/g, '')
      assert.ok(Date.now() < end, `no audit line in the cluster log:\n${this.logs()}`)
      await sleep(50)
    }
  }

  async run({ as = ADMIN, input = '', format = 'json', ...step }: Step, bytes?: Buffer): Promise<Reply> {
    const sender = SENDERS[step.prefix]
    if (sender !== undefined) {
      // The last step may have caused a further commit, which changes the daemon's state.
      await this.run(BARRIER)
      const { fsid, release } = this
      const sent = await sender({ fsid, release, serial: ++this.serial, json: this.json.bind(this) }, step)
      this.lastSent = sent
      return sent === undefined ? DONE : this.sendAs(sent)
    }
    if (step.prefix === 'timeout') return this.beginTimeout(step)
    if (step.prefix === 'mon toggle') return this.toggle(String(step['name']))
    if (step.prefix === 'mon restart') return this.restart(step['tool'])
    const fields = { ...(format === '' ? {} : { format }), ...step, prefix: step.prefix.replace(TOLD, '') }
    if (step.prefix.startsWith('daemon ')) return this.askSocket(fields)
    const session = await this.sessionOf(as)
    if (step.prefix.startsWith('tell '))
      return session.ask({ _tag: 'MCommand', fsid: this.fsid, cmd: [JSON.stringify(fields)], data: NOTHING })
    const head = { version: 0n, fsid: this.fsid }
    const request = REQUESTS[step.prefix]
    if (request !== undefined) return session.ask(request(this.fsid, step))
    const data =
      bytes ??
      (input === 'crushmap' ? (await this.run({ prefix: 'osd getcrushmap' })).data : Buffer.from(input))
    return session.ask({ _tag: 'MMonCommand', ...head, cmd: [commandText(fields)], data })
  }

  /** What the subscribers know after step number `step`, whose reply has named the osdmap `epoch`. */
  async received(step: number, hasDigest: boolean, epoch = 0): Promise<Received> {
    this.subscribers.timeline.step = step
    this.subscribers.discard(ADMIN, 'mgrdigest')
    // Ceph sends no digest while Paxos recovers after an election. Source: ceph src/mon/MgrMonitor.cc MgrMonitor::send_digests.
    for (let attempt = 1; ; attempt++) {
      for (const [entity, feeds] of Object.entries(CLIENT_FEEDS))
        this.subscribers.follow(entity, await this.sessionOf(entity), feeds)
      if (hasDigest) this.subscribers.renew(ADMIN, 'mgrdigest')
      // A reply follows all that the monitor has sent to the session before.
      const replies = await Promise.all(
        Object.keys(CLIENT_FEEDS).map((as) => this.run({ prefix: 'fsid', as })),
      )
      if (!hasDigest || this.subscribers.has(ADMIN, 'mgrdigest')) break
      if (replies.some(({ code }) => code === NO_REPLY)) break
      assert.ok(attempt < DIGEST_ATTEMPTS_MAX, `the monitor on port ${this.port} sends no mgrdigest`)
      await sleep(DIGEST_RETRY_MS)
    }
    const received = new Map(this.subscribers.received())
    if (!hasDigest) received.delete(`mgrdigest of ${ADMIN}`)
    return received.set('reply', { epoch: this.subscribers.timeline.epoch('osdmap', epoch) })
  }

  /** The order of the messages since the last call. */
  takeArrivals(): Arrivals {
    const all = new Map([...this.sessions].map(([entity, { arrivals }]) => [entity, arrivals.splice(0)]))
    all.set(MANAGER_START, [...this.managerArrivals])
    this.managerArrivals = []
    return all
  }

  async endTimeout(): Promise<void> {
    for (const step of this.restoring.splice(0)) assert.equal((await this.run(step)).code, 0)
    clearInterval(this.beacons)
  }

  async json<A>(prefix: string): Promise<A> {
    const { code, text, data } = await this.run({ prefix })
    assert.equal(code, 0, `${prefix}: ${text}`)
    return parseJson(data.toString()) as A
  }

  /** After a `config set` that only this cluster has accepted: gives `other` the same value, and so the same history. */
  async shareOption({ who, name }: Step, other: Side): Promise<void> {
    const { code, data } = await this.run({
      prefix: 'config-key get',
      key: `config/${String(who)}/${String(name)}`,
    })
    if (code === 0) await other.run({ prefix: 'config set', who, name, value: data.toString(), force: true })
  }

  /** Whether one of the last elections ended without a monitor, although all were running. */
  hasOmittedMonitor(): boolean {
    const quorums = this.logs().match(/^.* is new leader, mons .*/gm) ?? []
    return (
      this.killed.size === 0 &&
      quorums
        .sort()
        .slice(-4)
        .some((line) => /mons \w,\w in/.test(line))
    )
  }

  /** The line of a monitor's log that says why it has exited. */
  abortLine(): string | undefined {
    return /[\w.]+: \d+: (FAILED ceph_assert|ceph_abort).*|(?<=\n \d+: \()\w*(Monitor|Map|Wrapper|Handler)::\w+/.exec(
      this.logs(),
    )?.[0]
  }

  async stop(): Promise<void> {
    clearInterval(this.beacons)
    await this.closeSessions()
    for (const [path, content] of this.pidFiles) writeFileSync(path, content)
    this.cluster.stop()
    await this.graylog.close()
  }

  private async beginTimeout({ of, alive }: Step): Promise<Reply> {
    if (alive === true && this.lastSent !== undefined) {
      const { entity, message } = this.lastSent
      this.beacons = setInterval(() => this.sessions.get(entity)?.send(message), BEACON_MS)
    }
    this.restoring.push(...(await passTimeout((step) => this.run(step), String(of))))
    return DONE
  }

  /** `tool` works on each store while its monitor is stopped. */
  private async restart(tool: Step[string]): Promise<Reply> {
    const crushmap = (await this.run({ prefix: 'osd getcrushmap' })).data
    for (const name of this.cluster.names.filter((one) => !this.killed.has(one))) {
      this.toggle(name)
      if (tool !== undefined) await runStoreTool(String(tool), this.ceph, this.cluster, name, crushmap)
      this.toggle(name)
    }
    await this.closeSessions()
    this.managerArrivals = await startManager(await this.open(ADMIN, ''), this.fsid)
    return DONE
  }

  private async closeSessions(): Promise<void> {
    await Promise.all([...this.sessions.values()].map((session) => session.close()))
    this.sessions.clear()
  }

  /** The admin socket's errors are part of its output. */
  private async askSocket(fields: Readonly<Record<string, unknown>>): Promise<Reply> {
    const reply = await queryAdminSocket(this.cluster.adminSocket('a'), fields)()
    if (E.isLeft(reply)) return { ...DONE, code: NO_REPLY, text: reply.left.cause.message }
    const text = reply.right.toString()
    const errno = /^ERROR: \((\d+)\)/.exec(text)?.[1]
    return errno === undefined ? { ...DONE, data: reply.right } : { ...DONE, code: -Number(errno), text }
  }

  private keepPidFile(name: string): void {
    const path = join(this.cluster.directory, `mon.${name}.pid`)
    this.pidFiles.set(path, readFileSync(path))
  }

  private toggle(name: string): Reply {
    if (this.killed.delete(name)) {
      this.cluster.start(name)
      this.keepPidFile(name)
    } else {
      this.cluster.kill(name)
      this.killed.add(name)
    }
    return DONE
  }

  private async open(entity: string, cap: string, daemon?: Identity['daemon'], rank = 0): Promise<Session> {
    const request = { prefix: 'auth get-or-create-key', entity, caps: ['mon', cap], format: 'plain' }
    // Ceph sends the reply with a new key before it accepts the key.
    if (daemon !== undefined) await this.run(request)
    const key =
      entity === ADMIN ? this.adminKey : parseCryptoKey((await this.run(request)).data.toString().trim())
    return new Session([entityAddr('msgr2', '127.0.0.1', this.port + rank, 0)], {
      entityName: expectDefined(parseEntityName(entity), entity),
      key: expectDefined(key, `the key of ${entity}`),
      features: releaseInfoOf(this.release).connectionFeatures,
      daemon,
    })
  }

  /** Returns the session of a client; its first use creates its key. */
  async sessionOf(entity: string): Promise<Session> {
    const old = this.sessions.get(entity)
    if (old?.isClosed === false) return old
    await old?.close()
    const session = await this.open(entity, CLIENTS[entity] ?? '')
    this.sessions.set(entity, session)
    return session
  }

  /**
   * Sends a daemon's message, which has no reliable reply, and then a write, whose reply follows the message's commit. The
   * output names the first monitor that serves the daemon: in stretch mode, those of other sites disconnect an OSD.
   */
  private async sendAs({ entity, daemon, message, feeds }: Sent): Promise<Reply> {
    const cmd = [JSON.stringify(BARRIER)]
    const barrier: Message = { _tag: 'MMonCommand', version: 0n, fsid: this.fsid, cmd, data: NOTHING }
    for (const [rank, name] of this.cluster.names.entries()) {
      if (this.killed.has(name)) continue
      const session = await this.open(entity, 'allow *', daemon, rank)
      try {
        if ((await session.ask(barrier)).code === NO_REPLY) continue
        if (feeds !== undefined) {
          await this.sessions.get(entity)?.close()
          this.sessions.set(entity, session)
          this.subscribers.forget(entity)
          this.subscribers.follow(entity, session, feeds)
        }
        session.send(message)
        const first = await session.ask(barrier)
        // The message may have had to wait for the first commit.
        return { ...(first.code === NO_REPLY ? first : await session.ask(barrier)), data: Buffer.from(name) }
      } finally {
        if (this.sessions.get(entity) !== session) await session.close()
      }
    }
    return DONE
  }
}
