/** Starts monitors as separate processes and queries their status. */
import * as E from 'fp-ts/lib/Either.js'
import type { ChildProcess } from 'node:child_process'
import { createServer } from 'node:net'
import * as t from 'io-ts'
import { decodeJsonReply } from '#base/decode-json.ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import { listenAt } from '#io/net/early-port.ts'
import { inPackage } from '#io/package-path.ts'
import { withoutOverrides } from '../environment.ts'
import type { LocalCluster, LocalMonitor } from '../local-cluster.ts'
import { runForOutput, startProcess } from './child-process.ts'

const CEPH_MON = inPackage('bin/ceph-mon')
const HOST = '127.0.0.1'

/**
 * Starts a monitor. `onLine` gets each line of its stderr, except the cluster log's errors, which are normal while a cluster is set up;
 * `options` are further arguments of `ceph-mon`. `secretOptions` go through the environment, which other users cannot read.
 */
export const startMonitorProcess = (
  cluster: LocalCluster,
  { name }: LocalMonitor,
  onLine: (line: string) => void,
  options: readonly string[] = [],
  secretOptions: readonly string[] = [],
): ChildProcess => {
  const child = startProcess(
    [CEPH_MON, '-f', '-i', name, '-c', cluster.conf, ...options],
    ['ignore', 'ignore', 'pipe'],
    {
      variables: {
        CEPH_ARGS: [withoutOverrides(process.env).CEPH_ARGS ?? [], secretOptions].flat().join(' '),
      },
    },
  )
  let partialLine = ''
  child.stderr?.on('data', (chunk: Buffer) => {
    const lines = (partialLine + chunk.toString()).split('\n')
    partialLine = lines.pop() ?? ''
    for (const line of lines) if (line !== '' && !line.includes(' log_channel(')) onLine(line)
  })
  return child
}

/** Runs `ceph-mon` with options that make it change a stopped monitor's store, and exit. Errors: what it has printed. */
export const runMonitorTool = (
  cluster: LocalCluster,
  { name }: LocalMonitor,
  options: readonly string[],
): Promise<E.Either<string, string>> => runForOutput([CEPH_MON, '-i', name, '-c', cluster.conf, ...options])

/** Tries to listen on `port`, and returns the error; undefined when the port is free. */
export const portProblemAt = async (host: string, port: number): Promise<Error | undefined> => {
  const probe = await listenAt(createServer(), host, port)
  if (E.isLeft(probe)) return probe.left
  await new Promise((resolve) => probe.right.close(resolve))
  return undefined
}

export const portProblem = (port: number): Promise<Error | undefined> => portProblemAt(HOST, port)

/** Returns `count` ephemeral loopback ports that are currently free. */
export const freePorts = async (count: number): Promise<readonly number[]> => {
  const servers = Array.from({ length: count }, () => createServer())
  const listenResults = await Promise.all(servers.map((server) => listenAt(server, HOST, 0)))
  const failure = listenResults.find(E.isLeft)
  if (failure !== undefined) return Promise.reject(failure.left)
  const ports = servers.map((server) => {
    const address = server.address()
    return typeof address === 'object' ? (address?.port ?? 0) : 0
  })
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))))
  return ports
}

const Status = t.intersection([
  t.type({
    name: t.string,
    rank: t.number,
    state: t.string,
    election_epoch: t.number,
    quorum: t.array(t.number),
  }),
  t.partial({ quorum_blocked: t.type({ message: t.string }), catching_up: t.boolean }),
])

export type MonitorStatus = t.TypeOf<typeof Status>

/** A monitor that starts late abstains until it has caught up. Until then the quorum cannot replace a lost leader at once. */
export const isIntactMember = (status: MonitorStatus | undefined): status is MonitorStatus =>
  (status?.state === 'leader' || status?.state === 'peon') && status.catching_up !== true

/** Queries `mon_status` at the monitor's admin socket; undefined if there is no valid reply. */
export const queryMonitorStatus = async (
  { adminSocket }: LocalMonitor,
  timeoutMs?: number,
): Promise<MonitorStatus | undefined> =>
  decodeJsonReply(
    Status,
    await queryAdminSocket(adminSocket, { prefix: 'mon_status', format: 'json' }, timeoutMs)(),
  )
