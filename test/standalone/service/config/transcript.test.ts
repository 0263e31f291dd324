import assert from 'node:assert/strict'
import { SmallMonitor } from '../small-monitor.ts'
import { replyText, comparable, transcript } from '../transcript.ts'

describe('config commands get the same replies as from ceph-mon 16.2.15', () => {
  const { fsid, steps } = transcript('config')
  const monitor = new SmallMonitor('config', fsid)
  for (const step of steps)
    it(JSON.stringify(step.cmd), () => {
      monitor.wait(1)
      const reply = monitor.command(step.cmd, Buffer.from(step.input ?? ''))
      assert.deepEqual(comparable(replyText(reply)), comparable(step))
    })
})
