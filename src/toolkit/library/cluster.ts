/** A running cluster, and the operations with which a test controls it. */
import * as E from 'fp-ts/lib/Either.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { expectDefined, invariant } from '#base/assert.ts'
import { printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { describeSystemError } from '#io/os/system-error.ts'
import { needsMonclave } from '../launch/ceph/ceph-monitor.ts'
import { Launcher } from '../launch/control/launcher.ts'
import type { DaemonRequest } from '../launch/daemon/daemon-plan.ts'
import { covers } from '../launch/gateway/certificates.ts'
import { clientVariables, portOf, REGION, tlsFile } from '../launch/gateway/gateway-client.ts'
import type { LocalMonitor } from '../launch/local-cluster.ts'
import type { PreparedCluster } from '../launch/prepare-cluster.ts'
import { queryMonitorStatus } from '../launch/process/monitor-process.ts'
import { exitLogLines, ProcessGroup } from '../launch/process/process-group.ts'
import type { TemporaryDirectory } from '../launch/temporary-directory.ts'
import { connect, unwrapTask, type Client } from './client.ts'
import { createEventStream, type ClusterEvent } from './cluster-event.ts'
import type { BaseClusterOptions, Cluster, S3Config } from './contract.ts'
import { Member } from './member.ts'
import { pollUntil, queryQuorum, type Quorum } from './quorum.ts'
import { type SimulatedOsds, createSimulationClient } from './simulation.ts'
import { trustAtPort } from './trust.ts'
import { spawn, type ChildProcess } from 'node:child_process'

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
  readonly launcher: Launcher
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
  const setup = { cluster: files, group, isTemporary, inProcess, cephMon: request?.cephMon }
  const members = files.monitors.map((monitor) => new Member(setup, monitor))
  // Monclave's monitor processes delete the directory themselves. Other monitors need a separate process for that.
  if ((inProcess || setup.cephMon !== undefined) && isTemporary)
    void group.run({ name: 'directory', log: files.directory, child: removeOnExit(files.directory) })
  for (const member of members) member.start()
  const launcher = new Launcher(files, group, {
    stop: () =>
      E.left(`the cluster in ${files.directory} belongs to process ${process.pid}; stop it in that program`),
    beforeReset: () => members.forEach((member) => member.forgetCutOff()),
  })
  const startDaemons =
    request && (await import('./daemons.ts')).prepareRequestedDaemons(prepared, launcher, request, pools)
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
  const daemonsStarted = E.isLeft(client) || startDaemons === undefined ? client : await startDaemons()
  const listening = E.isLeft(daemonsStarted) ? daemonsStarted : await launcher.listening
  if (E.isRight(client) && E.isRight(listening)) {
    launcher.enter('ready')
    return E.right(new RunningCluster({ ...prepared, group, members, client: client.right, launcher }))
  }
  if (E.isRight(client)) await client.right.close()
  group.killAll()
  await group.stop()
  await launcher.close()
  release()
  return E.flatMap(listening, () => E.left('not all parts of the cluster are running'))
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
    this.env = clientVariables(parts.launcher.served)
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
    const access = expectDefined(
      this.parts.launcher.gateway?.access,
      'a gateway, which the option rgw starts',
    )
    return {
      endpoint: access.url,
      region: REGION,
      credentials: { accessKeyId: access.accessKey, secretAccessKey: access.secretKey },
      requestChecksumCalculation: 'WHEN_REQUIRED',
      requestHandler: { httpsAgent: access.ca === undefined ? {} : { ca: access.ca } },
    }
  }

  readonly trustGateway = (): void => {
    const access = this.parts.launcher.gateway?.access
    if (access?.ca === undefined) return
    const hasName = (host: string): boolean => covers(tlsFile(this.parts.files, 'rgw.pem'), host)
    this.endTrust ??= trustAtPort(portOf(access), { ca: access.ca, hasName })
  }

  readonly kill = async (name: string): Promise<void> => {
    await (this.isDaemon(name) ? this.parts.group.kill(name) : this.member(name).kill())
  }

  readonly start = async (name: string): Promise<void> => {
    if (!this.isDaemon(name)) return this.startMonitor(this.member(name))
    const { group, launcher } = this.parts
    if (group.isPaused(name)) await Promise.reject(new Error(`${name} is paused; resume it`))
    await unwrapTask(() => group.start(name))
    const { awaitDaemon } = await import('../launch/daemon/daemon-control.ts')
    await unwrapTask(() => awaitDaemon(launcher.served, name, () => Promise.resolve(group.isRunning(name))))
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
    const { group, launcher } = this.parts
    await unwrapTask(TE.fromEither(group.resume(name)))
    const { awaitResumed } = await import('../launch/daemon/daemon-control.ts')
    await unwrapTask(() => awaitResumed(launcher.served, name, () => Promise.resolve(group.isRunning(name))))
  }

  readonly slow = (osd: string, seconds: number): Promise<void> =>
    unwrapTask(async () => (await loadOsdFaults()).slow(this.parts.files, osd, seconds))

  readonly full = (isFull = true): Promise<void> =>
    unwrapTask(async () => (await loadOsdFaults()).full(this.parts.files, isFull))

  readonly waitClean = (seconds?: number): Promise<void> =>
    unwrapTask(async () => (await loadOsdFaults()).waitClean(this.parts.files, seconds))

  readonly reset = async (): Promise<void> => void (await unwrapTask(() => this.parts.launcher.reset()))

  readonly resetS3 = (): Promise<void> =>
    unwrapTask(async () =>
      (await import('../launch/gateway/gateway-buckets.ts')).resetS3(
        this.parts.launcher.served,
        this.parts.group.isRunning('rgw'),
      ),
    )

  readonly partition = async (...given: readonly (readonly string[])[]): Promise<void> => {
    if (given.length > 0 && this.parts.request?.cephMon !== undefined)
      await Promise.reject(new Error(needsMonclave('partition')))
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
    const { client, group, temporary, release, launcher } = this.parts
    launcher.enter('stopping')
    this.endTrust?.()
    await client.close()
    // Kill all daemons except the monitors: after a clean shutdown, a monitor's process is reused by the next cluster.
    if (temporary !== undefined) group.killAll('mon')
    await group.stop()
    await launcher.close()
    release()
    temporary?.remove()
  };

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  private isDaemon(name: string): boolean {
    return this.daemonNames.includes(name)
  }

  private get daemonNames(): readonly string[] {
    return this.parts.group.daemonNames.filter((name) => !name.startsWith('mon.'))
  }

  /** `daemonNames` are the other names that the caller accepts. */
  private member(name: string, daemonNames = this.daemonNames): Member {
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
