/**
 * Bytes recorded from programs of release 20.2.4: they decode, and encode again to the same bytes. The corpus is beside that
 * of release 16: CEPH_OBJECT_CORPUS with `-20` appended.
 */
import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { applyAll } from '#test/standalone/ceph/map/osd-map/sequence.ts'
import { FOREIGN_TYPES, TYPES } from './type-table.ts'

/** Types that other tests cover. */
const ELSEWHERE: ReadonlyMap<string, string> = new Map([
  ...[
    'AuthCapsInfo',
    'AuthTicket',
    'CryptoKey',
    'EntityAuth',
    'EntityName',
    'KeyServer',
    'KeyServerData',
    'MonCap',
    'RotatingSecrets',
  ].map((type) => [type, 'test/standalone/ceph/auth'] as const),
  ['FSMapUser', 'the message MFSMapUser'],
])

const directory = `${process.env['CEPH_OBJECT_CORPUS'] ?? ''}-20`
const isThere = existsSync(directory)

const typesThere = isThere
  ? readdirSync(directory, { withFileTypes: true })
      .filter((entry) => entry.isDirectory() && !['osdmap-sequence', 'store'].includes(entry.name))
      .map(({ name }) => name)
  : []

/**
 * The corpus has osdmaps from Ceph's own tests, encoded with all features at once. No program stores a map that way, so
 * these are compared by value.
 */
const isStored = (type: string, name: string): boolean =>
  !type.startsWith('OSDMap') || LIVE.has(name.replace('.bin', ''))

const LIVE: ReadonlySet<string> = new Set(
  isThere
    ? readFileSync(join(directory, 'index.tsv'), 'utf8')
        .split('\n')
        .map((line) => line.split('\t'))
        .flatMap(([, md5 = '', , , source = '']) => (source.startsWith('live') ? [md5] : []))
    : [],
)

describe('data written by release 20.2.4', () => {
  before(function () {
    if (isThere) return
    console.log('      skipped: no corpus of release 20 beside CEPH_OBJECT_CORPUS')
    this.skip()
  })

  it('106 epochs of the osdmap give every full_crc and the last map', () => {
    const file = (name: string): Buffer => readFileSync(join(directory, 'osdmap-sequence', name))
    const names = readdirSync(join(directory, 'osdmap-sequence')).filter((name) => name.startsWith('inc.'))
    const incrementals = names.sort().map(file)
    assert.equal(incrementals.length, 106)
    const map = applyAll(incrementals)
    assert.deepEqual(osdMapBytes(map), file('full.106.bin'))
    assert.ok([...map.pools.values()].some(({ nonprimaryShards }) => nonprimaryShards > 0n))
  })

  for (const type of typesThere.filter((name) => TYPES[name] !== undefined))
    it(type, () => {
      const names = readdirSync(join(directory, type)).filter((name) => name.endsWith('.bin'))
      assert.ok(names.length > 0)
      const codec = TYPES[type]
      assert.ok(codec !== undefined)
      for (const name of names) {
        const bytes = readFileSync(join(directory, type, name))
        const again = codec.reencoded(bytes)
        if (isStored(type, name)) assert.deepEqual(again, bytes, name)
        else assert.deepEqual(codec.value(again), codec.value(bytes), name)
      }
    })

  it('has only types that have a codec or that no monitor uses', () => {
    const unknown = typesThere.filter(
      (type) => TYPES[type] === undefined && FOREIGN_TYPES[type] === undefined && !ELSEWHERE.has(type),
    )
    assert.deepEqual(unknown, [])
  })
})
