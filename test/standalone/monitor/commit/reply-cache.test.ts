import assert from 'node:assert/strict'
import { fingerprint } from '#ceph/auth/fingerprint.ts'
import { transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import {
  ageReplyCache,
  isEvicted,
  REPLY_BYTES_MAX,
  type ReplyCache,
  replyOps,
  REQUEST_PREFIX,
  loadReplies,
  withRepliesAfter,
  withStoredReplies,
} from '#monitor/commit/reply-cache.ts'

const idOf = (n: number): bigint => fingerprint([`${n}`])
const isKnown = (cache: ReplyCache, n: number): boolean =>
  cache.byId.has(idOf(n)) || isEvicted(cache, idOf(n))
const range = (from: number, until: number): readonly number[] =>
  Array.from({ length: until - from }, (_, i) => from + i)

/** A leader, whose requests are numbered from 0. */
class Leader {
  store = StoreView.empty
  cache = loadReplies(this.store)
  version = 0n
  count = 0

  commit(replyCount: number, bytes = 0, repliesMax?: number): void {
    const data = Buffer.alloc(bytes)
    const replies = range(this.count, (this.count += replyCount)).map((n) => ({
      id: idOf(n),
      code: 0,
      text: '',
      data,
    }))
    const ops = replyOps(this.cache, ++this.version, replies, repliesMax === undefined ? {} : { repliesMax })
    this.store = this.store.apply(transactionOf(ops))
    this.cache = withStoredReplies(this.cache, ops, repliesMax)
  }

  get keys(): readonly string[] {
    return [...this.store.keys(REQUEST_PREFIX)].map((key) => key.replace(/\b0+/, ''))
  }
}

describe('remembered replies', () => {
  it('are evicted oldest first, from memory and from the store, when their bytes exceed the limit', () => {
    const leader = new Leader()
    for (const bytes of [REPLY_BYTES_MAX / 2, REPLY_BYTES_MAX / 2]) leader.commit(1, bytes)
    assert.deepEqual(leader.keys, ['1', '2'])
    leader.commit(1, 1)
    assert.deepEqual(
      [[...leader.cache.versions.keys()], leader.keys],
      [
        [2n, 3n],
        ['2', '3', 'evicted 1'],
      ],
    )
    assert.deepEqual(
      range(0, 4).map((n) => isEvicted(leader.cache, idOf(n))),
      [true, false, false, false],
    )
  })

  it('leave every request recognizable and no other, also after a restart or a sync', () => {
    const leader = new Leader()
    leader.commit(100, 0, 5000)
    const behind = leader.cache
    while (leader.count < 45_000) {
      leader.commit(100, 0, 5000)
      assert.ok(leader.cache.byId.size <= 5000)
    }
    assert.equal(leader.cache.evicted.size, 2)
    for (const cache of [
      leader.cache,
      loadReplies(leader.store),
      withRepliesAfter(behind, leader.store, 1n, 5000),
    ])
      assert.deepEqual(
        range(0, 46_000).filter((n) => isKnown(cache, n) !== n < 45_000),
        [],
      )
  })

  it('that were evicted expire with the others, and then leave the store', () => {
    const leader = new Leader()
    for (let i = 0; i < 10; i++) leader.commit(1, 0, 5)
    for (let i = 0; i < 1300; i++) leader.commit(1)
    const age = (minutes: number): void => {
      for (let i = 0; i < minutes; i++) leader.cache = ageReplyCache(leader.cache, 60_000)
    }
    age(15)
    assert.equal(isEvicted(leader.cache, idOf(0)), true)
    age(2)
    assert.equal(isEvicted(leader.cache, idOf(0)), false)
    leader.commit(1)
    assert.deepEqual([leader.keys.length, leader.cache.evicted.size], [1001, 0])
  })
})
