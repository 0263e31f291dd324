import assert from 'node:assert/strict'
import { AUTH_METHOD, CON_MODE } from '#ceph/auth/contract.ts'
import {
  advertisedMethodsAndModes,
  type AuthOptions,
  DEFAULT_AUTH_OPTIONS,
  methodsForType,
  parseAuthMethods,
  parseConModes,
  pickConMode,
} from '#ceph/auth/options.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'

const { crc, secure } = CON_MODE
const OPTIONS: AuthOptions = {
  ...DEFAULT_AUTH_OPTIONS,
  clusterMethods: [AUTH_METHOD.cephx],
  serviceMethods: [AUTH_METHOD.none],
  monClusterModes: [secure, crc],
  monServiceModes: [crc],
}

describe('authentication options', () => {
  it('are lists with any of the separators that Ceph accepts', () => {
    assert.deepEqual(parseAuthMethods('cephx, none'), [2, 1])
    assert.deepEqual(parseAuthMethods('none;cephx'), [1, 2])
    assert.deepEqual(parseConModes('secure crc'), [2, 1])
    assert.deepEqual(parseConModes('crc=secure'), [1, 2])
  })

  it('ignore unsupported methods', () => {
    assert.deepEqual(parseAuthMethods('gss, cephx, foo'), [2])
    assert.deepEqual(parseConModes(''), [])
  })

  it('give daemons the cluster methods, and clients the service methods', () => {
    for (const type of ['mon', 'osd', 'mds', 'mgr'] as const)
      assert.deepEqual(methodsForType(OPTIONS, ENTITY_TYPE[type]), [AUTH_METHOD.cephx])
    assert.deepEqual(methodsForType(OPTIONS, ENTITY_TYPE.client), [AUTH_METHOD.none])
  })

  it('advertise the cluster methods and modes only to monitors and managers', () => {
    assert.deepEqual(advertisedMethodsAndModes(OPTIONS, ENTITY_TYPE.mgr), {
      methods: [2],
      modes: [secure, crc],
    })
    assert.deepEqual(advertisedMethodsAndModes(OPTIONS, ENTITY_TYPE.osd), { methods: [1], modes: [crc] })
  })

  it("let the peer's preference decide among the modes that are allowed", () => {
    assert.equal(pickConMode(OPTIONS, ENTITY_TYPE.mon, AUTH_METHOD.cephx, [crc, secure]), crc)
    assert.equal(pickConMode(OPTIONS, ENTITY_TYPE.mon, AUTH_METHOD.cephx, [secure, crc]), secure)
    assert.equal(pickConMode(OPTIONS, ENTITY_TYPE.client, AUTH_METHOD.cephx, [secure, crc]), crc)
    assert.equal(pickConMode(OPTIONS, ENTITY_TYPE.client, AUTH_METHOD.cephx, [secure]), undefined)
  })

  it('never allow secure mode on a connection without a key', () => {
    assert.equal(pickConMode(OPTIONS, ENTITY_TYPE.mon, AUTH_METHOD.none, [secure, crc]), crc)
    assert.equal(pickConMode(OPTIONS, ENTITY_TYPE.mon, AUTH_METHOD.none, [secure]), undefined)
  })
})
