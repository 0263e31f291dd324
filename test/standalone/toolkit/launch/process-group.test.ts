import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startDetached } from '#toolkit/launch/process/child-process.ts'
import { ProcessGroup } from '#toolkit/launch/process/process-group.ts'

/** What is printed when one of two monitors exits after it has logged `line`. */
const reportAfter = async (line: string): Promise<string> => {
  const directory = mkdtempSync(join(tmpdir(), 'process-group-'))
  const log = join(directory, 'log')
  writeFileSync(log, `${line}\n`)
  const other = startDetached(['sleep', '300'], ['ignore', 'ignore', 'ignore'])
  try {
    return await new Promise((resolve) => {
      const group = new ProcessGroup(resolve, (name) => `Start ${name} again.`)
      group.keep({ name: 'mon.a', log, start: () => other })
      group.keep({ name: 'mon.b', log, start: () => startDetached(['true'], ['ignore', 'ignore', 'ignore']) })
    })
  } finally {
    other.kill()
    rmSync(directory, { recursive: true })
  }
}

describe('the report about a monitor that has exited', () => {
  it('says how to start it again', async () =>
    assert.match(
      await reportAfter('out of memory'),
      /out of memory\nThe others continue. Start mon.b again.$/,
    ))

  it('does not if the monitor was removed', async () =>
    assert.match(
      await reportAfter('this monitor was removed from the monmap'),
      /^mon.b has exited.*\n.*from the monmap$/,
    ))
})

describe('monitors that the group itself has killed', () => {
  it('are neither reported nor counted as lost, even before the group is stopped', async () => {
    const printed: string[] = []
    const group = new ProcessGroup((text) => printed.push(text))
    const child = startDetached(['sleep', '300'], ['ignore', 'ignore', 'ignore'])
    group.keep({ name: 'mon.a', log: '/dev/null', start: () => child })
    const exited = once(child, 'exit')
    group.killAll()
    await exited
    assert.deepEqual([printed, group.hasLostMonitors], [[], false])
  })
})
