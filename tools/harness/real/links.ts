/**
 * The links between the monitors of a quorum, each of which can be cut in one direction or both. No data is lost on a cut
 * link, and neither end is notified: the data arrives when the link is restored, as with TCP.
 *
 * Every monitor listens on its own address (`public_bind_addr`). A proxy process listens on the address in the monmap and
 * forwards connections to the monitor. This needs no privileges.
 */
import assert from 'node:assert/strict'
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import type { QuorumCluster } from './quorum-cluster.ts'

/** The offset from a monitor's port in the monmap to the port on which it listens. */
export const BIND_OFFSET = 50
/** The name of every peer that is not a monitor. */
export const CLIENT = 'client'

/** One direction between two monitors, or between a client and a monitor. */
export interface Direction {
  readonly from: string
  readonly to: string
}

export interface LinkedMonitor {
  readonly name: string
  /** The port in the monmap; the monitor itself listens on `bindPort`. */
  readonly port: number
  readonly bindPort: number
  readonly pidFile: string
}

/** Lines for the end of ceph.conf. */
export const linkSettings = (port: number, names: readonly string[]): readonly string[] =>
  names.flatMap((name, i) => [`[mon.${name}]`, `public bind addr = v2:127.0.0.1:${port + BIND_OFFSET + i}`])

export class Links {
  private readonly names: readonly string[]
  private readonly proxy: ChildProcess

  private constructor(names: readonly string[], proxy: ChildProcess) {
    this.names = names
    this.proxy = proxy
  }

  /** Call it before the monitors are started. The cluster must have been made with `linkSettings`. */
  static async open({
    directory,
    names,
    addressOf,
  }: Pick<QuorumCluster, 'directory' | 'names' | 'addressOf'>): Promise<Links> {
    const monitors = names.map((name): LinkedMonitor => {
      const port = Number(addressOf(name).split(':')[1])
      return { name, port, bindPort: port + BIND_OFFSET, pidFile: join(directory, `mon.${name}.pid`) }
    })
    const program = join(import.meta.dirname, 'link-proxy.ts')
    const proxy = fork(program, [JSON.stringify(monitors)], { execArgv: [] })
    await once(proxy, 'message')
    return new Links(names, proxy)
  }

  /** Cuts these directions, and mends all others. */
  cut(directions: readonly Direction[]): void {
    assert.ok(this.proxy.connected, 'the process that carries the links has exited')
    this.proxy.send(directions)
  }

  /** Cuts this monitor off from all others, and from clients too if `clientsToo`. */
  cutOff(name: string, clientsToo: boolean): void {
    const others = [...this.names.filter((other) => other !== name), ...(clientsToo ? [CLIENT] : [])]
    this.cut(
      others.flatMap((other) => [
        { from: name, to: other },
        { from: other, to: name },
      ]),
    )
  }

  mend(): void {
    this.cut([])
  }

  close(): void {
    this.proxy.kill('SIGKILL')
  }
}
