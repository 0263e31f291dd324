import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { parseMonCap } from '#ceph/auth/cap/mon-cap-grammar.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const OPTION = 'mon_cluster_log_file'

const alone = (): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0))
  quorum.wait(3000)
  return quorum
}

type Fields = Readonly<Record<string, unknown>>

/** Exit code and text of a command to the cluster, or with `MCommand` to the monitor itself. */
const ask = (
  quorum: SimulatedQuorum,
  fields: Fields,
  { kind = 'MMonCommand', caps = 'allow *' }: { kind?: 'MMonCommand' | 'MCommand'; caps?: string } = {},
): readonly [code: number, text: string] => {
  const cap = parseMonCap(caps)
  assert.ok(E.isRight(cap))
  const identity = { ...expectDefined(adminPeer(1).identity, 'an identity'), caps: cap.right }
  const client = quorum.client(0, { identity })
  const body = { fsid: FSID, cmd: [JSON.stringify(fields)], data: Buffer.alloc(0) }
  client.send(kind === 'MCommand' ? { _tag: kind, ...body } : { _tag: kind, version: 0n, ...body })
  quorum.until(() => client.received.length > 0)
  const reply = client.received[0]?.message
  assert.ok(reply?._tag === 'MMonCommandAck' || reply?._tag === 'MCommandReply')
  return [reply.result, reply.text]
}

const set = (who: string, name: string, value: string): Fields => ({ prefix: 'config set', who, name, value })

const valueOf = (quorum: SimulatedQuorum, name = OPTION): string =>
  quorum.mon(0).state.config.options.string(name)

const linesAbout = (quorum: SimulatedQuorum, name = OPTION): readonly string[] =>
  quorum.log.filter((line) => line.includes(name))

describe('a monitor’s options for file paths', () => {
  it('are not referred to ceph.conf if they are ignored there too', () => {
    const quorum = alone()
    const name = 'mon_rocksdb_options'
    assert.deepEqual(ask(quorum, set('mon', name, 'a=b')), [
      0,
      `${name} has no effect on Monclave's monitors`,
    ])
    assert.match(linesAbout(quorum, name).join(), /^[^,]* has no effect on Monclave's monitors$/)
  })

  it('ignore the configuration database, which still stores the values', () => {
    const quorum = alone()
    const before = valueOf(quorum)
    for (const who of ['global', 'mon', 'mon.a']) {
      const [code, text] = ask(quorum, set(who, OPTION, `/${who}/x.log`))
      assert.equal(code, 0)
      assert.match(text, /mon_cluster_log_file .*ceph\.conf or the command line/)
      assert.equal(valueOf(quorum), before)
    }
    const { data } = quorum.ask(0, { prefix: 'config get', who: 'mon.a', key: OPTION })
    assert.equal(data, '/mon.a/x.log\n')
  })

  it('cause one log line for each ignored change, not one for each commit', () => {
    const quorum = alone()
    ask(quorum, set('mon', OPTION, '/x.log'))
    assert.equal(linesAbout(quorum).length, 1)
    assert.match(expectDefined(linesAbout(quorum)[0], 'a line'), /ignored.*ceph\.conf or the command line/)
    ask(quorum, set('mon', 'mon_max_pg_per_osd', '300'))
    ask(quorum, set('osd', OPTION, '/y.log'))
    assert.equal(linesAbout(quorum).length, 1)
    ask(quorum, set('mon', OPTION, '/z.log'))
    assert.equal(linesAbout(quorum).length, 2)
  })

  it('are the only ones with a warning: other options and other daemons’ paths are set without one', () => {
    const quorum = alone()
    assert.deepEqual(ask(quorum, set('mon', 'mon_max_pg_per_osd', '300')), [0, ''])
    assert.equal(quorum.mon(0).state.config.options.int('mon_max_pg_per_osd'), 300)
    assert.deepEqual(ask(quorum, set('osd', 'log_file', '/osd.log')), [0, ''])
    assert.deepEqual(linesAbout(quorum, 'log_file'), [])
  })

  it('can be changed through the admin socket, but not by `ceph tell`', () => {
    const quorum = alone()
    const before = valueOf(quorum)
    const change = { prefix: 'config set', var: OPTION, val: ['/x.log'] }
    const injected = { prefix: 'injectargs', injected_args: ['--mon-cluster-log-file=/x.log'] }
    for (const fields of [change, injected]) {
      const [code, text] = ask(quorum, fields, { kind: 'MCommand' })
      assert.equal(code, -1)
      assert.match(text, /mon_cluster_log_file.*Operation not permitted.*ceph\.conf/)
      assert.equal(valueOf(quorum), before)
    }
    quorum.happen(quorum.mon(0), {
      _tag: 'AdminRequest',
      id: 1,
      command: {
        prefix: 'config set',
        fields: new Map<string, unknown>([
          ['var', OPTION],
          ['val', ['/x.log']],
        ]),
        format: 'plain',
        input: Buffer.alloc(0),
        text: '',
      },
    })
    assert.equal(valueOf(quorum), '/x.log')
  })
})

describe('options that decide who may log in', () => {
  it('can be set by `ceph tell` only with permission to change keys', () => {
    const quorum = alone()
    const name = 'auth_allow_insecure_global_id_reclaim'
    const change = { prefix: 'config set', var: name, val: ['true'] }
    const byMon = ask(quorum, change, { kind: 'MCommand', caps: 'allow service mon rwx' })
    assert.equal(byMon[0], -13)
    assert.match(byMon[1], /'auth_allow_insecure_global_id_reclaim' decides who may log in/)
    assert.equal(valueOf(quorum, name), 'false')
    const caps = 'allow service mon rwx, allow service auth rwx'
    assert.equal(ask(quorum, change, { kind: 'MCommand', caps })[0], 0)
    assert.equal(valueOf(quorum, name), 'true')
  })
})

describe('an option that monitors do not apply as it is written', () => {
  let quorum: SimulatedQuorum
  before(() => (quorum = alone()))
  const reply = (who: string, name: string, value: string): string =>
    ask(quorum, set(who, name, value)).join(' ')

  it('is named by `config set`, `tell config set` and `injectargs`, if it is meant for monitors', () => {
    const notice = "ms_tcp_rcvbuf has no effect on Monclave's monitors"
    assert.deepEqual(
      ['mon.a', 'global', 'osd'].map((who) => reply(who, 'ms_tcp_rcvbuf', '1M')),
      [`0 ${notice}`, `0 ${notice}`, '0 '],
    )
    for (const fields of [
      { prefix: 'config set', var: 'ms_tcp_rcvbuf', val: ['2M'] },
      { prefix: 'injectargs', injected_args: ['--ms_tcp_rcvbuf=3M'] },
    ])
      assert.ok(ask(quorum, fields, { kind: 'MCommand' })[1].endsWith(notice), fields.prefix)
  })

  it('is named with its value and the remedy, if the value is unusable', () => {
    for (const [name, value] of [
      ['ms_mon_cluster_mode', 'secure crx'],
      ['mon_cluster_log_file_level', 'default=info audit=quiet'],
      ['mon_cluster_log_to_syslog', 'yes'],
      ['ms_connection_idle_timeout', '0'],
      ['mon_osd_down_out_subtree_limit', 'shelf'],
    ] as const)
      assert.ok(reply('mon', name, value).startsWith(`0 ${name} is '${value}', `), name)
    assert.equal(reply('mon', 'mon_cluster_log_file_level', 'default=info audit=warn'), '0 ')
    assert.match(reply('mon', 'monclave_keepalive', '3'), /only from ceph\.conf/)
  })

  it('is refused, or ignored after --force, if it would lock everybody out', () => {
    assert.match(reply('mon', 'ms_mon_service_mode', 'secur'), /^-22 .*set it to secure, crc or both/)
    ask(quorum, { ...set('mon', 'ms_mon_service_mode', 'secur'), force: true })
    assert.equal(valueOf(quorum, 'ms_mon_service_mode'), 'secure crc')
  })
})

describe('the configuration database', () => {
  it('sets the authentication methods in release 20, and is said not to in release 16', () => {
    for (const [release, text, value] of [
      ['pacific', /only from ceph\.conf/, 'cephx'],
      ['tentacle', /^$/, 'cephx, none'],
    ] as const) {
      const quorum = new SimulatedQuorum({ size: 1, seed: 1, options: { monclave_release: release } })
      quorum.startAll()
      quorum.until(() => quorum.isQuorum(0))
      assert.match(ask(quorum, set('global', 'auth_service_required', 'cephx, none'))[1], text)
      assert.equal(valueOf(quorum, 'auth_service_required'), value)
    }
  })

  it('keeps a channel out of the cluster log with clog_to_monitors', () => {
    const quorum = alone()
    const isLogged = (key: string): boolean => {
      ask(quorum, { prefix: 'config-key rm', key })
      quorum.wait(3000)
      return quorum.ask(0, { prefix: 'log last', channel: 'audit' }).data.includes(key)
    }
    assert.ok(isLogged('before'))
    ask(quorum, set('mon', 'clog_to_monitors', 'default=true audit=false'))
    assert.ok(!isLogged('afterwards'))
  })
})
