import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { parseMonCap } from '#ceph/auth/cap/mon-cap-grammar.ts'
import type { Session } from '#service/contract.ts'
import type { CommandJson } from '#tools/harness/service/command-of.ts'
import { SESSION, SmallMonitor } from '../small-monitor.ts'

const FSID = '01234567-89ab-cdef-0123-456789abcdef'
const EACCES = -13

const sessionWith = (caps: string): Session => {
  const cap = parseMonCap(caps)
  assert.ok(E.isRight(cap))
  return { ...SESSION, identity: { ...SESSION.identity, caps: cap.right } }
}

const set = (name: string, value: string): CommandJson => ({
  prefix: 'config set',
  who: 'global',
  name,
  value,
})

/** The refusal that a client with these capabilities gets; undefined when the command succeeds. */
const refusal = (
  monitor: SmallMonitor<'config'>,
  caps: string,
  json: CommandJson,
  input = '',
): string | undefined => {
  const before = monitor.context.store
  const { code, text } = monitor.command(json, Buffer.from(input), sessionWith(caps))
  if (code === 0) return undefined
  assert.equal(code, EACCES)
  assert.equal(monitor.context.store, before)
  return text
}

const WRITER = 'allow rw'
// May write the config-key store, but not the keys of entities.
const KEEPER = 'allow rw, allow service config-key rw'

describe('changing an option that decides who may log in', () => {
  it('needs permission to change keys in `config set`, `rm`, `reset` and `assimilate-conf`', () => {
    const monitor = new SmallMonitor('config', FSID)
    assert.equal(
      refusal(monitor, WRITER, set('auth_client_required', 'none')),
      "option 'auth_client_required' decides who may log in; changing it needs the capability " +
        "'allow service auth rwx', as changing keys does",
    )
    monitor.command(set('auth_client_required', 'cephx'))
    const changes: readonly (readonly [CommandJson, string?])[] = [
      [{ prefix: 'config rm', who: 'global', name: 'auth_client_required' }],
      [{ prefix: 'config reset', num: 1 }],
      [{ prefix: 'config assimilate-conf' }, '[osd]\nauth service required = none\n'],
    ]
    for (const [json, input] of changes)
      assert.match(refusal(monitor, WRITER, json, input) ?? '', /^option 'auth_/, JSON.stringify(json))
  })

  it('needs the same permission in `config-key` commands for keys under config/', () => {
    const monitor = new SmallMonitor('config', FSID)
    for (const who of ['', 'global/', 'osd/class:ssd/', 'client.x/'])
      for (const prefix of ['config-key set', 'config-key put', 'config-key rm', 'config-key del']) {
        const key = `config/${who}auth_client_required`
        assert.match(refusal(monitor, KEEPER, { prefix, key, val: 'none' }) ?? '', /^option 'auth_/, key)
      }
    assert.equal(
      refusal(monitor, KEEPER, { prefix: 'config-key set', key: 'auth_client_required' }),
      undefined,
    )
    assert.equal(
      refusal(monitor, KEEPER, { prefix: 'config-key set', key: 'config/osd/debug_ms' }),
      undefined,
    )
  })

  it('needs the same permission for options about encryption, signatures and global_id reclaim', () => {
    const monitor = new SmallMonitor('config', FSID)
    for (const [name, value] of [
      ['auth_allow_insecure_global_id_reclaim', 'true'],
      ['ms_client_mode', 'crc'],
      ['cephx_require_signatures', 'false'],
    ] as const)
      assert.match(refusal(monitor, WRITER, set(name, value)) ?? '', /decides who may log in/)
  })

  it('needs no extra permission when the value stays the same, nor does changing any other option', () => {
    const monitor = new SmallMonitor('config', FSID)
    monitor.command(set('auth_client_required', 'cephx'))
    assert.equal(refusal(monitor, WRITER, set('auth_client_required', 'cephx')), undefined)
    assert.equal(refusal(monitor, WRITER, set('mon_max_pg_per_osd', '300')), undefined)
    assert.equal(refusal(monitor, WRITER, { prefix: 'config reset', num: 2 }), undefined)
  })

  it('is allowed with `allow *`, `allow rwx`, `profile mgr` or `allow service auth rwx`', () => {
    for (const caps of ['allow *', 'allow rwx', 'profile mgr', 'allow rw, allow service auth rwx']) {
      const monitor = new SmallMonitor('config', FSID)
      assert.equal(refusal(monitor, caps, set('auth_client_required', 'none')), undefined, caps)
      const key = 'config/global/auth_service_required'
      assert.equal(refusal(monitor, caps, { prefix: 'config-key set', key, val: 'none' }), undefined, caps)
    }
  })
})
