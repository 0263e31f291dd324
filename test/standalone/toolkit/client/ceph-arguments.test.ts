import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { parseCephArguments, type CephArguments } from '#toolkit/client/ceph-arguments.ts'

const parsed = (line: string): CephArguments => {
  const args = parseCephArguments(line.split(' '))
  assert.ok(E.isRight(args), JSON.stringify(args))
  return args.right
}

describe('the arguments of monclave ceph', () => {
  it('may have options anywhere among the words of the command', () => {
    assert.deepEqual(parsed('-m 127.0.0.1:3300 osd pool ls -f json --connect-timeout=5'), {
      help: false,
      monHost: '127.0.0.1:3300',
      format: 'json',
      connectTimeoutS: 5,
      words: ['osd', 'pool', 'ls'],
    })
  })

  it('keep the options of the command itself among its words', () => {
    assert.deepEqual(
      parsed('osd pool rm a a --yes-i-really-really-mean-it').words.at(-1),
      '--yes-i-really-really-mean-it',
    )
  })

  it('include options of Ceph before the first word, with dashes or underscores', () => {
    const args = parsed('--ms-mode-unknown status')
    assert.deepEqual(args.words, ['--ms-mode-unknown', 'status'])
    const more = parsed(
      '--ms_mon_client_mode=secure --no-log-to-stderr --connect_timeout 5 -m=127.0.0.1 status --key x',
    )
    assert.deepEqual(more.settings, [
      ['ms_mon_client_mode', 'secure'],
      ['log_to_stderr', 'false'],
    ])
    assert.deepEqual(
      [more.connectTimeoutS, more.monHost, more.words],
      [5, '127.0.0.1', ['status', '--key', 'x']],
    )
  })

  it('include options of clients after the first word, except those for injectargs', () => {
    const key = 'AQAAAAAAAAAAABAAAQEBAQEBAQEBAQEBAQEBAQ=='
    const args = parsed(`osd ls --ms-mon-client-mode secure --keyfile=f --key ${key} --host h`)
    assert.deepEqual(
      [args.settings?.map(([name]) => name), args.words],
      [
        ['ms_mon_client_mode', 'keyfile', 'key'],
        ['osd', 'ls', '--host', 'h'],
      ],
    )
    assert.equal(parsed('tell mon.a injectargs --mon_lease=3').words.at(-1), '--mon_lease=3')
  })

  it('name an entity of any type with -n', () => {
    assert.equal(parsed('-n client.x.y status').id, 'x.y')
    assert.deepEqual([parsed('-n mon.').entityType, parsed('-n mon.').id], ['mon', ''])
    assert.ok(E.isLeft(parseCephArguments(['-n', 'admin'])))
  })

  it('include -s for status and -h for help', () => {
    assert.deepEqual(parsed('-s').words, ['status'])
    assert.ok(parsed('osd pool -h').help)
  })

  it('are refused when an option has no value or an invalid one', () => {
    for (const line of ['status -f', 'status -f morse', 'status --connect-timeout soon'])
      assert.ok(E.isLeft(parseCephArguments(line.split(' '))), line)
  })
})
