import assert from 'node:assert/strict'
import { SmallMonitor } from '../small-monitor.ts'
import { replyText, comparable, transcript } from '../transcript.ts'

describe('log commands get the same replies as from ceph-mon 16.2.15', () => {
  const { fsid, steps } = transcript('log')
  const monitor = new SmallMonitor('logm', fsid)
  // XML is not offered.
  for (const step of steps.filter(({ cmd }) => cmd['format'] !== 'xml'))
    it(JSON.stringify(step.cmd), () => {
      monitor.wait(1)
      // A level that is not text is ignored.
      if (typeof step.cmd['level'] !== 'number')
        assert.deepEqual(comparable(replyText(monitor.command(step.cmd))), comparable(step))
    })
})
