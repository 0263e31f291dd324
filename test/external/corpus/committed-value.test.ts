import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { decodeFrom, decodeWhole } from '#ceph/codec/reader.ts'
import { decodeLogSummary, encodeLogSummary } from '#ceph/codec/type/log-entry.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { decodeMessage } from '#ceph/message/message.ts'
import { decodeTransaction, put, transactionOf, type Op, type Transaction } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { decodeDelta, deltaBytes } from '#service/kv/delta.ts'
import { logValueBytes, readLogValue } from '#service/log/value.ts'
import { recordedMessages, wireDirectory } from '#tools/harness/recorded-messages.ts'

/** Every Paxos value that monitors of 16.2.15 sent each other in the recorded streams. */
const recordedValues = (directory: string): readonly Transaction[] =>
  recordedMessages(directory).flatMap(({ raw }) => {
    const message = decodeMessage(raw)
    if (E.isLeft(message) || message.right._tag !== 'MMonPaxos') return []
    return [...message.right.values.values()].flatMap((value) => {
      const transaction = decodeFrom(decodeTransaction, value)
      return E.isRight(transaction) ? [transaction.right] : []
    })
  })

type Put = Extract<Op, { type: 'put' }>

describe('values that monitors of 16.2.15 committed', () => {
  const directory = wireDirectory()
  const values = directory === undefined ? [] : recordedValues(directory)
  const puts = (prefix: string, key: RegExp): readonly Put[] =>
    values
      .flatMap(({ ops }) => ops)
      .filter((op): op is Put => op.type === 'put' && op.prefix === prefix && key.test(op.key))

  before(function () {
    if (directory !== undefined) return
    console.log('      skipped: CEPH_OBJECT_CORPUS names no directory with recorded streams')
    this.skip()
  })

  it('of the log are re-encoded to the same bytes', () => {
    const lines = puts('logm', /^\d+$/)
    for (const { value } of lines) {
      const store = StoreView.empty.apply(transactionOf([put('logm', '1', value)]))
      assert.deepEqual(logValueBytes(readLogValue(store, 1n)), value)
    }
    const summaries = puts('logm', /^full_\d+$/)
    for (const { value } of summaries) {
      const summary = decodeWhole(decodeLogSummary, value)
      assert.ok(E.isRight(summary))
      assert.deepEqual(
        toBytes((w) => encodeLogSummary(w, summary.right)),
        value,
      )
    }
    console.log(`      ${lines.length} values, ${summaries.length} summaries`)
    assert.ok(lines.length > 0 && summaries.length > 0)
  })

  it('of kv are re-encoded to the same bytes', () => {
    const deltas = puts('kv', /^\d+$/)
    for (const { value } of deltas) {
      const delta = decodeWhole(decodeDelta, value)
      assert.ok(E.isRight(delta))
      assert.deepEqual(deltaBytes(delta.right), value)
    }
    console.log(`      ${deltas.length} values`)
    assert.ok(deltas.length > 0)
  })

  it('put full_N before N in the log, and the counters before N in kv', () => {
    const orders = (prefix: string): ReadonlySet<string> =>
      new Set(
        values
          .map(({ ops }) =>
            ops
              .filter((op) => op.prefix === prefix)
              .map(({ key }) => key.replace(/\d+/, 'N'))
              .join(' '),
          )
          .filter((order) => order !== ''),
      )
    assert.deepEqual(
      orders('logm'),
      new Set(['full_N full_latest N last_committed first_committed', 'full_N full_latest N last_committed']),
    )
    assert.deepEqual(orders('kv'), new Set(['last_committed first_committed N', 'last_committed N']))
  })
})
