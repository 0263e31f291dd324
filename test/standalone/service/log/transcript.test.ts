import assert from 'node:assert/strict'
import { utimeOfMs } from '../../../../src/codec/type/utime.ts'
import { levelOfName } from '../../../../src/service/log/level.ts'
import { SESSION, SmallMonitor } from '../small-monitor.ts'
import { replyText, comparable, type Step, transcript } from '../transcript.ts'
import { claimToShow } from '../../../../src/service/sender.ts'

// Sends a line with a level as a daemon's message: the signature of the `log` command has no level.
const sendLine = (monitor: SmallMonitor<'logm'>, { cmd }: Step): void => {
  const { identity, claimed, addrs } = SESSION
  const entry = {
    name: identity.entityName,
    rank: claimToShow(claimed),
    addrs,
    stamp: utimeOfMs(monitor.context.now),
    seq: 0n,
    prio: levelOfName(String(cmd['level']))!,
    msg: String(cmd['logtext']),
    channel: 'cluster',
  }
  monitor.message({ _tag: 'MLog', version: 0n, fsid: monitor.context.fsid, entries: [entry] })
}

describe('log commands get the same replies as from ceph-mon 16.2.15', () => {
  const { fsid, steps } = transcript('log')
  const monitor = new SmallMonitor('logm', fsid)
  // XML is not offered.
  for (const step of steps.filter(({ cmd }) => cmd['format'] !== 'xml'))
    it(JSON.stringify(step.cmd), () => {
      monitor.wait(1)
      if (step.cmd['prefix'] === 'log' && typeof step.cmd['level'] === 'string') sendLine(monitor, step)
      else if (typeof step.cmd['level'] !== 'number')
        assert.deepEqual(comparable(replyText(monitor.command(step.cmd))), comparable(step))
    })
})
