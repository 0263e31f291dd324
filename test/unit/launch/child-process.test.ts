import assert from 'node:assert/strict'
import { text } from 'node:stream/consumers'
import { known } from '../../../src/base/assert.ts'
import { startApart } from '../../../src/launch/child-process.ts'

describe('a process of a local cluster', () => {
  it('gets no small heap unless the user asks for one, because that slows writes', async () => {
    const child = startApart(['sh', '-c', 'printf %s "$MONCLAVE_HEAP"'], ['ignore', 'pipe', 'ignore'])
    assert.equal(await text(known(child.stdout ?? undefined, 'the pipe')), process.env['MONCLAVE_HEAP'] ?? '')
  })
})
