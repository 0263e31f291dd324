/**
 * `messenger dump [name] [contents…] [--tcp-info]`: the monitor's sockets. The reply follows the runtime's snapshot; see tell.ts.
 *
 * Differs (output): `messenger dump` omits the dispatch queue, the loopback connection, sequence numbers and all times but
 *          `last_active_ago`. All peers are under `connections`, where Ceph has most clients under `anon_conns`.
 * Source: ceph src/msg/async/AsyncMessenger.cc AsyncMessenger::dump, AsyncConnection.cc AsyncConnection::dump of release 20.
 */
import { type Json, JsonNumber, type JsonRecord } from '#base/json.ts'
import { printTimespan } from '#base/timespan.ts'
import { mapItems, type Work } from '#base/work.ts'
import { addrJson, addrvecJson } from '#ceph/codec/type/entity-addr-json.ts'
import { entityTypeName } from '#ceph/codec/type/entity-name.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { ConnectionReport, MessengerReport, SocketReport } from '#ceph/message/connection.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { failed, prettyOutput } from '#service/command/reply.ts'
import { claimToShow } from '#service/message/sender.ts'
import type { MessengerQuery } from '../state.ts'
import { tellCommand } from '../tell-command.ts'

/** Ceph has a second messenger for the connection that a monitor opens to the manager. */
const MGR_CLIENT = 'mon-mgrc'
const MESSENGERS = ['mon', MGR_CLIENT]
const NULL = new JsonNumber('null')

export const messengerDump = tellCommand({
  signature:
    'messenger dump name=msgr,type=CephString,req=false name=dumpcontents,type=CephChoices,strings=all|listen_sockets|connections|anon_conns|accepting_conns|deleted_conns,n=N,req=false name=tcp_info,type=CephBool,req=false',
  help: 'dump messenger status',
  since: RELEASE.tentacle,
  run: (_, command) => {
    const { msgr: name, dumpcontents, tcp_info: withTcpInfo = false } = command.args
    if (name === undefined) return prettyOutput(command, { messengers: MESSENGERS })
    if (!MESSENGERS.includes(name))
      return failed(ERRNO.ENOENT, `there is no messenger '${name}': use ${MESSENGERS.join(' or ')}`)
    return {
      after: { command, name, contents: dumpcontents.length === 0 ? ['all'] : dumpcontents, withTcpInfo },
    }
  },
})

/** The states of the connection, and of its protocol in both versions. */
const STATES = {
  accepting: { state: 'STATE_ACCEPTING', v1: 'ACCEPTING', v2: 'START_ACCEPT' },
  connecting: { state: 'STATE_CONNECTING', v1: 'START_CONNECT', v2: 'START_CONNECT' },
  ready: { state: 'STATE_CONNECTION_ESTABLISHED', v1: 'OPENED', v2: 'READY' },
  standby: { state: 'STATE_NONE', v1: 'STANDBY', v2: 'STANDBY' },
}

const protocolJson = (phase: ConnectionReport['phase'], socket: SocketReport | undefined): JsonRecord => {
  const { v1, v2 } = STATES[phase]
  if (socket?.mode === 'legacy') return { v1: { state: v1, con_mode: 'unknown' } }
  const cipher = socket?.mode === 'secure' ? 'AES-128-GCM' : 'PLAIN'
  return {
    v2: {
      state: v2,
      con_mode: phase === 'ready' && socket !== undefined ? socket.mode : 'unknown',
      rev1: socket?.revision === 1,
      crypto: { rx: cipher, tx: cipher },
      compression: { rx: 'UNCOMPRESSED', tx: 'UNCOMPRESSED' },
    },
  }
}

const peerJson = ({ sessions }: MonitorState, { id, peerType, peerAddrs }: ConnectionReport): JsonRecord => {
  const session = sessions.get(id)
  const name = session?.identity.entityName ?? { type: peerType, id: '' }
  return {
    entity_name: { type: name.type, type_str: entityTypeName(name.type), id: name.id },
    type: entityTypeName(peerType),
    id: session === undefined ? -1 : claimToShow(session.claimed).num,
    global_id: session?.identity.globalId ?? 0,
    addr: addrvecJson(peerAddrs),
  }
}

const connectionJson = (state: MonitorState, connection: ConnectionReport): JsonRecord => {
  const { id, phase, socket } = connection
  return {
    state: STATES[phase].state,
    messenger_nonce: 0,
    status: { connected: phase === 'ready', loopback: false },
    socket_fd: socket?.fd ?? NULL,
    tcp_info: socket?.tcpInfo ?? NULL,
    conn_id: id,
    peer: peerJson(state, connection),
    last_active_ago: socket === undefined ? NULL : printTimespan(socket.idleMs),
    target_addr: socket === undefined ? NULL : addrJson(socket.peerAddr),
    protocol: protocolJson(phase, socket),
    worker_id: 0,
  }
}

export function* messengerJson(
  state: MonitorState,
  { name, contents }: MessengerQuery,
  report: MessengerReport,
): Work<Json> {
  const isMgrClient = name === MGR_CLIENT
  const own = report.connections.filter(
    ({ id }) => (id === state.mgrClient.session?.connection) === isMgrClient,
  )
  const open = own.filter(({ phase }) => phase !== 'accepting')
  function* list<T>(key: string, items: readonly T[], toJson: (item: T) => Json): Work<JsonRecord> {
    return contents.includes('all') || contents.includes(key) ? { [key]: yield* mapItems(items, toJson) } : {}
  }
  const toJson = (one: ConnectionReport): JsonRecord => connectionJson(state, one)
  return {
    name,
    messenger: {
      nonce: 0,
      my_name: { type: 'mon', num: state.rank },
      my_addrs: addrvecJson(report.addrs),
      ...(yield* list('listen_sockets', isMgrClient ? [] : report.listeningFds, (fd) => ({
        socket_fd: fd ?? NULL,
        worker_id: 0,
      }))),
      connections_count: open.length,
      ...(yield* list('connections', open, (one) => ({
        ...addrvecJson(one.peerAddrs),
        async_connection: toJson(one),
      }))),
      ...(yield* list('anon_conns', [], toJson)),
      ...(yield* list(
        'accepting_conns',
        own.filter(({ phase }) => phase === 'accepting'),
        toJson,
      )),
      ...(yield* list('deleted_conns', [], toJson)),
    },
  }
}
