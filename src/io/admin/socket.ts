/**
 * The server of the admin socket: a UNIX stream socket, open to every local process that may open its file. The server reads one
 * request per connection, passes it to `onRequest`, writes the reply, and closes the connection. It implements no commands itself.
 */
import * as TE from 'fp-ts/lib/TaskEither.js'
import { chmodSync, existsSync, unlinkSync } from 'node:fs'
import { connect, createServer, type Server, type Socket } from 'node:net'
import {
  encodeAdminReply,
  parseRequest,
  extractRequest,
  type AdminReply,
  type AdminRequest,
} from './protocol.ts'

export type AdminError =
  /** Another process is listening on this socket. */
  | { readonly _tag: 'AdminSocketInUse'; readonly path: string }
  | { readonly _tag: 'AdminSocketFailed'; readonly path: string; readonly cause: Error }

export interface AdminSocket {
  /** Stops listening, closes open connections and removes the file. */
  readonly close: TE.TaskEither<AdminError, void>
}

/** Maximum number of concurrent connections; further connections are refused. */
const CONNECTIONS_MAX = 64
/** Idle timeout for a client that has not yet sent a complete request. */
const REQUEST_TIMEOUT_MS = 30_000

/**
 * Listens on `path`, with file mode `mode` or else the system's default. A socket file without a listener was left by a
 * crash and is replaced.
 *
 * Errors: AdminSocketInUse when another process is listening there; AdminSocketFailed for any other system error.
 */
export const listenAdminSocket = (options: {
  readonly path: string
  readonly mode: number | undefined
  readonly onRequest: (request: AdminRequest) => Promise<AdminReply>
}): TE.TaskEither<AdminError, AdminSocket> =>
  TE.tryCatch(
    async () => {
      await removeStaleSocket(options.path)
      const openSockets = new Set<Socket>()
      // `socat` and `nc -N` close their sending side after the request, and then wait for the reply.
      const server = createServer({ allowHalfOpen: true }, (socket) => {
        openSockets.add(socket)
        socket.once('close', () => openSockets.delete(socket))
        serve(socket, options.onRequest)
      })
      server.maxConnections = CONNECTIONS_MAX
      await listen(server, options.path)
      if (options.mode !== undefined) chmodSync(options.path, options.mode)
      return { close: closeServer(server, openSockets, options.path) }
    },
    (cause) => toAdminError(options.path, cause),
  )

const toAdminError = (path: string, cause: unknown): AdminError => {
  const error = cause instanceof Error ? cause : new Error(String(cause))
  return 'code' in error && error.code === 'EADDRINUSE'
    ? { _tag: 'AdminSocketInUse', path }
    : { _tag: 'AdminSocketFailed', path, cause: error }
}

const removeStaleSocket = async (path: string): Promise<void> => {
  if (existsSync(path) && !(await hasListener(path))) unlinkSync(path)
}

const hasListener = (path: string): Promise<boolean> =>
  new Promise((resolve) => {
    const probe = connect(path)
    probe.once('connect', () => {
      probe.destroy()
      resolve(true)
    })
    // EAGAIN means that the listener's backlog is full. Source: connect(2).
    probe.once('error', (error) => {
      resolve('code' in error && error.code === 'EAGAIN')
    })
  })

const listen = (server: Server, path: string): Promise<void> =>
  new Promise((resolve, reject) => {
    server.once('error', reject)
    server.listen(path, () => {
      server.off('error', reject)
      resolve()
    })
  })

const closeServer = (server: Server, openSockets: ReadonlySet<Socket>, path: string): AdminSocket['close'] =>
  TE.tryCatch(
    () =>
      new Promise<void>((resolve) => {
        for (const socket of openSockets) socket.destroy()
        server.close(() => {
          resolve()
        })
      }),
    (cause) => toAdminError(path, cause),
  )

const serve = (socket: Socket, onRequest: (request: AdminRequest) => Promise<AdminReply>): void => {
  let received = Buffer.alloc(0)
  const close = (): void => void socket.destroy()
  // A client that disconnects early is not an error.
  socket.on('error', close)
  socket.setTimeout(REQUEST_TIMEOUT_MS, close)
  const onData = (chunk: Buffer): void => {
    received = Buffer.concat([received, chunk])
    const request = extractRequest(received)
    if (request._tag === 'Incomplete') return
    socket.off('data', onData).off('end', close)
    if (request._tag === 'TooLong') {
      socket.destroy()
      return
    }
    socket.setTimeout(0)
    const parsed = parseRequest(request.text)
    const reply = 'prefix' in parsed ? onRequest(parsed) : Promise.resolve(parsed)
    reply.then((result) => socket.end(encodeAdminReply(result)), close)
  }
  socket.on('data', onData).on('end', close)
}
