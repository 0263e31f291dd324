import assert from 'node:assert/strict'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

describe('osd crush rm with an ancestor', () => {
  let harness: ReturnType<typeof freshOsdmap>
  const remove = (name: string, ancestor: string): number =>
    harness.command({ prefix: 'osd crush rm', name, ancestor }).code
  const tree = (): string => harness.command({ prefix: 'osd crush tree' }).data.toString()

  beforeEach(() => {
    harness = freshOsdmap()
    harness.command({
      prefix: 'osd crush add-bucket',
      name: 'h1',
      type: 'host',
      args: ['rack=r1', 'root=top'],
    })
  })

  it('refuses a bucket that is not empty with ENOTEMPTY', () => {
    const before = tree()
    assert.equal(remove('r1', 'top'), -39)
    assert.equal(tree(), before)
  })

  it('keeps a root, which has no ancestor', () => {
    const before = tree()
    assert.equal(remove('top', 'default'), 0)
    assert.equal(tree(), before)
  })

  it('removes an empty bucket', () => {
    assert.match(tree(), /h1/)
    assert.equal(remove('h1', 'top'), 0)
    assert.doesNotMatch(tree(), /h1/)
  })
})
