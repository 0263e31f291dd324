import assert from 'node:assert/strict'
import { unreachable } from '#base/assert.ts'

describe('an assertion', () => {
  it('names the tag of an unreachable case, but none of its fields', () => {
    const effect = { _tag: 'Unheard', key: 'AQBNkgNr1NgxNBAA8utvm3oz719xHkFgaDzKuw==', seq: 1n }
    assert.throws(() => unreachable(effect as never), { message: 'unreachable: Unheard' })
  })
})
