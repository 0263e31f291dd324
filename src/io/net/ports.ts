/**
 * The ports on which a messenger listens: its own, and those at former monitor addresses. A client that connects to a
 * former address is served, whether it was forwarded to our own port or this machine has that address too.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import {
  type EntityAddr,
  type EntityAddrvec,
  ipOf,
  isBlankAddr,
  legacyAddr,
  portOf,
  printAddr,
  sameAddr,
  withPort,
} from '#ceph/codec/type/entity-addr.ts'
import type { NetError } from '#ceph/message/connection.ts'
import type { EarlyPort } from './early-port.ts'
import type { Network, Server, Socket } from './system.ts'

export class Ports {
  private readonly ownServers: Server[] = []
  private formerAddrs: EntityAddrvec = []
  /** The servers at former addresses, by address; undefined while a server is being opened. */
  private readonly formerServers = new Map<string, Server | undefined>()
  private readonly network: Network
  private readonly accept: (socket: Socket, addr: EntityAddr) => void
  private readonly log: (text: string) => void

  constructor(network: Network, accept: Ports['accept'], log: Ports['log']) {
    this.network = network
    this.accept = accept
    this.log = log
  }

  /**
   * Listens on `addr`, or takes over `early` if that port is already open. Returns the port, which the system chooses if `addr` has none.
   */
  async open(addr: EntityAddr, early?: EarlyPort): Promise<E.Either<NetError, number>> {
    const server = await this.listen(addr, early)
    if (E.isLeft(server)) {
      const cause = server.left
      return E.left(
        cause.code === 'EADDRINUSE' ? { _tag: 'AddressInUse', addr } : { _tag: 'CannotBind', addr, cause },
      )
    }
    this.ownServers.push(server.right)
    const bound = server.right.address()
    invariant(bound !== null && typeof bound !== 'string', 'a TCP server has no port')
    return E.right(bound.port)
  }

  get servers(): readonly Server[] {
    return [...this.ownServers, ...this.formerServers.values()].filter((server) => server !== undefined)
  }

  isFormer(addr: EntityAddr): boolean {
    return this.formerAddrs.some((former) => sameAddr(former, addr))
  }

  /**
   * Sets the former addresses and tries to listen on each, except those in `unboundAddrs`. An address that this machine lacks is tried
   * again at the next call.
   */
  setFormer(addrs: EntityAddrvec, unboundAddrs: EntityAddrvec = []): void {
    this.formerAddrs = addrs
    const addrsToBind = new Map(addrs.map((addr) => [printAddr(addr), addr]))
    for (const addr of unboundAddrs) addrsToBind.delete(printAddr(addr))
    for (const [name, server] of this.formerServers) {
      if (addrsToBind.has(name) || server === undefined) continue
      server.close()
      this.formerServers.delete(name)
    }
    for (const [name, addr] of addrsToBind)
      if (!this.formerServers.has(name)) void this.openFormer(name, addr)
  }

  async close(): Promise<void> {
    this.setFormer([])
    await Promise.all(
      this.ownServers.map((server) => new Promise<void>((resolve) => server.close(() => resolve()))),
    )
  }

  /** Tries to listen on a former address. Failures are ignored: this machine may lack the address, or another monitor may have bound it. */
  private async openFormer(name: string, addr: EntityAddr): Promise<void> {
    this.formerServers.set(name, undefined)
    const server = await this.listen(addr)
    if (E.isRight(server) && this.isFormer(addr)) {
      this.formerServers.set(name, server.right)
      this.log(`listening at the former address ${name} too`)
      return
    }
    if (E.isRight(server)) server.right.close()
    this.formerServers.delete(name)
  }

  private async listen(
    addr: EntityAddr,
    early?: EarlyPort,
  ): Promise<E.Either<NodeJS.ErrnoException, Server>> {
    const accept = (socket: Socket): void => this.accept(socket, addr)
    const server: E.Either<NodeJS.ErrnoException, Server> =
      early === undefined
        ? await this.network.listen(ipOf(addr), portOf(addr), accept)
        : E.right(early.handOver(accept))
    if (E.isRight(server))
      server.right.on('error', ({ message }) => this.log(`cannot accept connections: ${message}`))
    return server
  }
}

/** The public v1 address that a client must have dialled to arrive at the listening address `bound`. */
export const legacyAddrFor = (ownAddrs: EntityAddrvec, bound: EntityAddr): EntityAddr =>
  ownAddrs.find((addr) => sameAddr(addr, bound)) ?? legacyAddr(ownAddrs) ?? bound

/** Fills in the port that the system has chosen for our address of `type`. */
export const withBoundPort = (ownAddrs: EntityAddrvec, type: number, port: number): EntityAddrvec =>
  ownAddrs.map((addr) =>
    portOf(addr) === 0 && !isBlankAddr(addr) && addr.type === type ? withPort(addr, port) : addr,
  )
