import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { commandOf } from '#tools/harness/service/command-of.ts'

const read = (prefix: string, name: string, value: unknown): unknown => {
  const found = commandOf({ prefix, [name]: value }, undefined, RELEASE.tentacle)
  return E.isLeft(found) ? 'refused' : new Map(Object.entries(found.right.command.args ?? {})).get(name)
}

describe('a boolean argument', () => {
  it('takes any text if it was a choice in release 16', () => {
    for (const [prefix, name, spelling] of [
      ['mgr module enable', 'force', '--force'],
      ['mon feature ls', 'with_value', '--with-value'],
      ['osd crush tree', 'show_shadow', '--show-shadow'],
      ['osd tier add', 'force_nonempty', '--force-nonempty'],
    ] as const)
      assert.deepEqual(
        ['', 'true', false, true, spelling, 1].map((value) => read(prefix, name, value)),
        [false, false, false, true, true, 'refused'],
      )
  })

  it('takes no other text than its spelling otherwise', () => {
    assert.equal(read('osd erasure-code-profile set', 'force', ''), 'refused')
  })
})
