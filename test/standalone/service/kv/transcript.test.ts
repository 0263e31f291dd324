import assert from 'node:assert/strict'
import { SmallMonitor } from '../small-monitor.ts'
import { replyText, comparable, transcript } from '../transcript.ts'

describe('config-key commands get the same replies as from ceph-mon 16.2.15', () => {
  const { fsid, steps } = transcript('kv')
  const monitor = new SmallMonitor('kv', fsid)
  // XML is not offered.
  for (const step of steps.filter(({ cmd }) => cmd['format'] !== 'xml'))
    it(JSON.stringify(step.cmd), () => {
      const reply = monitor.command(step.cmd, Buffer.from(step.input ?? ''))
      assert.deepEqual(comparable(replyText(reply)), comparable(step))
    })
})
