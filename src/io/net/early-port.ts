/**
 * A port that is open before its monitor is ready: connections wait instead of being refused.
 *
 * Limits: BACKLOG connections wait; further ones are dropped.
 */
import * as E from 'fp-ts/lib/Either.js'
import net, { createServer, type Server, type Socket } from 'node:net'
import { park } from './parked-socket.ts'

const BACKLOG = 512

/** Makes `server` listen on `host`, which must be an IP address. Resolves with the server or the system error. */
export const listenAt = (
  server: Server,
  host: string,
  port: number,
): Promise<E.Either<NodeJS.ErrnoException, Server>> =>
  new Promise((resolve) => {
    const refuse = (error: Error): void => resolve(E.left(error))
    // Given a host, `listen` compiles a long regular expression at its first call, which takes 11 ms. A BoundSocket avoids that.
    const endpoint = E.tryCatch(() => new net.BoundSocket({ host, port }), E.toError)
    if (E.isLeft(endpoint)) {
      refuse(endpoint.left)
      return
    }
    server.once('error', refuse).listen(endpoint.right, BACKLOG, () => {
      server.off('error', refuse)
      resolve(E.right(server))
    })
  })

export class EarlyPort {
  readonly host: string
  readonly port: number
  /** The parked sockets, each with the function that unparks it. */
  private readonly waiting = new Map<Socket, () => void>()
  private readonly server: Server

  private constructor(host: string, port: number) {
    this.host = host
    this.port = port
    // Waiting connections must not keep a process alive that exits without starting a monitor.
    this.server = createServer((socket) => this.addToBacklog(socket.unref()))
      .on('error', ignore)
      .unref()
  }

  /** Opens the port. Returns undefined on failure; the monitor then tries again and reports the reason. */
  static async open(host: string, port: number): Promise<EarlyPort | undefined> {
    const earlyPort = new EarlyPort(host, port)
    return E.isRight(await listenAt(earlyPort.server, host, port)) ? earlyPort : undefined
  }

  /** Passes the waiting connections to `accept`, which has to resume them. All later connections are passed to it too. */
  handOver(accept: (socket: Socket) => void): Server {
    this.server.removeAllListeners('connection').on('connection', accept)
    for (const [socket, unpark] of this.waiting) {
      // Skips a client that has just disconnected, and whose 'close' event is still to come.
      if (!socket.readable) continue
      unpark()
      accept(socket.ref())
    }
    this.waiting.clear()
    return this.server.ref()
  }

  close(): Promise<void> {
    for (const socket of this.waiting.keys()) socket.destroy()
    return new Promise((resolve) => this.server.close(() => resolve()))
  }

  private addToBacklog(socket: Socket): void {
    if (this.waiting.size >= BACKLOG) {
      socket.destroy()
      return
    }
    // Most clients disconnect after a while, to retry here or at another monitor, so closed sockets are removed from the backlog.
    this.waiting.set(
      socket,
      park(socket, () => this.waiting.delete(socket)),
    )
  }
}

const ignore = (): void => undefined
