/** Takes the snapshot for `messenger dump`. With `withTcpInfo`, that costs one system call for each socket. */
import type { ConnectionReport, MessengerReport, SocketReport } from '#ceph/message/connection.ts'
import { LosslessConnection } from '#io/net/lossless-connection.ts'
import type { Messenger } from '#io/net/messenger.ts'
import type { Connection } from '#io/net/net-context.ts'
import type { LinkView } from '#io/net/socket-link.ts'
import { descriptorOf, tcpInfoOf } from '#io/os/tcp-socket.ts'

const phaseOf = (connection: Connection): ConnectionReport['phase'] => {
  if (connection.link !== undefined) return 'ready'
  return connection instanceof LosslessConnection && connection.session.phase === 'STANDBY'
    ? 'standby'
    : 'connecting'
}

export const inspectMessenger = (
  messenger: Messenger,
  awakeMs: number,
  withTcpInfo: boolean,
): MessengerReport => {
  const socketOf = ({ socket, peerAddr, lastReceivedMs, negotiated }: LinkView): SocketReport => ({
    fd: descriptorOf(socket),
    peerAddr,
    idleMs: awakeMs - lastReceivedMs,
    ...negotiated,
    tcpInfo: withTcpInfo ? tcpInfoOf(socket) : undefined,
  })
  const open = Array.from(messenger.openConnections.values(), (connection): ConnectionReport => {
    const { id, peerType, peerAddrs, link } = connection
    return {
      id,
      peerType,
      peerAddrs,
      phase: phaseOf(connection),
      socket: link === undefined ? undefined : socketOf(link),
    }
  })
  const accepting = messenger.handshakes.all().map(({ id, link }): ConnectionReport => ({
    id,
    peerType: 0,
    peerAddrs: [],
    phase: 'accepting',
    socket: socketOf(link),
  }))
  return {
    addrs: messenger.addrs,
    listeningFds: messenger.ports.servers.map(descriptorOf),
    connections: [...open, ...accepting],
  }
}
