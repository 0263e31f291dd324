import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { addrKey, addrOfKey, byAddrKey } from '#ceph/codec/type/addr-key.ts'
import {
  ADDR_TYPE,
  compareAddr,
  entityAddr,
  parseAddr,
  parseAddrvec,
  printAddr,
  printAddrvec,
} from '#ceph/codec/type/entity-addr.ts'
import { addrvecJson, legacyAddrText } from '#ceph/codec/type/entity-addr-json.ts'
import { byPgKey, parsePgKey, pgKey, pgOfKey, printPgKey } from '#ceph/codec/type/pg-key.ts'

const U32_MAX = 0xffffffff

const someAddr = fc
  .tuple(
    fc.constantFrom('legacy' as const, 'msgr2' as const, 'any' as const),
    fc.ipV4(),
    fc.nat(0xffff),
    fc.nat(U32_MAX),
  )
  .map(([type, ip, port, nonce]) => entityAddr(type, ip, port, nonce))

describe('keys of JavaScript maps', () => {
  it('for addresses preserve the address and its sort order', async () => {
    await fc.assert(
      fc.property(someAddr, someAddr, (a, b) => {
        assert.deepEqual(addrOfKey(addrKey(a)), a)
        assert.equal(Math.sign(byAddrKey(addrKey(a), addrKey(b))), Math.sign(compareAddr(a, b)))
      }),
    )
  })

  it('for PGs preserve the PG id, its sort order and its text', async () => {
    const somePg = fc
      .tuple(fc.bigInt(0n, (1n << 63n) - 1n), fc.nat(U32_MAX))
      .map(([pool, seed]) => ({ pool, seed }))
    await fc.assert(
      fc.property(somePg, somePg, (a, b) => {
        assert.deepEqual(pgOfKey(pgKey(a)), a)
        assert.equal(parsePgKey(printPgKey(pgKey(a))), pgKey(a))
        assert.equal(
          Math.sign(byPgKey(pgKey(a), pgKey(b))),
          Math.sign(Number(a.pool - b.pool) || a.seed - b.seed),
        )
      }),
    )
  })

  it('are not created from text that is not a PG id', () => {
    for (const text of ['', '1', '1.', '1.g', '.1', '1.123456789', '-1.0', '1.0 '])
      assert.equal(parsePgKey(text), undefined)
  })
})

describe('addresses as Ceph prints them', () => {
  it('have no prefix for type any, and cidr for a range', () => {
    assert.equal(printAddr(entityAddr('any', '10.1.2.3', 0, 77)), '10.1.2.3:0/77')
    assert.equal(
      printAddr({ ...entityAddr('any', '10.2.0.0', 0, 16), type: ADDR_TYPE.cidr }),
      'cidr:10.2.0.0:0/16',
    )
  })

  it('are empty text for an empty list, and an unrecognized family in the legacy form', () => {
    assert.equal(printAddrvec([]), '')
    assert.equal(legacyAddrText([]), '(unrecognized address family 0)/0')
    assert.deepEqual(addrvecJson([]), { addrvec: [] })
  })

  it('are read with and without port and nonce, IPv6 also without brackets', () => {
    const texts = ['10.0.0.1:6800/7', '10.0.0.1/24', '[fd00::1]:6800/7', 'fd00::/64', '::1']
    const printed = ['10.0.0.1:6800/7', '10.0.0.1:0/24', '[fd00::1]:6800/7', '[fd00::]:0/64', '[::1]:0/0']
    assert.deepEqual(
      texts.map((text) => printAddr(parseAddr(text, 'any')!)),
      printed,
    )
  })

  it('are refused when malformed, or when port or nonce is out of range', () => {
    for (const text of ['10.0.0.1:65536', '10.0.0.1:0/4294967296', '10.0.0', 'fd00:::1', ''])
      assert.equal(parseAddr(text), undefined, text)
  })

  it('prefer the v1 address in the legacy form', () => {
    assert.equal(legacyAddrText(parseAddrvec('[v2:10.0.0.1:3300,v1:10.0.0.1:6789]')!), '10.0.0.1:6789/0')
    assert.equal(legacyAddrText(parseAddrvec('v2:10.0.0.1:3300')!), '10.0.0.1:3300/0')
  })
})
