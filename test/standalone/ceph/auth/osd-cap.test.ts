import assert from 'node:assert/strict'
import { mayWritePool } from '#ceph/auth/cap/osd-cap.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'

const ADDRESS = entityAddr('msgr2', '10.1.2.3', 0)
const writes = (cap: string, pool?: string): boolean => mayWritePool(cap, pool, ADDRESS)

describe('a capability for OSDs', () => {
  it('allows writes to every pool, even an unknown one, when it names no pool', () => {
    for (const cap of [
      'allow *',
      'allow rwx',
      'allow r, allow w',
      'profile rbd',
      'allow rw network 10.0.0.0/8',
    ])
      assert(writes(cap) && writes(cap, 'a'), cap)
  })

  it('allows writes only to the pool that it names', () => {
    for (const cap of [
      'allow rwx pool=a',
      'allow pool a rw',
      'profile rbd pool=a',
      'allow w pool=a namespace=b',
    ])
      assert(writes(cap, 'a') && !writes(cap, 'b') && !writes(cap), cap)
  })

  it('allows writes with a namespace or prefix of all pools, in the releases that accept those', () => {
    const caps = ['allow rw namespace=n', 'allow rw object_prefix a', 'allow rw tag cephfs data=a']
    assert.deepEqual(
      caps.map((cap) => mayWritePool(cap, 'a', ADDRESS, true)),
      [true, true, false],
    )
  })

  it('allows no writes when it is read-only, malformed, for another network, or for a class, tag or prefix', () => {
    for (const cap of [
      '',
      'allow r',
      'allow class-write',
      'allow class rbd w',
      'profile rbd-read-only',
      'allow rw tag cephfs data=a',
      'allow rw object_prefix a',
      'allow rw network 192.168.0.0/16',
      'not a capability',
    ])
      assert(!writes(cap, 'a'), cap)
  })
})
