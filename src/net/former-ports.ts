/**
 * Addresses that monitors had before they moved. A client that asks for one is served, whether it was forwarded to our own port
 * or this machine has that address too: then it is listened on, from the first `set` after the machine has got it.
 */
import * as E from 'fp-ts/lib/Either.js'
import { createServer, type Server, type Socket } from 'node:net'
import {
  type EntityAddr,
  type EntityAddrvec,
  ipOf,
  portOf,
  printAddr,
  sameAddr,
} from '../codec/type/entity-addr.ts'
import { listenAt } from './early-port.ts'

export class FormerPorts {
  private addrs: EntityAddrvec = []
  /** Undefined while it is being opened. */
  private readonly servers = new Map<string, Server | undefined>()
  private readonly accept: (socket: Socket, addr: EntityAddr) => void
  private readonly log: (text: string) => void

  constructor(accept: FormerPorts['accept'], log: FormerPorts['log']) {
    this.accept = accept
    this.log = log
  }

  has(addr: EntityAddr): boolean {
    return this.addrs.some((former) => sameAddr(former, addr))
  }

  set(addrs: EntityAddrvec): void {
    this.addrs = addrs
    const wanted = new Map(addrs.map((addr) => [printAddr(addr), addr]))
    for (const [name, server] of this.servers) {
      if (wanted.has(name) || server === undefined) continue
      server.close()
      this.servers.delete(name)
    }
    for (const [name, addr] of wanted) if (!this.servers.has(name)) void this.open(name, addr)
  }

  /** It is no error that this machine lacks the address, or that another monitor on it was first. */
  private async open(name: string, addr: EntityAddr): Promise<void> {
    this.servers.set(name, undefined)
    const server = createServer((socket) => this.accept(socket, addr))
    const listening = await listenAt(server, ipOf(addr), portOf(addr))
    if (E.isRight(listening) && this.has(addr)) {
      server.on('error', ({ message }) => this.log(`cannot accept connections at ${name}: ${message}`))
      this.servers.set(name, server)
      this.log(`listening at the former address ${name} too`)
      return
    }
    if (E.isRight(listening)) server.close()
    this.servers.delete(name)
  }
}
