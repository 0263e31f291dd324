/** The redacted values are written into bytes that are not decoded; the encoders provide the expected result. */
import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { toBytes } from '#ceph/codec/writer.ts'
import { IGNORED_OPTIONS } from '#ceph/config/option.ts'
import { encodeTransaction, erase, type Op, put, transactionOf } from '#ceph/store/transaction.ts'
import { redactInTransaction, redactKeyTexts } from '#daemon/replay/redact.ts'
import { redactCommand } from '#daemon/replay/redact-message.ts'
import { redactSetting } from '#daemon/replay/redact-option.ts'
import { deltaBytes } from '#service/kv/delta.ts'
import read from '#test/fixture/config/read-by-ceph-mon.json' with { type: 'json' }

const RUNS = { seed: 1, numRuns: 300 }
const HIDDEN_KEYS = ['', 'k', 'config', 'dm-crypt/7', 'mgr/config/x', 'é']
const READ_KEYS = [
  'config/global/mon_lease',
  'config-history/3/',
  'config-history/3/+mon/public_network',
  'monclave/x',
]

const key = fc.constantFrom(...HIDDEN_KEYS, ...READ_KEYS)
const value = fc.uint8Array({ maxLength: 150, size: 'max' }).map((bytes) => Buffer.from(bytes))
const bytesOf = (ops: readonly Op[]): Buffer => toBytes((w) => encodeTransaction(w, transactionOf(ops)))

type Changes = readonly (readonly [string, Buffer | undefined])[]

/** As `config-key` commits its changes, and once more as a store sync has that commit. */
const transactionWith = (changes: Changes): Buffer => {
  const ops = [
    ...changes.map(([name, bytes]) =>
      bytes === undefined ? erase('mon_config_key', name) : put('mon_config_key', name, bytes),
    ),
    put('kv', '19', deltaBytes(new Map(changes))),
    put('kv', 'last_committed', Buffer.from('a number')),
    put('logm', '19', Buffer.from('a line')),
  ]
  return bytesOf([...ops, put('paxos', '20', bytesOf(ops))])
}

describe('redacted values in a transaction', () => {
  const changes = fc.array(fc.tuple(key, fc.option(value, { nil: undefined })))

  it('replace the values of config-key that the monitor does not read, and nothing else', async () => {
    await fc.assert(
      fc.property(changes, (given) => {
        const bytes = transactionWith(given)
        assert.ok(redactInTransaction(bytes))
        const hidden: Changes = given.map(([name, one]) => [
          name,
          READ_KEYS.includes(name) ? one : one && Buffer.alloc(one.length, 'x'),
        ])
        assert.deepEqual(bytes, transactionWith(hidden))
      }),
      RUNS,
    )
  })

  it('replace an entire list of changes that is truncated', () => {
    const delta = deltaBytes(new Map([['k', Buffer.from('secret')]]))
    for (let length = 0; length < delta.length; length++) {
      const bytes = bytesOf([put('kv', '1', delta.subarray(0, length)), put('logm', '1', delta)])
      assert.ok(redactInTransaction(bytes))
      assert.deepEqual(bytes, bytesOf([put('kv', '1', Buffer.alloc(length, 'x')), put('logm', '1', delta)]))
    }
  })

  it('are refused for a truncated transaction, and never throw for a damaged byte', () => {
    const bytes = transactionWith([['k', Buffer.from('secret')]])
    for (let at = 0; at < bytes.length; at++) {
      assert.equal(redactInTransaction(Buffer.from(bytes.subarray(0, at))), false)
      for (const byte of [0, 0x7f, 0xff])
        assert.doesNotThrow(() => redactInTransaction(Buffer.from(bytes).fill(byte, at, at + 1)))
    }
  })
})

describe('redacted values in a command', () => {
  it('replace the value with the same number of bytes, however the text is formatted and split', async () => {
    const val = fc.oneof(fc.string({ unit: 'grapheme' }), fc.constantFrom('"key":"config/"', '\\', 'a\n"'))
    const order = fc.shuffledSubarray(['prefix', 'key', 'val'], { minLength: 3 })
    await fc.assert(
      fc.property(key, val, order, fc.nat(2), fc.nat(60), (name, given, fields, indent, cut) => {
        const command = { prefix: 'config-key set', key: name, val: given }
        const characters = Array.from(JSON.stringify(command, fields, indent))
        const cmd = [characters.slice(0, cut).join(''), characters.slice(cut).join('')]
        const { pieces, data } = redactCommand(cmd, Buffer.from('in'))
        const isRead = READ_KEYS.includes(name)
        assert.deepEqual(JSON.parse(Buffer.concat(pieces).toString()), {
          ...command,
          val: isRead ? given : 'x'.repeat(Buffer.byteLength(given)),
        })
        assert.equal(data.toString(), isRead ? 'in' : 'xx')
        assert.deepEqual(
          pieces.map(({ length }) => length),
          cmd.map((piece) => Buffer.byteLength(piece)),
        )
      }),
      RUNS,
    )
  })
})

describe('the value of an option', () => {
  it('is kept if a monitor reads it, unless it is a key', () => {
    const hidden = read.filter((name) => !IGNORED_OPTIONS.has(name) && redactSetting(name, 'text') !== 'text')
    assert.deepEqual(hidden, ['key'])
  })

  it('is hidden if it is other text, and keeps its length in JSON', () => {
    for (const name of ['rgw_keystone_admin_password', 'rgw ldap secret', 'mgr/dashboard/RGW_API_HOST'])
      assert.equal(redactSetting(name, 'a "é"\nb'), 'x "xx"\nx')
  })
})

describe('a key as text', () => {
  const KEY = 'AQBNkgNr1NgxNBAA8utvm3oz719xHkFgaDzKuw=='
  const hidden = (text: string): string => {
    const bytes = Buffer.from(text)
    redactKeyTexts(bytes)
    return bytes.toString()
  }

  it('is redacted at any position, even after text that resembles a key', async () => {
    const standIn = hidden(KEY)
    assert.notEqual(standIn.slice(16), KEY.slice(16))
    const filler = fc.string({ unit: fc.constantFrom('A', '-'), maxLength: 40, size: 'max' })
    await fc.assert(
      fc.property(filler, filler, (a, b) =>
        assert.equal(hidden(a + KEY + b + KEY), a + standIn + b + standIn),
      ),
      RUNS,
    )
  })
})
