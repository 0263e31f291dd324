import assert from 'node:assert/strict'
import { EXIT } from '#conformance/cli/check-result.ts'
import {
  CHANGED_BEGIN,
  CHANGED_STATE,
  checkCopy,
  copyOfRun,
  editedCopy,
} from '#test/standalone/conformance/stored-trace.ts'

describe('check-traces with TLC', () => {
  it('accepts the strategy connectivity with scores that are fractions', async () => {
    using copy = copyOfRun('connectivity')
    assert.equal((await checkCopy(copy.path, true)).code, EXIT.conforms)
  })

  it('names only the changed step of such a trace', async () => {
    using copy = editedCopy(CHANGED_STATE)
    assert.deepEqual((await checkCopy(copy.path, true)).lines, [
      'c.trace.ndjson:65: mon.c, HandleBegin: after this step MonPaxos has acceptedPn = 200, but the trace has 9200',
    ])
  })

  it('adds the sender, the field and both values of a changed message, also where ranks change @nightly', async () => {
    using copy = editedCopy(CHANGED_BEGIN)
    assert.deepEqual((await checkCopy(copy.path, true)).lines, [
      'e.trace.ndjson:23: mon.e, HandleBegin: no such message was sent to it',
      'a.trace.ndjson:505 sends BEGIN with pn = "400", but e.trace.ndjson:23 receives it with "4242"',
    ])
  })
})
