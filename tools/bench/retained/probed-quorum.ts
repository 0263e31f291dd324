/** Three real monitors with probe.cjs, whose bounded histories are short, so that a few operations fill them. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import { shellQuote } from '#base/shell-quote.ts'
import type { Message } from '#ceph/message/message.ts'
import { loadOptions } from '#daemon/conf/load-options.ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import { MonSession } from '#toolkit/client/mon-session.ts'
import { type MonTarget, resolveMonTarget } from '#toolkit/client/mon-target.ts'
import { pollUntil } from '#toolkit/library/quorum.ts'
import { wholeQuorum } from '#tools/harness/real/mon-status.ts'
import type { QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'
import { startLightCluster } from '#tools/light/light-cluster.ts'

export const TIMEOUT_MS = 120_000
export const TICK_MS = 200
const METRICS_PORT_OFFSET = 9
/** The time in which a monitor closes the connections that have ended, and RocksDB ends a flush. */
const SETTLE_MS = 150
const SAMPLES = 3
const WARM_UP_COMMITS = 100

const SETTINGS = [
  `mon tick interval = ${TICK_MS / 1000}`,
  ...['paxos min', 'paxos trim min', 'paxos service trim min'].map((name) => `${name} = 10`),
  ...['mon min osdmap epochs', 'mon max log epochs', 'mon max mgrmap epochs'].map((name) => `${name} = 10`),
  ...['mon log max', 'mon log max summary', 'log max recent'].map((name) => `${name} = 10`),
  'mon op history size = 0',
  'mon op history slow op size = 0',
  'paxos propose interval = 0.001',
  'paxos min wait = 0.001',
  'monclave tracing size = 1M',
  'monclave allow cut off = true',
  'mon backup path = $mon_data/backups',
  'mon backup min avail = 0',
  ...['last', 'hourly', 'daily'].map((rule) => `mon backup keep ${rule} = 0`),
]

/** Optimized code holds objects, and V8 creates and drops code and its feedback, all at times that nobody can know. */
const STEADY_HEAP = [
  '--single-threaded',
  '--max-optimized-bytecode-size=0',
  '--no-maglev',
  '--no-flush-bytecode',
  '--no-lazy-feedback-allocation',
]

const ProcessSample = t.type({ heap: t.number, native: t.number, descriptors: t.number, timers: t.number })
export type Sample = t.TypeOf<typeof ProcessSample> & { readonly disk: number }

export const eachMeasure = <A>(of: (measure: keyof Sample) => A): Readonly<Record<keyof Sample, A>> => ({
  heap: of('heap'),
  native: of('native'),
  descriptors: of('descriptors'),
  timers: of('timers'),
  disk: of('disk'),
})

export const right = <A>(result: E.Either<unknown, A>): A =>
  E.isRight(result) ? result.right : assert.fail(JSON.stringify(result.left))

export const until = async (what: string, isDone: () => boolean | Promise<boolean>): Promise<void> =>
  assert.ok(await pollUntil(async () => isDone(), TIMEOUT_MS), `timed out: ${what}`)

/** A file with several names counts once. */
const bytesUnder = (directory: string): number => {
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' }).flatMap(
    (name) => statSync(join(directory, name), { throwIfNoEntry: false }) ?? [],
  )
  return [...new Map(files.map(({ ino, size }) => [ino, size])).values()].reduce((sum, size) => sum + size, 0)
}

/** Writes a script that starts Node.js with the probe; returns its path. */
const writeProbedNode = (directory: string): string => {
  const probe = join(import.meta.dirname, 'probe.cjs')
  const words = [process.execPath, ...STEADY_HEAP, '--expose-gc', '--no-warnings', '--require', probe]
  const script = `PROBE_DIRECTORY=${shellQuote(directory)} exec ${words.map(shellQuote).join(' ')} "$@"`
  writeFileSync(join(directory, 'node'), `#!/bin/sh\n${script}\n`, { mode: 0o700 })
  return join(directory, 'node')
}

export class ProbedQuorum {
  readonly cluster: QuorumCluster
  readonly osds: number
  readonly metricsUrl: string
  /** A directory for the probes' sockets and other files. */
  readonly directory: string
  private readonly everyMonitor: MonTarget
  /** A session at mon.b, a peon, so that writes pass through all three monitors. */
  readonly session: MonSession
  private onMessage: (message: Message) => void = () => undefined

  static async start(port: number, osds: number): Promise<ProbedQuorum> {
    const directory = mkdtempSync(join(tmpdir(), 'probes-'))
    const metrics = `127.0.0.1:${port + METRICS_PORT_OFFSET}`
    const settings = [...SETTINGS, '[mon.a]', `monclave metrics addr = ${metrics}`]
    const { env } = process
    process.env = { ...env, MONCLAVE_NODE: writeProbedNode(directory) }
    const started = startLightCluster(port, ['ours', 'ours', 'ours'], osds, settings, false, 'both')
    const cluster = await started.finally(() => (process.env = env))
    process.once('exit', () => cluster.stop())
    const loaded = right(loadOptions({ conf: cluster.conf, settings: [], problems: [] }, {}, 'client'))
    const timeouts = { loginTimeoutMs: TIMEOUT_MS, replyTimeoutMs: TIMEOUT_MS }
    const target = right(await resolveMonTarget(loaded, timeouts)())
    const quorum = new ProbedQuorum(
      { cluster, osds, directory, metricsUrl: `http://${metrics}/metrics` },
      target,
    )
    right(await quorum.session.opened)
    // Replaces the large first values in all histories.
    for (let i = 0; i < WARM_UP_COMMITS; i++)
      await quorum.command({ prefix: 'config-key set', key: 'k', val: `${i}`.padEnd(1000) })
    // The first samples load the code that takes them.
    await quorum.sampleMonitors()
    return quorum
  }

  private constructor(
    parts: Pick<ProbedQuorum, 'cluster' | 'osds' | 'directory' | 'metricsUrl'>,
    everyMonitor: MonTarget,
  ) {
    this.cluster = parts.cluster
    this.osds = parts.osds
    this.directory = parts.directory
    this.metricsUrl = parts.metricsUrl
    this.everyMonitor = everyMonitor
    const link = { ...everyMonitor.link, targetRank: 1, silenceTimeoutMs: TIMEOUT_MS }
    this.session = new MonSession(
      { ...everyMonitor, link },
      { onMessage: (message) => this.onMessage(message) },
    )
  }

  /** A client that connects only to the monitor of `rank`, with msgr v2 or v1. */
  target(rank: number, protocol: 'v2' | 'v1' = 'v2'): MonTarget {
    const monitor = expectDefined(this.everyMonitor.monitors[rank], 'a monitor')
    const addr = protocol === 'v2' ? monitor.addr : expectDefined(monitor.legacyAddr, 'a v1 address')
    return { ...this.everyMonitor, isPinned: true, monitors: [{ ...monitor, addr, legacyAddr: undefined }] }
  }

  /** Sends a message without a tid, and waits for a message of type `reply`. Pre: no other exchange runs. */
  async exchange(message: Message, reply: Message['_tag']): Promise<Message> {
    let timer: NodeJS.Timeout | undefined
    const received = new Promise<Message>((resolve, reject) => {
      timer = setTimeout(() => reject(new Error(`no ${reply} for ${message._tag}`)), TIMEOUT_MS)
      this.onMessage = (one) => void (one._tag === reply && resolve(one))
    })
    this.session.notify(message)
    return received.finally(() => clearTimeout(timer))
  }

  /** Returns a command's errno. It has no tid, because monitors would keep its reply for 15 minutes. */
  async tryCommand(fields: Readonly<Record<string, unknown>>): Promise<number> {
    const { fsid } = this.session.monmap
    const cmd = [JSON.stringify(fields)]
    const request = { _tag: 'MMonCommand', version: 0n, fsid, cmd, data: Buffer.alloc(0) } as const
    const reply = await this.exchange(request, 'MMonCommandAck')
    assert.ok(reply._tag === 'MMonCommandAck')
    return reply.result
  }

  async command(fields: Readonly<Record<string, unknown>>): Promise<void> {
    assert.equal(await this.tryCommand(fields), 0, JSON.stringify(fields))
  }

  async admin(name: string, request: Readonly<Record<string, unknown>>): Promise<string> {
    const reply = right(await queryAdminSocket(this.cluster.adminSocket(name), request)()).toString()
    assert.doesNotMatch(reply, /^ERROR/)
    return reply
  }

  async whole(names = this.cluster.names): Promise<void> {
    await wholeQuorum(this.cluster.adminSocket, names, TIMEOUT_MS)
  }

  /** Samples the monitors with compacted stores and empty caches. Their audit log is off meanwhile, because its commits fill a memtable. */
  async sampleMonitors(): Promise<readonly Sample[]> {
    const { names, dataDirectory } = this.cluster
    const audit = (isOn: boolean): Promise<unknown> =>
      Promise.all(
        names.map((name) =>
          this.admin(name, { prefix: 'config set', var: 'clog_to_monitors', val: [`default=${isOn}`] }),
        ),
      )
    await this.whole()
    await audit(false)
    const samples = await Promise.all(
      names.map(async (name) => {
        await sleep(2 * TICK_MS)
        await this.compact(name)
        return this.leastOf(async () => {
          await this.admin(name, { prefix: 'heap', heapcmd: 'release' })
          return this.sample(name, dataDirectory(name))
        })
      }),
    )
    await audit(true)
    return samples
  }

  /** Returns the least value of each measure in several samples, because messages and timers come and go. */
  async leastOf(take: () => Promise<Sample>): Promise<Sample> {
    const samples: Sample[] = []
    while (samples.length < SAMPLES) samples.push(await take())
    return eachMeasure((measure) => Math.min(...samples.map((sample) => sample[measure])))
  }

  async sample(name: string, dataDirectory: string): Promise<Sample> {
    await sleep(SETTLE_MS)
    const found = await json(connect(join(this.directory, name)))
    assert.ok(ProcessSample.is(found))
    return { ...found, disk: bytesUnder(dataDirectory) }
  }

  async stop(): Promise<void> {
    await this.session.close()
    this.cluster.stop()
    rmSync(this.directory, { recursive: true })
  }

  async compact(name: string): Promise<void> {
    const finished = (): number => this.cluster.log(name).split('finished manual compaction').length
    const before = finished()
    await this.admin(name, { prefix: 'compact' })
    await until('the compaction', () => finished() > before)
  }
}
