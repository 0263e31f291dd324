import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { monCommands } from '#monitor/client/command/registry.ts'
import { commandOfArgv } from '#service/command/command-argv.ts'

const commands = monCommands(RELEASE.pacific).map(({ signature }) => signature)
const parsed = (line: string): unknown => {
  const command = commandOfArgv(commands, line.split(' '))
  return E.isRight(command) ? command.right : command.left
}

describe('a typed command', () => {
  const cases: readonly [string, unknown][] = [
    ['status', { prefix: 'status' }],
    ['mon stat', { prefix: 'mon stat' }],
    ['osd pool create rbd 8', { prefix: 'osd pool create', pool: 'rbd', pg_num: 8 }],
    ['config-key set k v', { prefix: 'config-key set', key: 'k', val: 'v' }],
    ['osd out 1 2 3', { prefix: 'osd out', ids: ['1', '2', '3'] }],
    ['osd new u 0', { prefix: 'osd new', uuid: 'u', id: 0 }],
    ['osd new u osd.12', { prefix: 'osd new', uuid: 'u', id: 12 }],
    ['osd new u mon.a', 'invalid value for id'],
    [
      'osd pool delete p p --yes-i-really-really-mean-it',
      { prefix: 'osd pool delete', pool: 'p', pool2: 'p', yes_i_really_really_mean_it: true },
    ],
    ['osd pool create p --size=2', { prefix: 'osd pool create', pool: 'p', size: 2 }],
    ['osd pool create p --size=two', 'invalid value for size'],
    ['osd tree --states sideways', 'invalid value for states'],
    ['osd set noout', { prefix: 'osd set', key: 'noout' }],
    ['fs ls', { prefix: 'fs ls' }],
    ['no such thing', 'no command starts with: no such thing'],
    ['config-key get', 'missing required parameter key'],
    ['status now', 'unused: now'],
  ]
  it('takes a boolean by position only if it is required', () => {
    const parse = (more: string): unknown => commandOfArgv([`set name=on,type=CephBool${more}`], ['set', '0'])
    assert.deepEqual(
      [parse(''), parse(',req=false')],
      [E.right({ prefix: 'set', on: false }), E.left('unused: 0')],
    )
  })
  for (const [line, expected] of cases)
    it(`${line} gives ${JSON.stringify(expected)}`, () => {
      assert.deepEqual(parsed(line), expected)
    })
})
