/** Probes the addresses of a lost cluster's monitors. */
import { connect } from 'node:net'
import { ipOf, portOf, type EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'

/** The connect timeout. Even an overloaded monitor accepts a connection within this time; a powered-off host never responds. */
const CONNECT_MS_MAX = 3000

/** Returns the names of the monitors in `monmap` that accept connections. */
export const reachableMonitors = async ({ ranks, mons }: MonMap): Promise<readonly string[]> => {
  const isReachable = await Promise.all(ranks.map((name) => isListening(mons.get(name)?.publicAddrs ?? [])))
  return ranks.filter((_, rank) => isReachable[rank])
}

export const isListening = async (addrs: EntityAddrvec): Promise<boolean> =>
  (await Promise.all(addrs.map((addr) => acceptsConnection(ipOf(addr), portOf(addr))))).includes(true)

const acceptsConnection = (host: string, port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ host, port, timeout: CONNECT_MS_MAX })
    const settleWith = (isAccepted: boolean) => (): void => {
      socket.destroy()
      resolve(isAccepted)
    }
    socket.once('connect', settleWith(true))
    socket.once('timeout', settleWith(false))
    socket.once('error', settleWith(false))
  })
