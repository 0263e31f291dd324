import assert from 'node:assert/strict'
import {
  idsAssignedTwice,
  inventedReads,
  type Line,
  staleReads,
} from '#tools/harness/contract/register-history.ts'

const write = (value: string, from: number, to: number): Line => ({
  ...{ op: 'write', key: 'k', value, from, to, code: 0, text: '' },
})
const read = (value: string | null, from: number, to: number): Line => ({
  ...{ op: 'read', key: 'k', value, from, to, code: 0, text: '' },
})

const isStale = (...lines: readonly Line[]): boolean => staleReads(lines).length > 0

describe('the check of what clients have read', () => {
  it('a read may return the last acknowledged write, or one in progress', () => {
    assert.ok(!isStale(write('1', 0, 1), write('2', 2, 5), read('1', 3, 4)))
    assert.ok(!isStale(write('1', 0, 1), write('2', 2, 5), read('2', 3, 4)))
    assert.ok(!isStale(write('1', 0, 1), write('2', 2, 3), read('2', 4, 5)))
  })

  it('a read is stale if it returns a value that an acknowledged write has replaced', () => {
    assert.ok(isStale(write('1', 0, 1), write('2', 2, 3), read('1', 4, 5)))
  })

  it('a read is stale if an earlier read has returned a newer value', () => {
    assert.ok(isStale(write('1', 0, 1), write('2', 2, 9), read('2', 3, 4), read('1', 5, 6)))
    assert.ok(!isStale(write('1', 0, 1), write('2', 2, 9), read('2', 3, 6), read('1', 5, 6)))
  })

  it('a read that finds no value is stale once a write is acknowledged', () => {
    assert.ok(isStale(write('1', 0, 1), read(null, 2, 3)))
    assert.ok(!isStale(write('1', 0, 2), read(null, 1, 3)))
  })

  it('an older value may return as long as its write is not acknowledged', () => {
    assert.ok(!isStale(write('1', 0, 9), write('2', 1, 2), read('1', 3, 4)))
    assert.ok(isStale(write('1', 0, 2), write('2', 3, 4), read('1', 5, 6)))
  })

  it('a read is reported as invented if no write of its value had begun', () => {
    assert.equal(inventedReads([write('1', 0, 1), read('2', 2, 3)]).length, 1)
    assert.equal(inventedReads([write('1', 2, 3), read('1', 0, 1)]).length, 1)
    assert.equal(inventedReads([write('1', 0, 3), read('1', 1, 2), read(null, 0, 1)]).length, 0)
  })

  it('an id that was given to two logins is reported', () => {
    const login = (id: string): Line => ({ op: 'login', id, from: 0, to: 1 })
    assert.deepEqual(idsAssignedTwice([login('1'), login('2'), login('1')]), ['login 1'])
  })
})
