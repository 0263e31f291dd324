/** What the auth service replies and writes in a cluster of release 20; texts and numbers are those of 20.2.4. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { finishWork } from '#base/work.ts'
import { pendingKeyOf } from '#ceph/auth/entity-auth.ts'
import { indexUsedKeys } from '#ceph/auth/used-key.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { ENTITY_TYPE, entityNameKey, parseEntityName } from '#ceph/codec/type/entity-name.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { type CipherPolicy, NEW_CIPHERS, UPGRADED_CIPHERS } from '#ceph/map/mon-map/cipher-policy.ts'
import { EMPTY_MON_MAP, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { authOptions } from '#service/auth/auth-options.ts'
import { authHealth } from '#service/auth/health.ts'
import { authService } from '#service/auth/service.ts'
import { monmapService } from '#service/monmap/service.ts'
import { INITIAL_MONMAP_STATE } from '#service/monmap/state.ts'
import { Harness, testOptions, testSession, loggedIn } from '#tools/harness/service/context.ts'

const { aes, aes256k } = CRYPTO_TYPE

const mapWith = (ciphers: CipherPolicy): MonMap => ({
  ...EMPTY_MON_MAP,
  epoch: 1,
  minMonRelease: RELEASE.tentacle,
  ciphers,
})

const clusterWith = (
  ciphers: CipherPolicy,
  options: Readonly<Record<string, string>> = {},
): Harness<'auth'> =>
  Harness.created(authService, {
    release: RELEASE.tentacle,
    monmap: mapWith(ciphers),
    options: testOptions(options),
  })

const ENTITY = { prefix: 'auth get-or-create', entity: 'client.q1', caps: ['mon', 'allow r'] }
const Q1 = expectDefined(parseEntityName('client.q1'), 'a name')

const said = (harness: Harness<'auth'>, command: Readonly<Record<string, unknown>>): readonly unknown[] => {
  const { code, text } = harness.command(command)
  return [code, text]
}

describe('keys of a cluster of release 20', () => {
  it('have the type that the monmap prefers, or the type that the command names', () => {
    const harness = clusterWith(NEW_CIPHERS)
    assert.match(harness.command(ENTITY).data.toString(), /^\[client\.q1\]\n\tkey = Ag[AB]\S{57}\n$/)
    const upgraded = clusterWith(UPGRADED_CIPHERS, { mon_auth_allow_insecure_key: 'true' })
    assert.match(upgraded.command(ENTITY).data.toString(), /key = AQ\S{38}\n$/)
    const strong = { ...ENTITY, entity: 'client.q2', key_type: 'aes256k' }
    assert.match(upgraded.command(strong).data.toString(), /key = Ag\S{58}\n$/)
  })

  it('are refused when their type is insecure, unknown, or not allowed for login', () => {
    const harness = clusterWith(NEW_CIPHERS)
    const create = (type: string): readonly unknown[] => said(harness, { ...ENTITY, key_type: type })
    assert.deepEqual(create('aes'), [-22, 'creating key with insecure key type ("aes") not allowed'])
    assert.deepEqual(create('des'), [-22, 'invalid key type: des'])
    const weak = clusterWith({ ...UPGRADED_CIPHERS, allowed: new Set([aes]) })
    assert.deepEqual(said(weak, { ...ENTITY, key_type: 'aes256k' }), [
      -22,
      'refusing to create key with type (aes256k) that cannot be used for auth (auth_allowed_ciphers)',
    ])
    assert.deepEqual(said(weak, { ...ENTITY, prefix: 'auth add' }), [
      -22,
      'creating key with insecure key type ("`preferred\' AKA aes") not allowed',
    ])
  })

  it('are replaced immediately by `auth rotate`', () => {
    const harness = clusterWith(NEW_CIPHERS)
    const before = harness.command(ENTITY).data.toString()
    harness.context = { ...harness.context, entropy: Buffer.alloc(32, 8) }
    const rotated = harness.command({ prefix: 'auth rotate', entity: 'client.q1' })
    assert.match(rotated.data.toString(), /^\[client\.q1\]\n\tkey = Ag\S{58}\n\tcaps mon = "allow r"\n$/)
    assert.ok(!rotated.data.toString().startsWith(before))
    const nobody = { prefix: 'auth rotate', entity: 'client.nobody' }
    assert.deepEqual(said(harness, nobody), [-2, 'entity does not exist'])
  })

  it('can be pending beside the current key until they are committed, used or cleared', () => {
    const harness = clusterWith(NEW_CIPHERS)
    const run = (verb: string): readonly unknown[] =>
      said(harness, { prefix: `auth ${verb}`, entity: 'client.q1' })
    for (const verb of ['get-or-create-pending', 'commit-pending', 'clear-pending'])
      assert.deepEqual(run(verb), [-2, 'entity client.q1 does not exist'])
    harness.command(ENTITY)
    assert.deepEqual(run('commit-pending'), [0, 'no pending key'])
    assert.deepEqual(run('clear-pending'), [0, ''])
    const auth = (): NonNullable<ReturnType<typeof harness.state.keys.secrets.get>>['auth'] =>
      expectDefined(harness.state.keys.secrets.get(entityNameKey(Q1)), 'the entity').auth
    const create = (entropy: number): string => {
      harness.context = { ...harness.context, entropy: Buffer.alloc(32, entropy) }
      return harness.command({ prefix: 'auth get-or-create-pending', entity: 'client.q1' }).data.toString()
    }
    const shown = create(9)
    assert.match(shown, /^\[client\.q1\]\n\tkey = \S{60}\n\tpending key = \S{60}\n$/)
    assert.equal(create(10), shown)
    const json = harness.command({ prefix: 'auth get', entity: 'client.q1', format: 'json' }).data.toString()
    assert.match(
      json,
      /^\[\{"entity":"client.q1","key":"\S+","pending_key":"\S+","caps":\{"mon":"allow r"\}\}\]$/,
    )
    const first = expectDefined(pendingKeyOf(auth()), 'a pending key')
    assert.deepEqual(run('commit-pending'), [0, ''])
    assert.deepEqual([auth().key, pendingKeyOf(auth())], [first, undefined])
    create(11)
    const second = expectDefined(pendingKeyOf(auth()), 'a pending key')
    const used = indexUsedKeys([{ name: Q1, key: second }])
    harness.message({ _tag: 'MMonUsedPendingKeys', version: 0n, used }, testSession(loggedIn('mon', '')))
    assert.deepEqual([auth().key, pendingKeyOf(auth())], [second, undefined])
    create(12)
    const third = expectDefined(pendingKeyOf(auth()), 'a pending key')
    harness.context = { ...harness.context, usedPendingKeys: indexUsedKeys([{ name: Q1, key: third }]) }
    harness.tick()
    assert.deepEqual(auth().key, third)
    create(13)
    assert.ok(pendingKeyOf(auth()) !== undefined)
    assert.deepEqual(run('clear-pending'), [0, ''])
    assert.deepEqual([auth().key, pendingKeyOf(auth())], [third, undefined])
  })

  it('are listed with their types but without the secrets', () => {
    const harness = clusterWith(NEW_CIPHERS)
    harness.command(ENTITY)
    const dump = { prefix: 'auth dump-keys' }
    assert.deepEqual(said(harness, dump), [
      -22,
      'format type "plain" not supported by this command; try json',
    ])
    const text = harness.command({ ...dump, format: 'json' }).data.toString()
    assert.match(text, /\}\n$/)
    const { data } = JSON.parse(text) as { data: { secrets: readonly unknown[] } }
    const created = '2026-11-23T00:00:00.000000+0000'
    assert.deepEqual(data.secrets.at(-1), {
      entity: { type: 8, type_str: 'client', id: 'q1' },
      auth: {
        key: { type: 2, type_str: 'aes256k', created },
        pending_key: { type: 0, type_str: 'none', created: '0.000000' },
        caps: [{ service_name: 'mon', access_spec: '\u0007\0\0\0allow r' }],
      },
    })
  })

  it('of services are regenerated, except those of the auth service, and the monmap’s auth epoch rises', () => {
    const harness = clusterWith(NEW_CIPHERS)
    const before = harness.state.keys.rotating
    harness.context = { ...harness.context, entropy: Buffer.alloc(32, 8) }
    harness.otherPendings = { monmap: { map: mapWith(NEW_CIPHERS), isChanged: false } }
    const { text } = harness.command({ prefix: 'auth wipe-rotating-service-keys' })
    assert.equal(text, 'wiped rotating service keys!')
    assert.equal(harness.changed.monmap?.map.ciphers?.authEpoch, 2)
    const after = harness.state.keys.rotating
    assert.deepEqual(after.get(ENTITY_TYPE.auth), before.get(ENTITY_TYPE.auth))
    assert.deepEqual([...(after.get(ENTITY_TYPE.osd)?.secrets.keys() ?? [])], [1n, 2n, 3n])
    assert.notDeepEqual(after.get(ENTITY_TYPE.osd), before.get(ENTITY_TYPE.osd))
  })
})

describe('key types that are allowed for login', () => {
  const allowed = (options: Readonly<Record<string, string>>, ciphers?: CipherPolicy): readonly number[] => [
    ...authOptions(testOptions(options), ciphers).loginCiphers,
  ]

  it('come from the monmap, or from the emergency option; without a policy, only aes is allowed', () => {
    assert.deepEqual(allowed({}, NEW_CIPHERS), [aes256k])
    const emergency = { mon_auth_emergency_allowed_ciphers: 'aes, aes256k' }
    assert.deepEqual(allowed(emergency, NEW_CIPHERS), [aes, aes256k])
    assert.deepEqual(allowed({}), [aes])
  })
})

describe('health of keys in release 20', () => {
  const NOTHING = { changes: [] }
  const BOOTSTRAP = ['mds', 'mgr', 'osd', 'rbd', 'rbd-mirror', 'rgw'].map((what) => `bootstrap-${what}`)

  it('has no checks when all key types are secure', () => {
    assert.equal(finishWork(authHealth(clusterWith(NEW_CIPHERS).context, NOTHING)).size, 0)
  })

  it('reports insecure key types that are allowed or in use', () => {
    const harness = clusterWith(UPGRADED_CIPHERS, { mon_auth_allow_insecure_key: 'true' })
    harness.command(ENTITY)
    harness.command({ ...ENTITY, entity: 'osd.0' })
    const checks = finishWork(authHealth(harness.context, NOTHING))
    const shown = Object.fromEntries(
      [...checks].map(([code, { severity, summary, detail }]) => [code, [severity, summary, ...detail]]),
    )
    assert.deepEqual(shown, {
      AUTH_INSECURE_KEYS_ALLOWED: [
        1,
        'Monitors are configured to allow auth using insecure key types',
        'insecure cipher aes allowed for auth',
      ],
      AUTH_INSECURE_KEYS_CREATABLE: [1, 'Monitors are configured to allow creation of insecure key types'],
      AUTH_INSECURE_SERVICE_TICKETS: [0, 'Monitors are configured to issue insecure service tickets'],
      AUTH_INSECURE_CLIENT_KEY_TYPE: [
        1,
        '8 auth client entities with insecure key types',
        ...['admin', ...BOOTSTRAP, 'q1'].map((id) => `entity client.${id} using insecure key type: aes`),
      ],
      AUTH_INSECURE_SERVICE_KEY_TYPE: [
        0,
        '1 auth service entities with insecure key types',
        'entity osd.0 using insecure key type: aes',
      ],
      AUTH_INSECURE_ROTATING_SERVICE_KEY_TYPE: [
        1,
        '4 rotating auth service keys using insecure key types',
        ...['mon', 'mds', 'osd', 'mgr'].map(
          (service) => `rotating service keys for ${service} using insecure key type: aes`,
        ),
      ],
    })
  })

  it('is committed again when the monmap changes', () => {
    const harness = clusterWith(NEW_CIPHERS)
    const { lastCommitted } = harness.state
    harness.context = {
      ...harness.context,
      monmap: mapWith({ ...NEW_CIPHERS, allowed: new Set([aes, aes256k]) }),
    }
    harness.tick()
    assert.equal(harness.state.lastCommitted, lastCommitted + 1n)
  })
})

describe('mon set of a cipher', () => {
  const set = (name: string, value: string): readonly [number, string, CipherPolicy | undefined] => {
    const map = mapWith(NEW_CIPHERS)
    const harness = Harness.created(
      monmapService,
      { release: RELEASE.tentacle, monmap: map },
      { monmap: { ...INITIAL_MONMAP_STATE, map }, auth: authService.initial },
    )
    const { code, text } = harness.command({ prefix: 'mon set', name, value })
    return [code, text, harness.state.map.ciphers]
  }

  it('changes the cipher policy', () => {
    assert.deepEqual(set('auth_service_cipher', 'aes'), [0, '', { ...NEW_CIPHERS, service: aes }])
    assert.deepEqual(set('auth_preferred_cipher', 'aes'), [0, '', { ...NEW_CIPHERS, preferred: aes }])
    const both = { ...NEW_CIPHERS, allowed: new Set([aes, aes256k]) }
    assert.deepEqual(set('auth_allowed_ciphers', 'aes,aes256k'), [0, '', both])
    const none = { ...NEW_CIPHERS, allowed: new Set([CRYPTO_TYPE.none]) }
    assert.deepEqual(set('auth_allowed_ciphers', 'none'), [0, '', none])
  })

  it('refuses an unknown cipher', () => {
    assert.deepEqual(set('auth_service_cipher', 'bogus'), [-22, '(22) Invalid argument', NEW_CIPHERS])
  })

  it('reports a value that is already set', () => {
    for (const name of ['auth_service_cipher', 'auth_preferred_cipher', 'auth_allowed_ciphers'])
      assert.deepEqual(set(name, 'aes256k'), [0, 'already set', NEW_CIPHERS])
  })
})
