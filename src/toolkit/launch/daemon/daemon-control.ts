/** The state of a single daemon of a local cluster, by its name, such as `osd.0` or `rgw`. */
import * as E from 'fp-ts/lib/Either.js'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { awakeMs } from '#io/os/clock.ts'
import type { ServedCluster } from '../gateway/gateway-client.ts'
import { askGateway } from '../gateway/gateway-request.ts'
import { exitLogLines } from '../process/process-group.ts'
import { queryDaemonState } from './cluster-state.ts'
import { awaitOsdUp } from './osd-faults.ts'

const WAIT_MS = 180_000
const POLL_MS = 50
const GATEWAY_TIMEOUT_MS = 5000
/** The states in which a daemon has finished its start. A monitor may have to wait for others. */
const STARTED = /^(?:active|standby|up:active|up:standby.*|leader|peon|probing)$/

/** The state that the daemon reports; undefined if it does not reply. */
export const daemonState = async (
  cluster: ServedCluster,
  name: string,
  timeoutMs?: number,
): Promise<string | undefined> => {
  if (name !== 'rgw') return queryDaemonState(name, join(cluster.directory, `ceph-${name}.asok`), timeoutMs)
  const reply = cluster.gateway && (await askGateway(cluster.gateway, 'GET', '/', {}, GATEWAY_TIMEOUT_MS))
  // An error code is a reply too: a test may have changed the user's keys.
  return reply !== undefined && (E.isRight(reply) || /^\w+$/.test(reply.left)) ? 'active' : undefined
}

/** Waits until a daemon that was paused serves again. Errors: a message for the user. */
export const awaitResumed: typeof awaitDaemon = async (cluster, name, isRunning) => {
  const started = await awaitDaemon(cluster, name, isRunning)
  return E.isRight(started) && name.startsWith('osd.') ? awaitOsdUp(cluster, name) : started
}

/** Waits until a daemon has started. Errors: a message with lines of its log. */
export const awaitDaemon = async (
  cluster: ServedCluster,
  name: string,
  isRunning: () => Promise<boolean>,
): Promise<E.Either<string, void>> => {
  const deadlineMs = awakeMs() + WAIT_MS
  while (awakeMs() < deadlineMs && (await isRunning())) {
    if (STARTED.test((await daemonState(cluster, name)) ?? '')) return E.right(undefined)
    await sleep(POLL_MS)
  }
  const log = join(cluster.directory, `${name === 'rgw' ? 'client.rgw' : name}.log`)
  return E.left([`${name} has not started; from ${log}:`, ...exitLogLines(log)].join('\n  '))
}
