import assert from 'node:assert/strict'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

const RULES_MAX = 256

describe('a CRUSH map with 256 rules', () => {
  it('refuses further rules of any kind with an error message', () => {
    const harness = freshOsdmap()
    const create = (name: string) =>
      harness.command({ prefix: 'osd crush rule create-simple', name, root: 'default', type: 'osd' })
    for (let i = harness.state.map.crush.rules.length; i < RULES_MAX; i++)
      assert.equal(create(`r${i}`).code, 0)
    assert.equal(create('more').code, -28)
    assert.equal(harness.command({ prefix: 'osd crush rule create-erasure', name: 'more' }).code, -28)
    assert.equal(harness.command({ prefix: 'osd crush rule rm', name: 'r7' }).code, 0)
    assert.equal(create('more').code, 0)
  })
})
