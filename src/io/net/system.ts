/**
 * The messenger's interface to the operating system: timers and TCP. The simulator (tools/sim) has other implementations of both,
 * so the rest of this directory, except early-port.ts, calls neither `setTimeout` nor `node:net`.
 */
import type * as E from 'fp-ts/lib/Either.js'
import { type AddressInfo, connect, createServer } from 'node:net'
import type { Duplex } from 'node:stream'
import { listenAt } from './early-port.ts'

/** Stops a timer; it has no effect on one that has fired. */
export type Cancel = () => void

export interface Scheduler {
  /** Like `setTimeout`. */
  readonly after: (ms: number, run: () => void) => Cancel
  /** Like `after`, but the timer does not keep the process alive. */
  readonly afterUnref: (ms: number, run: () => void) => Cancel
  /** Like `setInterval`; the timer does not keep the process alive. */
  readonly every: (ms: number, run: () => void) => Cancel
  /** Like `setImmediate`: `run` is called after the sockets have been polled. */
  readonly defer: (run: () => void) => void
}

const createCancel =
  (timer: NodeJS.Timeout): Cancel =>
  () =>
    clearTimeout(timer)

export const NODE_SCHEDULER: Scheduler = {
  after: (ms, run) => createCancel(setTimeout(run, ms)),
  afterUnref: (ms, run) => createCancel(setTimeout(run, ms).unref()),
  every: (ms, run) => createCancel(setInterval(run, ms).unref()),
  defer: (run) => void setImmediate(run),
}

/** The members of `net.Socket` that the messenger uses. */
export interface Socket extends Duplex {
  readonly remoteAddress?: string | undefined
  readonly remotePort?: number | undefined
  readonly bytesWritten: number
  setNoDelay(noDelay: boolean): unknown
  destroySoon(): void
}

/** The members of `net.Server` that the messenger uses. */
export interface Server {
  address(): AddressInfo | string | null
  close(closed?: () => void): unknown
  on(event: 'error', listener: (error: Error) => void): unknown
}

/** Opens TCP connections and listening sockets. Each `host` must be an IP address. */
export interface Network {
  /** The socket emits `connect`, or `error` and `close`. */
  readonly connect: (host: string, port: number) => Socket
  readonly listen: (
    host: string,
    port: number,
    accept: (socket: Socket) => void,
  ) => Promise<E.Either<NodeJS.ErrnoException, Server>>
}

export const NODE_NETWORK: Network = {
  connect: (host, port) => connect({ host, port }),
  listen: (host, port, accept) => listenAt(createServer(accept), host, port),
}
