/** No log contains a secret from the text, the input or the reply of a command, whatever the command's name. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { parseMonCap } from '#ceph/auth/cap/mon-cap-grammar.ts'
import { encodeMessage } from '#ceph/message/message.ts'
import { LoneMonitor } from '#test/standalone/fuzz/lone-monitor.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'

const SECRET = 'AQBNkgNr1NgxNBAA8utvm3oz719xHkFgaDzKuw=='
const KEYRING = `[client.one]\n\tkey = ${SECRET}\n\tcaps mon = "allow r"\n`
const UUID = '00000000-0000-0000-0000-0000000000aa'

type Fields = Readonly<Record<string, unknown>>

/** Commands of manager modules, as an active manager would report them. */
const MODULE_COMMANDS = [
  'influx config-set name=key,type=CephString name=value,type=CephString',
  'cephadm registry-login name=url,type=CephString name=username,type=CephString name=password,type=CephString',
  'fs snapshot mirror peer_bootstrap import name=fs_name,type=CephString name=token,type=CephString',
  'balancer mode name=mode,type=CephString',
]

const COMMANDS: readonly (readonly [command: Fields | string, input?: string])[] = [
  [{ prefix: 'config set', who: 'mgr', name: 'mgr/influx/password', value: SECRET, force: true }],
  [{ prefix: 'config set', who: 'mon', name: 'mon_lease', value: SECRET }],
  [{ prefix: 'config set', who: 'mon.a', name: 'mon_lease', value: SECRET, force: true }],
  [{ prefix: 'config-key set', key: 'a', val: SECRET }],
  [{ prefix: 'config-key set', key: 'a' }, SECRET],
  [{ prefix: 'config-key put', key: 'a', val: SECRET }],
  [{ prefix: 'config-key put', key: 'a' }, SECRET],
  [{ prefix: 'config-key sett', key: 'a', val: SECRET }],
  [{ prefix: 'config-keyset', key: 'a', val: SECRET }],
  [{ prefix: `config-key set a ${SECRET}` }],
  [`config-key set a ${SECRET}`],
  [`["config-key set", "a", "${SECRET}"]`],
  [{ key: 'a', val: SECRET }],
  [{ prefix: 'injectargs', injected_args: [`--key=${SECRET}`] }],
  [{ prefix: 'tell', target: 'mon.a', args: ['injectargs', `--key=${SECRET}`] }],
  [{ prefix: 'config assimilate-conf' }, `[global]\nkey = ${SECRET}\n`],
  [{ prefix: 'config assimilate-conf' }, `[global]\n${SECRET}\n`],
  [{ prefix: 'auth add', entity: 'client.two', key: SECRET }],
  [{ prefix: 'auth add', entity: 'client.one' }, KEYRING],
  [{ prefix: 'auth import' }, KEYRING],
  [{ prefix: 'auth import' }, `[client.one]\nkey = x${SECRET}\n`],
  [{ prefix: 'auth import' }, `[${SECRET}]\n`],
  [{ prefix: 'auth export', entity: 'client.one' }],
  [{ prefix: 'auth get', entity: 'client.one' }],
  [{ prefix: 'auth get-key', entity: 'client.one' }],
  [{ prefix: 'auth get-or-create', entity: 'client.one', caps: ['mon', 'allow r'] }],
  [{ prefix: 'auth ls' }],
  [{ prefix: 'osd new', uuid: UUID }, `{"cephx_secret": "${SECRET}", "dmcrypt_key": "${SECRET}"}`],
  [{ prefix: 'osd new', uuid: UUID }, `{"cephx_secret": "x${SECRET}"}`],
  [{ prefix: 'osd new', uuid: UUID }, `{"cephx_secret": ${SECRET}}`],
  [{ prefix: 'osd new', uuid: UUID }, `{"cephx_secret": "${SECRET}"}`],
  [{ prefix: 'osd new', uuid: UUID, cephx_secret: SECRET }],
  [{ prefix: 'config-key get', key: 'a' }],
  [{ prefix: 'config-key dump' }],
  [{ prefix: 'influx config-set', key: 'password', value: SECRET }],
  [{ prefix: 'cephadm registry-login', url: 'u', username: 'n', password: SECRET }],
  [{ prefix: 'fs snapshot mirror peer_bootstrap import', fs_name: 'a', token: SECRET }],
]

describe('the logs of a monitor', () => {
  let monitor: LoneMonitor
  let admin: number
  let reader: number

  before(() => {
    monitor = new LoneMonitor()
    admin = monitor.connect(adminPeer(1))
    const peer = adminPeer(2)
    const caps = parseMonCap('allow r')
    assert.ok(E.isRight(caps) && peer.identity !== undefined)
    reader = monitor.connect({ ...peer, identity: { ...peer.identity, caps: caps.right } })
    const { mgr } = monitor.state.services
    const told = MODULE_COMMANDS.map((signature) => ({
      signature,
      help: '',
      module: 'mgr',
      perms: 'rw',
      flags: 8n,
    }))
    const services = {
      ...monitor.state.services,
      mgr: { ...mgr, commandDescs: [...mgr.commandDescs, ...told] },
    }
    monitor.state = { ...monitor.state, services }
  })

  /** Every line that a command causes, at any level. */
  const logged = (connection: number, kind: 'MMonCommand' | 'MCommand', text: string, input = ''): string => {
    monitor.forgetSent()
    const body = { fsid: FSID, cmd: [text], data: Buffer.from(input) }
    const message = kind === 'MCommand' ? { _tag: kind, ...body } : { _tag: kind, version: 0n, ...body }
    const waiting = monitor.state.mgrClient.commands.size
    monitor.receive(connection, encodeMessage(message, { tid: 1n }))
    assert.ok(
      monitor.sent.some((sent) => sent.connection === connection) ||
        monitor.state.mgrClient.commands.size > waiting,
      'a reply, or the command waits for a manager',
    )
    return monitor.log.join('\n')
  }

  for (const [command, input] of COMMANDS) {
    const text = typeof command === 'string' ? command : JSON.stringify(command)
    it(`contain no secret from ${text.replaceAll(SECRET, 'SECRET')}${input === undefined ? '' : ' -i FILE'}`, () => {
      for (const connection of [admin, reader])
        for (const kind of ['MMonCommand', 'MCommand'] as const) {
          const log = logged(connection, kind, text, input)
          assert.ok(!log.includes(SECRET), log)
        }
    })
  }

  it('contain the client and the name of a command even when its arguments are left out', () => {
    const command = { prefix: 'influx config-set', key: 'password', value: SECRET }
    assert.match(
      logged(admin, 'MMonCommand', JSON.stringify(command)),
      /entity='client\.admin' cmd=\[\{"prefix": "influx config-set", …\}\]: dispatch/,
    )
  })

  it("contain the audit line at once in the monitor's own log, in Ceph's words", () => {
    assert.match(
      logged(admin, 'MMonCommand', '{"prefix": "osd set", "key": "noout"}'),
      /^log_channel\(audit\) log \[INF\] : from=.* entity='client\.admin' cmd=.*noout.*: dispatch$/m,
    )
  })

  it('contain the whole text of a command whose arguments are not secret', () => {
    for (const command of [
      { prefix: 'osd pool application get', pool: 'a', app: 'b', key: 'c' },
      { prefix: 'config get', who: 'mon', key: 'mon_lease' },
      { prefix: 'config-key rm', key: 'a' },
      { prefix: 'config show', who: 'mon.a', key: 'mon_lease' },
      { prefix: 'balancer mode', mode: 'upmap' },
    ]) {
      const text = JSON.stringify(command)
      assert.ok(logged(admin, 'MMonCommand', text).includes(`cmd=[${text}]: dispatch`), text)
    }
  })
})
