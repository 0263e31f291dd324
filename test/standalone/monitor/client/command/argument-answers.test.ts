import assert from 'node:assert/strict'
import ANSWERS from '#test/fixture/service/argument-answers.json' with { type: 'json' }
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const KEY = 'AQBDgAxkAAAAABAAu2XZlqkBhmtSRAlRzOTAgQ=='
const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le')

describe('a monitor that gets arguments of other types than its commands have', () => {
  const quorum = new SimulatedQuorum({ size: 1, seed: 1, options: { mon_allow_pool_delete: 'true' } })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0))
  const client = quorum.client(0)
  const ask = (text: string, input?: Buffer): readonly [code: number, text: string, data: string] => {
    const tid = client.commandText(text, input)
    quorum.until(() => client.replies(tid).length > 0)
    const { result, text: said, data } = client.replies(tid)[0]!
    return [result, said, data.toString()]
  }

  it('replies as ceph-mon 16.2.15 did', () => {
    ask('{"prefix": "osd pool create", "pool": "typed", "pg_num": 1}')
    const replies = ANSWERS.map(({ command }) => {
      const [code, text] = ask(command)
      return { command, code, text }
    })
    assert.deepEqual(replies, ANSWERS)
    assert.equal(ask('{"prefix": "osd pool ls"}')[2], 'typed\n')
  })

  it('replies in the formats that only librados offers, with the same bytes as ceph-mon 16.2.15', () => {
    const pools = (format: string): string => ask(`{"prefix": "osd lspools", "format": "${format}"}`)[2]
    const border = '+------------------------+-------------------------+\n'
    const table = `${border}| pool:pools:poolnum[0]  | pool:pools:poolname[0]  |\n${border}| 1                      | typed                   |\n${border}`
    assert.equal(pools('table'), table)
    assert.equal(pools('table-kv'), 'key::pool:pools:poolnum[0]="1" key::pool:pools:poolname[0]="typed" \n')
    const items = ['<li>poolnum: 1</li>', '<li>poolname: typed</li>']
    assert.equal(pools('html'), `<pools><pool>${items.join('')}</pool></pools>\n`)
    assert.equal(
      pools('html-pretty').trimEnd(),
      `<pools>\n <pool>\n${items.map((item) => `  ${item}\n`).join('')} </pool>\n</pools>`,
    )
  })

  it('deletes a pool when the confirmation flag is given as its literal text', () => {
    const word = '"--yes-i-really-really-mean-it"'
    const deletion = `{"prefix": "osd pool delete", "pool": "typed", "pool2": "typed", "yes_i_really_really_mean_it": ${word}}`
    assert.deepEqual(ask(deletion), [0, "pool 'typed' removed", ''])
    assert.equal(ask('{"prefix": "osd pool ls"}')[2], '')
  })

  it('accepts an integer for a floating-point argument', () => {
    const blocklist =
      '{"prefix": "osd blocklist", "blocklistop": "add", "addr": "10.0.0.9:0/1", "expire": 60}'
    assert.equal(ask(blocklist)[0], 0)
    assert.match(ask('{"prefix": "osd blocklist ls"}')[2], /^10\.0\.0\.9:0\/1 /)
  })

  it('sets an option for the intended daemon, whatever white space surrounds its name', () => {
    const set = (who: string): number =>
      ask(JSON.stringify({ prefix: 'config set', who, name: 'mon_max_pg_per_osd', value: '253' }))[0]
    const sections = (): readonly string[] =>
      (
        JSON.parse(ask('{"prefix": "config dump", "format": "json"}')[2]) as {
          section: string
          mask: string
        }[]
      )
        .map(({ section, mask }) => `${section} ${mask}`)
        .sort()
    const before = sections()
    for (const who of ['mon.a ', ' mon.a\n', ' osd / class:ssd ']) assert.equal(set(who), 0)
    assert.deepEqual(sections(), [...before, 'mon.a ', 'osd class:ssd'].sort())
    for (const who of [' mon.a', 'osd/class: ssd'])
      assert.equal(ask(JSON.stringify({ prefix: 'config rm', who, name: 'mon_max_pg_per_osd' }))[0], 0)
    assert.deepEqual(sections(), before)
  })

  it('reads a keyring, a ceph.conf and secrets as Windows and editors save them', () => {
    const keyring = `[client.NAME]\r\n\tkey = ${KEY}\r\n\tcaps mon = "allow r"\r\n`
    const files = [
      Buffer.from(`\ufeff${keyring}`),
      utf16(keyring),
      Buffer.from(keyring.replaceAll('\r\n', '\r')),
    ]
    for (const [i, file] of files.entries()) {
      const named = Buffer.from(
        file.toString('latin1').replace(/N\0?A\0?M\0?E/, (name) => name.replace(/[NAME]/g, `${i}`)),
        'latin1',
      )
      assert.equal(ask('{"prefix": "auth import"}', named)[0], 0)
      assert.equal(ask(`{"prefix": "auth get-key", "entity": "client.${`${i}`.repeat(4)}"}`)[2], KEY)
    }
    assert.deepEqual(
      ask('{"prefix": "config assimilate-conf"}', utf16('[global]\r\nmon_max_pg_per_osd = 251\r\n')).slice(
        0,
        1,
      ),
      [0],
    )
    assert.match(ask('{"prefix": "config dump"}')[2], /mon_max_pg_per_osd +251/)
  })

  it('creates an OSD with its key when a newline follows the key, and no OSD when the file is damaged', () => {
    const uuid = '{"prefix": "osd new", "uuid": "22222222-2222-3333-4444-555555555555"}'
    const secrets = JSON.stringify({ cephx_secret: `${KEY}\n` })
    assert.equal(ask(uuid, Buffer.from(secrets.slice(0, -1)))[0], -22)
    assert.equal(ask('{"prefix": "osd ls"}')[2], '')
    assert.equal(ask(uuid, Buffer.from(secrets.replace('}', ',}')))[0], 0)
    assert.equal(ask('{"prefix": "auth get-key", "entity": "osd.0"}')[2], KEY)
  })
})
