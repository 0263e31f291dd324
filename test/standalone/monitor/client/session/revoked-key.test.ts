/**
 * What an open session can learn after its key was replaced or removed. It sends each kind of request for tickets, each subscription, each
 * command that needs no write permission or reads keys, and each message of the recorded streams.
 */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { buildAuthorizer } from '#ceph/auth/cephx/authorizer.ts'
import {
  CEPHX_GET_AUTH_SESSION_KEY,
  CEPHX_GET_PRINCIPAL_SESSION_KEY,
  CEPHX_GET_ROTATING_KEY,
  decodeResponseHeader,
  encodeAuthenticate,
  encodeServiceTicketRequest,
} from '#ceph/auth/cephx/protocol.ts'
import { readTicketReply } from '#ceph/auth/cephx/service-ticket.ts'
import { calcClientServerChallenge, readSealedBlob, USAGE } from '#ceph/auth/crypto.ts'
import { entryOf } from '#ceph/auth/entity-auth.ts'
import { decodeRotatingSecrets } from '#ceph/auth/rotating-secrets.ts'
import { Reader } from '#ceph/codec/reader.ts'
import { ENTITY_TYPE, parseEntityName } from '#ceph/codec/type/entity-name.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { decodeMessage, encodeMessage, type Message } from '#ceph/message/message.ts'
import { ALL_COMMANDS } from '#monitor/client/command/registry.ts'
import { authServerOf } from '#monitor/client/session/handshake.ts'
import { SUBSCRIPTION_RULES } from '#monitor/client/session/subscribers.ts'
import { prefixOf } from '#service/command/command-signature.ts'
import { authenticate, credentialsOf } from '#test/standalone/ceph/auth/cluster.ts'
import { doneReply } from '#test/standalone/ceph/auth/handshake.ts'
import { fixtures } from '#test/standalone/ceph/message/fixture.ts'
import { LoneMonitor, type Sent } from '#test/standalone/fuzz/lone-monitor.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { addrOf, bootOf } from '#tools/harness/service/osds.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'

type Command = Readonly<Record<string, unknown>>

const NEW_KEY = 'AQAAAAAAAAAAABAAAQEBAQEBAQEBAQEBAQEBAQ=='
const NEW_SECRET = 'a secret of the config-key store'
const OLD_CAPS = ['mon', 'allow *', 'osd', 'allow r']
const SERVICES = ENTITY_TYPE.mds | ENTITY_TYPE.osd | ENTITY_TYPE.mgr

/** The entity keeps its name, and gets more rights. */
const importNewKey = (entity: string): Command => ({
  prefix: 'auth import',
  input: `[${entity}]\nkey = ${NEW_KEY}\n${['mon', 'osd', 'mds', 'mgr'].map((one) => `caps ${one} = "allow *"\n`).join('')}`,
})

const WAYS: readonly (readonly [string, 'replaced' | 'removed', (entity: string) => readonly Command[]])[] = [
  ['`auth rotate`', 'replaced', () => [{ prefix: 'auth rotate' }]],
  ['`auth import`', 'replaced', (entity) => [importNewKey(entity)]],
  [
    '`auth commit-pending`',
    'replaced',
    () => [{ prefix: 'auth get-or-create-pending' }, { prefix: 'auth commit-pending' }],
  ],
  ['`auth rm`', 'removed', () => [{ prefix: 'auth rm' }]],
  ['`auth rm` and a new key', 'removed', (entity) => [{ prefix: 'auth rm' }, importNewKey(entity)]],
]

const SUBSCRIBE_TO_ALL: Message = {
  _tag: 'MMonSubscribe',
  hostname: 'h',
  what: new Map(
    SUBSCRIPTION_RULES.map(({ name }) => [name.replace(/\.$/, '.1'), { start: 0n, onetime: false }]),
  ),
}

const READS = ALL_COMMANDS.filter(
  ({ perms, signature }) => !perms.includes('w') || /^auth get-or-create/.test(signature),
).map(({ signature }) => prefixOf(signature))

const RECORDED = fixtures().flatMap(({ raw }): Message[] => {
  const decoded = decodeMessage(raw)
  if (E.isLeft(decoded) || ['MAuth', 'MMonCommand'].includes(decoded.right._tag)) return []
  return ['fsid' in decoded.right ? { ...decoded.right, fsid: FSID } : decoded.right]
})

/** A monitor, an administrator, and a session of `entity` that has logged in with its key. */
const scene = (monitor: LoneMonitor, entity: string) => {
  let tid = 0n
  const send = (connection: number, message: Message): void =>
    void monitor.receive(connection, encodeMessage(message, { tid: ++tid }))
  const commandOf = ({ input = '', ...fields }: Command): Message => {
    const cmd = [JSON.stringify({ entity, ...fields })]
    return { _tag: 'MMonCommand', version: 0n, fsid: FSID, cmd, data: Buffer.from(String(input)) }
  }
  const admin = monitor.connect(adminPeer(1))
  const run = (command: Command): string => {
    send(admin, commandOf(command))
    const reply = monitor.sent.findLast(({ connection }) => connection === admin)?.message
    assert.ok(reply?._tag === 'MMonCommandAck' && reply.result === 0, JSON.stringify(command))
    return reply.data.toString()
  }
  run({ prefix: 'osd create' })
  run({ prefix: 'auth add', caps: OLD_CAPS })
  const name = expectDefined(parseEntityName(entity), entity)
  const auth = expectDefined(entryOf(monitor.state.services.auth.keys.secrets, name), entity)
  const { secrets, step } = authenticate(
    authServerOf(monitor.state),
    credentialsOf({ name, auth }),
    undefined,
    monitor.now,
  )
  const { identity } = doneReply(step.reply)
  const session = monitor.connect({
    ...adminPeer(2),
    type: name.type,
    num: 0n,
    addrs: [addrOf(0, 0)],
    identity,
  })
  const ticket = expectDefined(secrets.tickets.get(ENTITY_TYPE.auth), 'an auth ticket')

  /** What is sent to the session while `act` runs. */
  const received = (act: () => void): readonly Sent[] => {
    monitor.forgetSent()
    act()
    assert.deepEqual(monitor.errors, [])
    return monitor.sent.filter(({ connection }) => connection === session)
  }
  const askAuth = (payload: Buffer): Reader | undefined => {
    const [reply] = received(() =>
      send(session, { _tag: 'MAuth', version: 0n, protocol: 2, payload, monmapEpoch: 0 }),
    )
    assert.ok(reply?.message._tag === 'MAuthReply')
    const r = new Reader(reply.message.payload)
    decodeResponseHeader(r)
    return reply.message.result === 0 ? r : undefined
  }
  return {
    run,
    received,
    send: (message: Message) => send(session, message),
    command: (command: Command) => send(session, commandOf(command)),
    opensRotatingKeys: (): boolean => {
      const r = askAuth(toBytes((w) => w.u16(CEPHX_GET_ROTATING_KEY)))
      return (
        r !== undefined &&
        E.isRight(readSealedBlob(r, auth.key, USAGE.rotatingSecrets, decodeRotatingSecrets))
      )
    },
    renewsAuthTicket: (): boolean => {
      const key = calcClientServerChallenge(
        auth.key,
        expectDefined(identity.serverChallenge, 'a challenge'),
        6n,
      )
      const request = toBytes((w) => {
        w.u16(CEPHX_GET_AUTH_SESSION_KEY)
        encodeAuthenticate(w, {
          structV: 3,
          clientChallenge: 6n,
          key,
          oldTicket: ticket.ticket,
          otherKeys: SERVICES,
        })
      })
      return askAuth(request) !== undefined
    },
    ticketServices: (): number => {
      const r = askAuth(
        toBytes((w) => {
          w.u16(CEPHX_GET_PRINCIPAL_SESSION_KEY)
          w.raw(buildAuthorizer(ticket, secrets.globalId, 99n, undefined))
          encodeServiceTicketRequest(w, SERVICES)
        }),
      )
      const tickets = r === undefined ? E.right([]) : readTicketReply(r, ticket.sessionKey, new Map())
      assert.ok(E.isRight(tickets))
      return tickets.right.reduce((mask: number, { serviceId }) => mask | serviceId, 0)
    },
  }
}

/** Whether a message tells more than that the request was refused, or than anyone learns without a key. */
const tellsSomething = ({ message }: Sent): boolean =>
  !['MMonMap', 'MPing'].includes(message._tag) &&
  !('result' in message && typeof message.result === 'number' && message.result < 0) &&
  !(message._tag === 'MPoolOpReply' && message.code !== 0)

describe('an open session', () => {
  let monitor: LoneMonitor
  let fresh: LoneMonitor['state']

  before(() => {
    monitor = new LoneMonitor({ monclave_release: 'tentacle' })
    fresh = monitor.state
  })

  for (const entity of ['osd.0', 'mgr.x', 'client.app'])
    for (const [way, status, commandsOf] of WAYS)
      it(`of ${entity} learns no secret after ${way}${status === 'removed' ? ', and nothing else' : ''}`, () => {
        monitor.state = fresh
        const old = scene(monitor, entity)
        if (entity === 'osd.0') old.send(bootOf(0))
        old.send(SUBSCRIBE_TO_ALL)
        const abilities = () => [old.opensRotatingKeys(), old.renewsAuthTicket(), old.ticketServices()]
        assert.deepEqual(abilities(), [entity !== 'client.app', true, SERVICES])

        for (const command of commandsOf(entity)) old.run(command)
        const keepsTickets = status === 'replaced' && way !== '`auth import`'
        assert.deepEqual(abilities(), [false, false, keepsTickets ? SERVICES : 0])

        const key = way === '`auth rm`' ? NEW_KEY : old.run({ prefix: 'auth get-key' })
        const received = old.received(() => {
          old.run({ prefix: 'config-key set', key: 'new', val: NEW_SECRET })
          old.run({ prefix: 'config set', who: 'global', name: 'debug_ms', value: '2' })
          old.run({ prefix: 'osd set', key: 'noout' })
          old.send(SUBSCRIBE_TO_ALL)
          old.send({
            _tag: 'MGetConfig',
            name: expectDefined(parseEntityName(entity), entity),
            host: '',
            deviceClass: '',
          })
          for (const prefix of READS)
            old.command({ prefix, ...(prefix.startsWith('config-key') && { key: 'new' }) })
          for (const message of RECORDED) old.send(message)
        })
        const leaks = received.filter(({ raw }) =>
          [key, NEW_SECRET].some((secret) => Buffer.concat([raw.front, raw.data]).includes(secret)),
        )
        assert.deepEqual(
          leaks.map(({ message }) => message),
          [],
        )
        const told = new Set(received.filter(tellsSomething).map(({ message }) => message._tag))
        if (status === 'removed') assert.deepEqual([...told], [])
        else assert.ok(told.has('MOSDMap') && told.has('MMonCommandAck'))
      })
})
