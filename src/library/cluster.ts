/** A running cluster, and the operations with which a test controls it. */
import * as E from 'fp-ts/lib/Either.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { expectDefined, invariant } from '../base/assert.ts'
import { covers } from '../launch/gateway/certificates.ts'
import type { DaemonRequest } from '../launch/daemon/daemon-plan.ts'
import { clientVariables, gatewayAccess, portOf, REGION, tlsFile } from '../launch/gateway/gateway-client.ts'
import type { GatewayOptions } from '../launch/gateway/gateway-options.ts'
import type { TemporaryDirectory } from '../launch/temporary-directory.ts'
import type { LocalMonitor } from '../launch/local-cluster.ts'
import { queryMonitorStatus } from '../launch/process/monitor-process.ts'
import type { PreparedCluster } from '../launch/prepare-cluster.ts'
import { exitLogLines, ProcessGroup } from '../launch/process/process-group.ts'
import { printAddrvec } from '../codec/type/entity-addr.ts'
import { describeSystemError } from '../node/os/system-error.ts'
import { connect, unwrapTask, type Client } from './client.ts'
import { createEventStream, type ClusterEvent } from './cluster-event.ts'
import { Member } from './member.ts'
import { pollUntil, queryQuorum, type Quorum } from './quorum.ts'
import { type SimulatedOsds, createSimulationClient } from './simulation.ts'
import { trustAtPort } from './trust.ts'
import type { SimulationOptions } from '../launch/simulated-kind.ts'
import { spawn, type ChildProcess } from 'node:child_process'

/** Which of Ceph's own daemons to start; their programs must be installed, or fetched with `monclave fetch --ceph`. */
export interface DaemonOptions extends SimulationOptions {
  /** The Ceph release of a new cluster, such as `tentacle` or 20; by default that of its daemons. */
  readonly release?: string | number
  /** The type of a new cluster's keys; by default `aes256k` if `release` is `tentacle`. Clients older than 20.2.4 need `aes`. */
  readonly keyType?: 'aes' | 'aes256k'
  /** Number of OSDs. One manager is started with them. */
  readonly osds?: number
  /** How new OSDs store data; by default with BlueStore if the cluster has a `folder`, and otherwise in memory. */
  readonly osdStore?: 'memstore' | 'bluestore'
  /** The size of a new OSD, in bytes or as a text such as `5G`; by default 1G with memstore, and 10G with BlueStore. */
  readonly osdSize?: number | string
  readonly managers?: number
  /** Number of metadata servers. One OSD and a file system called `cephfs` are created with them. */
  readonly metadataServers?: number
  /** Starts an S3 gateway with one user, and one OSD; `Cluster.env` and `Cluster.s3` have its endpoint and keys. */
  readonly rgw?: boolean | GatewayOptions
  /** Pools to create, each as `NAME` or `NAME:APPLICATION`. */
  readonly pools?: readonly string[]
  /** A root file system whose Ceph binaries are used instead of the locally installed ones. */
  readonly cephRoot?: string
}

export interface BaseClusterOptions extends DaemonOptions {
  /**
   * Whether monitors are threads of this program instead of separate processes. Threads start sooner; `kill` shuts them down
   * cleanly, and a monitor that runs out of memory crashes the program too.
   */
  readonly inProcess?: boolean
}

/** The configuration of an `S3Client`, `STSClient` or `IAMClient` of the AWS SDK for JavaScript. */
export interface S3Config {
  readonly endpoint: string
  readonly region: string
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string }
  readonly requestChecksumCalculation: 'WHEN_REQUIRED'
  /** With TLS, `ca` is the certificate of the cluster's authority. */
  readonly requestHandler: { readonly httpsAgent: { readonly ca?: string } }
}

export interface Cluster extends AsyncDisposable {
  /** Path of the cluster's `ceph.conf`, which is all that clients need. */
  readonly conf: string
  /** Environment variables for the cluster's clients: `CEPH_CONF`, `CEPH_ARGS` and, with `rgw`, `AWS_ENDPOINT_URL` and others. */
  readonly env: Readonly<Record<string, string>>
  /** What the caller may not expect, such as an option of Ceph without effect. Those that begin with `warning:` are also printed, at once. */
  readonly warnings: readonly string[]
  /** How this process reaches the S3 gateway: Node.js reads the variable for certificate authorities only when it starts. */
  readonly s3: () => S3Config
  /**
   * Makes this process's HTTPS clients trust the gateway's certificate, until the cluster stops. Connections to other servers are not
   * affected. It does nothing without TLS.
   */
  readonly trustGateway: () => void
  /** Path of the keyring for `client.admin` and `mon.`. */
  readonly keyring: string
  readonly fsid: string
  /** The monitors' addresses, in the format of the option `mon_host`. */
  readonly monHost: string
  /** Names of the monitors: `a`, `b`, `c`. The methods also take `mon.a`. */
  readonly monitors: readonly string[]
  /** A client that has logged in as `client.admin`. */
  readonly client: Client
  readonly command: Client['command']
  /**
   * Kills a monitor, such as `a`, or a daemon, such as `osd.0` or `rgw`, with SIGKILL. A monitor in a thread and an OSD with memstore
   * shut down cleanly instead.
   */
  readonly kill: (name: string) => Promise<void>
  /**
   * Starts a monitor or daemon that was killed; resolves when it serves. A monitor must be in a quorum for that, unless there is a
   * partition or no majority.
   */
  readonly start: (name: string) => Promise<void>
  /** Pauses a monitor or daemon with SIGSTOP, or blocks its thread; its connections stay open. Throws if it is not running. */
  readonly pause: (name: string) => void
  /** Resolves when a daemon serves again. An OSD must be up for that. */
  readonly resume: (name: string) => Promise<void>
  /** Delays each request of clients to an OSD, by `seconds` on average, until the delay is set to 0 or the OSD restarts. */
  readonly slow: (osd: string, seconds: number) => Promise<void>
  /** Makes the cluster full, or with `false` ends that. Resolves when all OSDs that are up have followed. */
  readonly full: (isFull?: boolean) => Promise<void>
  /** Waits until all PGs are active and clean; rejects after `seconds`, by default 120. */
  readonly waitClean: (seconds?: number) => Promise<void>
  /** Deletes all buckets with their objects, and creates those of `rgw.buckets` again. Users stay. */
  readonly resetS3: () => Promise<void>
  /** Partitions the network: monitors on different sides cannot reach each other. A monitor on no side reaches all others. */
  readonly partition: (...sides: readonly (readonly string[])[]) => Promise<void>
  readonly heal: () => Promise<void>
  /** Waits until exactly these monitors form a quorum, by default all monitors; resolves with the quorum. */
  readonly quorum: (members?: readonly string[]) => Promise<Quorum>
  /** Elections and new maps from now on; begins with the current quorum and maps. */
  readonly events: () => AsyncIterableIterator<ClusterEvent>
  /** Controls the simulated OSDs of a cluster with `simulate` or `like`. */
  readonly simulation: SimulatedOsds
  /** Stops all processes; deletes the directory unless the caller has specified it. */
  readonly stop: () => Promise<void>
}

export interface ClusterSetup extends PreparedCluster {
  readonly warnings: Cluster['warnings']
  /** Undefined if the directory is kept when the cluster stops. */
  readonly temporary: TemporaryDirectory | undefined
  /** Undefined for a new cluster of monitors alone. */
  readonly request: DaemonRequest | undefined
}

interface ClusterParts extends ClusterSetup {
  readonly group: ProcessGroup
  readonly members: readonly Member[]
  readonly client: Client
}

const loadOsdFaults = () => import('../launch/daemon/osd-faults.ts')

const QUORUM_TIMEOUT_MS = 30_000
const LOGIN_TIMEOUT_MS = 10_000

/** Starts the monitors of `files` and the daemons in `options`. On failure, stops all processes and returns an error message. */
export const runCluster = async (
  prepared: ClusterSetup,
  options: BaseClusterOptions,
): Promise<E.Either<string, Cluster>> => {
  const { files, release, request } = prepared
  const { inProcess = false, pools = [] } = options
  const isTemporary = prepared.temporary !== undefined
  const group = new ProcessGroup(() => undefined, undefined, { isTemporary })
  const setup = { cluster: files, group, isTemporary, inProcess }
  const members = files.monitors.map((monitor) => new Member(setup, monitor))
  // Only monitors in threads need a separate process to delete the directory; monitor processes delete it themselves.
  if (inProcess && isTemporary)
    void group.run({ name: 'directory', log: files.directory, child: removeOnExit(files.directory) })
  for (const member of members) member.start()
  const exitedMember = (): Member | undefined => members.find(({ isRunning }) => !isRunning)
  const [firstMonitor] = files.monitors
  // The other monitors are queried only after the first one reports a full quorum: each query delays a monitor that is starting.
  const hasFullQuorum = await pollUntil(
    async () =>
      firstMonitor !== undefined &&
      (await queryMonitorStatus(firstMonitor))?.quorum.length === members.length &&
      (await readQuorum(members))?.members.length === members.length,
    QUORUM_TIMEOUT_MS,
    () => exitedMember() !== undefined,
  )
  const client = hasFullQuorum
    ? await TE.tryCatch(
        () => connect({ conf: files.conf, timeoutMs: LOGIN_TIMEOUT_MS }),
        describeSystemError,
      )()
    : E.left(describeNoQuorum(exitedMember()?.monitor ?? files.monitors[0]))
  const daemonsStarted =
    E.isLeft(client) || request === undefined
      ? client
      : await (await import('./daemons.ts')).bringUpRequestedDaemons(prepared, group, request, pools)
  if (E.isRight(client) && E.isRight(daemonsStarted))
    return E.right(new RunningCluster({ ...prepared, group, members, client: client.right }))
  if (E.isRight(client)) await client.right.close()
  group.killAll()
  await group.stop()
  release()
  return E.flatMap(daemonsStarted, () => E.left('not all parts of the cluster are running'))
}

const readQuorum = (members: readonly Member[]): Promise<Quorum | undefined> =>
  queryQuorum(members.filter(({ canReply }) => canReply).map(({ monitor }) => monitor))

const describeNoQuorum = (monitor: LocalMonitor | undefined): string =>
  monitor === undefined
    ? 'a cluster without monitors'
    : [`there is no quorum; log of mon.${monitor.name}:`, ...exitLogLines(monitor.log)].join('\n  ')

class RunningCluster implements Cluster {
  readonly conf: string
  readonly env: Cluster['env']
  readonly warnings: Cluster['warnings']
  readonly keyring: string
  readonly fsid: string
  readonly monHost: string
  readonly monitors: readonly string[]
  readonly client: Client
  readonly command: Client['command']
  readonly simulation: SimulatedOsds
  private readonly parts: ClusterParts
  private endTrust: (() => void) | undefined

  constructor(parts: ClusterParts) {
    const { files, client } = parts
    this.parts = parts
    this.conf = files.conf
    this.env = clientVariables(files)
    this.warnings = parts.warnings
    this.keyring = files.keyring
    this.fsid = files.fsid
    this.monHost = files.monitors.map(({ addrs }) => printAddrvec(addrs)).join(' ')
    this.monitors = files.monitors.map(({ name }) => name)
    this.client = client
    this.command = client.command
    this.simulation = createSimulationClient(files.directory)
  }

  readonly s3 = (): S3Config => {
    const access = expectDefined(gatewayAccess(this.parts.files), 'a gateway, which the option rgw starts')
    return {
      endpoint: access.url,
      region: REGION,
      credentials: { accessKeyId: access.accessKey, secretAccessKey: access.secretKey },
      requestChecksumCalculation: 'WHEN_REQUIRED',
      requestHandler: { httpsAgent: access.ca === undefined ? {} : { ca: access.ca } },
    }
  }

  readonly trustGateway = (): void => {
    const access = gatewayAccess(this.parts.files)
    if (access?.ca === undefined) return
    const hasName = (host: string): boolean => covers(tlsFile(this.parts.files, 'rgw.pem'), host)
    this.endTrust ??= trustAtPort(portOf(access), { ca: access.ca, hasName })
  }

  readonly kill = async (name: string): Promise<void> => {
    await (this.isDaemon(name) ? this.parts.group.kill(name) : this.member(name).kill())
  }

  readonly start = async (name: string): Promise<void> => {
    if (!this.isDaemon(name)) return this.startMonitor(this.member(name))
    const { group, files } = this.parts
    if (group.isPaused(name)) await Promise.reject(new Error(`${name} is paused; resume it`))
    await unwrapTask(TE.fromEither(group.start(name)))
    const { awaitDaemon } = await import('../launch/daemon/daemon-control.ts')
    await unwrapTask(() => awaitDaemon(files, name, () => Promise.resolve(group.isRunning(name))))
  }

  private async startMonitor(member: Member): Promise<void> {
    if (member.isRunning) return
    member.start()
    const { members } = this.parts
    const hasStopped = (): boolean => !member.isRunning
    const isResponding = await pollUntil(
      async () => (await queryMonitorStatus(member.monitor)) !== undefined,
      QUORUM_TIMEOUT_MS,
      hasStopped,
    )
    if (isResponding) await unwrapTask(() => member.restoreCutOff())
    const isQuorumPossible =
      members.filter(({ canReply }) => canReply).length > members.length / 2 &&
      members.every(({ isCutOff }) => !isCutOff)
    const isInQuorum = async (): Promise<boolean> =>
      (await readQuorum(members))?.members.includes(member.monitor.name) === true
    if (!isResponding || (isQuorumPossible && !(await pollUntil(isInQuorum, QUORUM_TIMEOUT_MS, hasStopped))))
      await Promise.reject(new Error(describeNoQuorum(member.monitor)))
  }

  readonly pause = (name: string): void => {
    const isDaemon = this.isDaemon(name)
    const isRunning = isDaemon ? E.isRight(this.parts.group.pause(name)) : this.member(name).isRunning
    invariant(isRunning, `${name} is not running; start it first`)
    if (!isDaemon) this.member(name).pause()
  }

  readonly resume = async (name: string): Promise<void> => {
    if (!this.isDaemon(name)) return unwrapTask(() => this.member(name).resume())
    const { group, files } = this.parts
    await unwrapTask(TE.fromEither(group.resume(name)))
    const { awaitResumed } = await import('../launch/daemon/daemon-control.ts')
    await unwrapTask(() => awaitResumed(files, name, () => Promise.resolve(group.isRunning(name))))
  }

  readonly slow = (osd: string, seconds: number): Promise<void> =>
    unwrapTask(async () => (await loadOsdFaults()).slow(this.parts.files, osd, seconds))

  readonly full = (isFull = true): Promise<void> =>
    unwrapTask(async () => (await loadOsdFaults()).full(this.parts.files, isFull))

  readonly waitClean = (seconds?: number): Promise<void> =>
    unwrapTask(async () => (await loadOsdFaults()).waitClean(this.parts.files, seconds))

  readonly resetS3 = (): Promise<void> =>
    unwrapTask(async () => (await import('../launch/gateway/gateway-buckets.ts')).resetS3(this.parts.files))

  readonly partition = async (...given: readonly (readonly string[])[]): Promise<void> => {
    const sides = given.map((side) => side.map((name) => this.member(name, []).monitor.name))
    const results = await Promise.all(
      this.parts.members.map((member) => {
        const memberSide = sides.find((side) => side.includes(member.monitor.name))
        return member.cutOff(
          memberSide === undefined ? [] : sides.filter((side) => side !== memberSide).flat(),
        )
      }),
    )
    await unwrapTask(() => Promise.resolve(results.find(E.isLeft) ?? E.right(undefined)))
  }

  readonly heal = (): Promise<void> => this.partition()

  readonly quorum = async (given = this.monitors): Promise<Quorum> => {
    const members = given.map((name) => name.replace(/^mon\./, ''))
    let quorum: Quorum | undefined
    const hasFormed = await pollUntil(async () => {
      quorum = await readQuorum(this.parts.members)
      const names = quorum?.members ?? []
      return names.length === members.length && members.every((name) => names.includes(name))
    }, QUORUM_TIMEOUT_MS)
    return hasFormed && quorum !== undefined
      ? quorum
      : Promise.reject(
          new Error(`no quorum of ${members.join()}; current quorum: ${quorum?.members.join() ?? 'none'}`),
        )
  }

  readonly events = (): AsyncIterableIterator<ClusterEvent> =>
    createEventStream(this.client, () => readQuorum(this.parts.members))

  readonly stop = async (): Promise<void> => {
    const { client, group, members, temporary, release } = this.parts
    this.endTrust?.()
    await client.close()
    // Kill all daemons except the monitors: after a clean shutdown, a monitor's process is reused by the next cluster.
    if (temporary !== undefined) group.killAll('mon')
    // Resume paused monitors, which otherwise could not shut down.
    for (const member of members) member.wake()
    await group.stop()
    release()
    temporary?.remove()
  };

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  private isDaemon(name: string): boolean {
    return this.parts.group.daemonNames.includes(name)
  }

  /** `daemonNames` are the other names that the caller accepts. */
  private member(name: string, daemonNames = this.parts.group.daemonNames): Member {
    const member = this.parts.members.find(({ monitor }) =>
      [monitor.name, `mon.${monitor.name}`].includes(name),
    )
    const others = daemonNames.length === 0 ? '' : `, or one of the daemons ${daemonNames.join()}`
    return expectDefined(member, `a monitor called ${name}, one of ${this.monitors.join()}${others}`)
  }
}

// The script waits until its stdin closes, which happens when this process exits. It retries the removal once, because daemons exit at
// the same time and may still write to the directory.
const REMOVE_SCRIPT = 'read -r _; rm -rf -- "$0" || { sleep 1; rm -rf -- "$0"; }'

/** Starts a process that deletes `directory` when this process has exited, even by a crash. */
const removeOnExit = (directory: string): ChildProcess =>
  spawn('sh', ['-c', REMOVE_SCRIPT, directory], {
    stdio: ['pipe', 'ignore', 'ignore'],
    cwd: '/',
    detached: true,
  })
