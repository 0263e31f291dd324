import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { crushMapBytes, decodeCrushMap } from '#ceph/map/crush/codec.ts'
import { CRUSH_ITEM_NONE } from '#ceph/map/crush/crush-map.ts'
import { doRule, findRule } from '#ceph/map/crush/do-rule.ts'
import { hashBytes } from '#ceph/map/crush/hash.ts'
import { crushLn } from '#ceph/map/crush/ln.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { decoded } from '#tools/harness/decoded.ts'

const MAPS = [
  'uniform',
  'list',
  'tree',
  'straw',
  'straw2',
  'legacy-uniform',
  'legacy-straw',
  'legacy-straw2',
  'vary-straw2',
] as const
const REPLICAS = 3
const DEVICES = 12
const ALL_IN: readonly number[] = Array.from({ length: DEVICES }, () => 0x10000)
// The weights given to crushtool: device 4 is half in, 7 is out.
const WEIGHTS = ALL_IN.map((weight, device) => (device === 4 ? weight / 2 : device === 7 ? 0 : weight))

const mapOf = (name: string) => decoded(decodeCrushMap, fixture(`map/crush/${name}.bin`))

describe('doRule maps as crushtool --test does', () => {
  for (const name of MAPS)
    it(name, () => {
      const map = mapOf(name)
      const lines = fixture(`map/crush/${name}.mappings.txt`).toString().trim().split('\n')
      assert.equal(lines.length, 5 * 61)
      for (const line of lines) {
        const [rule = '', x = ''] = line.split(' ')
        const devices = doRule(map, Number(rule), Number(x), REPLICAS, WEIGHTS)
        assert.equal(`${rule} ${x} [${devices.join(',')}]`, line)
      }
    })
})

describe('CRUSH map bytes', () => {
  for (const name of MAPS)
    it(`from crushtool are the same after decoding and encoding: ${name}`, () => {
      const bytes = fixture(`map/crush/${name}.bin`)
      assert.deepEqual(crushMapBytes(decoded(decodeCrushMap, bytes)), bytes)
    })

  it('that end before the tunables are decoded with the legacy tunables', () => {
    const bytes = crushMapBytes({
      ...mapOf('straw2'),
      deviceClasses: new Map(),
      classNames: new Map(),
      classBuckets: new Map(),
    })
    // Tunables take 23 bytes; three empty maps and an empty choose_args follow.
    const short = bytes.subarray(0, bytes.length - 23 - 16)
    assert.equal(decoded(decodeCrushMap, short).tunables.chooseTotalTries, 19)
  })
})

describe('doRule', () => {
  const map = mapOf('straw2')

  it('gives distinct devices on distinct hosts', async () => {
    await fc.assert(
      fc.property(fc.nat(0xffffffff), (x) => {
        const hosts = doRule(map, 0, x, REPLICAS, ALL_IN).map((device) => Math.floor(device / 3))
        assert.equal(new Set(hosts).size, REPLICAS)
      }),
    )
  })

  it('never gives an out device, or the same device twice, for any rule', async () => {
    await fc.assert(
      fc.property(fc.nat(0xffffffff), fc.nat(DEVICES - 1), fc.nat(4), (x, out, rule) => {
        const devices = doRule(map, rule, x, 6, ALL_IN.with(out, 0))
        const real = devices.filter((device) => device !== CRUSH_ITEM_NONE)
        assert.ok(devices.length <= 6)
        assert.equal(new Set(real).size, real.length)
        assert.ok(!real.includes(out))
      }),
    )
  })

  it('leaves holes in an indep rule and none in a firstn rule when devices are missing', () => {
    const two = ALL_IN.map((_, device) => (device < 2 ? 0x10000 : 0))
    assert.equal(doRule(map, 1, 1, 4, two).filter((device) => device === CRUSH_ITEM_NONE).length, 3)
    assert.equal(doRule(map, 0, 1, 4, two).length, 1)
  })

  it('gives no devices for a rule that does not exist', () => {
    assert.deepEqual(doRule(map, 99, 1, 3, ALL_IN), [])
    assert.equal(findRule(map, 99, 1, 3), undefined)
    assert.equal(findRule(map, 1, 1, 3), undefined)
    assert.equal(findRule(map, 1, 3, 3), 1)
  })

  it('uses the weights that choose_args give', () => {
    const row = [0, 0, 0x10000, 0]
    const args = new Map([[0, { weightSet: [row], ids: [] }]])
    for (let x = 0; x < 20; x++)
      assert.deepEqual(
        doRule(map, 0, x, 1, ALL_IN, args).map((device) => Math.floor(device / 3)),
        [2],
      )
  })
})

describe('crushLn', () => {
  it('rises from -2^48, but falls at the last argument because of a flaw in its table', () => {
    assert.equal(crushLn(0), -(2 ** 48))
    for (let u = 1; u < 0xffff; u++) assert.ok(crushLn(u) >= crushLn(u - 1), `at ${u}`)
    assert.ok(crushLn(0xffff) < crushLn(0xfffe))
  })
})

describe('hashBytes', () => {
  it('depends on the length, even when the padded bytes are the same', () => {
    assert.notEqual(hashBytes(Buffer.from('a')), hashBytes(Buffer.from('a\0')))
  })
})
