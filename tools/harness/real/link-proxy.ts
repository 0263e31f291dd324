/**
 * The process behind links.ts. usage: link-proxy.ts MONITORS, in JSON. Each message to it is the list of directions to
 * cut.
 */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { CLIENT, type Direction, type LinkedMonitor } from './links.ts'

const HOST = '127.0.0.1'
const POLL_MS = 5
const IDENTIFY_MS = 20

const monitors = JSON.parse(process.argv[2] ?? '[]') as readonly LinkedMonitor[]
const flows = new Set<Flow>()
let cut: ReadonlySet<string> = new Set()

const keyOf = ({ from, to }: Direction): string => `${from} ${to}`

/**
 * The process that has connected. Its name is found only when needed, because that takes longer than to forward its data.
 */
class Caller {
  name: string | undefined
  /** Its own port and the proxy's. Linux gives the same source port to connections with different destinations. */
  readonly ports: string

  constructor(socket: Socket) {
    this.ports = [socket.remotePort, socket.localPort].join()
  }
}

/** Forwards the bytes of one direction of a connection, and its end. Both wait while the direction is cut. */
class Flow {
  readonly caller: Caller
  private readonly direction: () => Direction
  private readonly sink: Socket
  private held: Buffer[] = []
  private hasEnded = false

  constructor(caller: Caller, direction: () => Direction, source: Socket, sink: Socket) {
    this.caller = caller
    this.direction = direction
    this.sink = sink
    flows.add(this)
    source.on('data', (chunk: Buffer) => {
      this.held.push(chunk)
      this.pass()
    })
    source.on('error', () => undefined)
    source.on('close', () => {
      this.hasEnded = true
      this.pass()
    })
  }

  pass(): void {
    if (cut.size > 0 && (this.caller.name === undefined || cut.has(keyOf(this.direction())))) return
    for (const chunk of this.held) this.sink.write(chunk)
    this.held = []
    if (!this.hasEnded) return
    this.sink.destroySoon()
    flows.delete(this)
  }
}

/**
 * Finds the names of callers that are not known to be monitors: a monitor that has just started looks like a client at
 * first.
 */
const identify = (): void => {
  const callers = new Set([...flows].map(({ caller }) => caller))
  const unknown = [...callers].filter(({ name = CLIENT }) => name === CLIENT)
  if (unknown.length === 0) return
  const links = linksByPorts()
  const owners = new Map(monitors.flatMap((monitor) => linksOf(monitor).map((link) => [link, monitor.name])))
  for (const caller of unknown) caller.name = owners.get(links.get(caller.ports) ?? '') ?? CLIENT
}

/** The link texts that sockets have in /proc, by their local and remote ports. */
const linksByPorts = (): ReadonlyMap<string, string> =>
  new Map(
    readFileSync('/proc/net/tcp', 'latin1')
      .split('\n')
      .slice(1, -1)
      .map((row) => {
        const [, local = '', remote = '', , , , , , , inode = ''] = row.trim().split(/\s+/)
        const ports = [local, remote].map((address) => Number.parseInt(address.split(':')[1] ?? '', 16))
        return [ports.join(), `socket:[${inode}]`]
      }),
  )

const linksOf = ({ pidFile }: LinkedMonitor): readonly string[] => {
  try {
    const directory = `/proc/${readFileSync(pidFile, 'utf8').trim()}/fd`
    return readdirSync(directory).flatMap((fd) => {
      try {
        return [readlinkSync(`${directory}/${fd}`)]
      } catch {
        return []
      }
    })
  } catch {
    return []
  }
}

/** While a direction is cut, recently connected callers are identified together. */
let identified: Promise<void> | undefined
const identifySoon = (): void => {
  identified ??= sleep(IDENTIFY_MS).then(() => {
    identified = undefined
    identify()
    for (const flow of flows) flow.pass()
  })
}

/** Whether the monitor itself accepts connections. */
const isThere = ({ bindPort }: LinkedMonitor): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect(bindPort, HOST)
    socket.once('connect', () => {
      socket.destroy()
      resolve(true)
    })
    socket.once('error', () => {
      resolve(false)
    })
  })

/** Makes the proxy refuse connections while the monitor refuses them. */
const tend = async (monitor: LinkedMonitor, server: Server): Promise<void> => {
  if (server.listening && !(await isThere(monitor))) server.close()
  if (server.listening) return
  while (!(await isThere(monitor))) await sleep(POLL_MS)
  server.listen(monitor.port, HOST)
}

for (const monitor of monitors) {
  const { name, bindPort } = monitor
  let tended: Promise<void> | undefined
  const server = createServer({ noDelay: true }, (socket) => {
    const caller = new Caller(socket)
    const upstream = connect({ port: bindPort, host: HOST, noDelay: true })
    new Flow(caller, () => ({ from: caller.name ?? CLIENT, to: name }), socket, upstream)
    new Flow(caller, () => ({ from: name, to: caller.name ?? CLIENT }), upstream, socket)
    upstream.once('close', look)
    if (cut.size > 0) identifySoon()
  })
  const look = (): void => {
    tended ??= tend(monitor, server).finally(() => (tended = undefined))
  }
  look()
}

process.on('message', (directions: readonly Direction[]) => {
  cut = new Set(directions.map(keyOf))
  if (cut.size > 0) identify()
  for (const flow of flows) flow.pass()
})
process.on('disconnect', () => process.exit())
process.send?.('ready')
