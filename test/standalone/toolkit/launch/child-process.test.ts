import assert from 'node:assert/strict'
import { text } from 'node:stream/consumers'
import { expectDefined } from '#base/assert.ts'
import { startDetached } from '#toolkit/launch/process/child-process.ts'

describe('a process of a local cluster', () => {
  it('gets no small heap unless the user asks for one, because that slows writes', async () => {
    const child = startDetached(['sh', '-c', 'printf %s "$MONCLAVE_HEAP"'], ['ignore', 'pipe', 'ignore'])
    assert.equal(
      await text(expectDefined(child.stdout ?? undefined, 'the pipe')),
      process.env['MONCLAVE_HEAP'] ?? '',
    )
  })
})
