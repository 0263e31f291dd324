import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { processesInProc, processesOfPs } from '#toolkit/launch/process/process-tree.ts'
import { linuxOnly } from '#tools/harness/linux-only.ts'

describe('the list of processes', () => {
  const own = (all: ReturnType<typeof processesOfPs>) => all.find(({ pid }) => pid === process.pid)

  linuxOnly('/proc').it('has this process and its parent', () => {
    assert.equal(own(processesInProc())?.parent, process.ppid)
  })

  it('is the same as that of ps, if ps is installed', function () {
    if (!existsSync('/bin/ps')) this.skip()
    assert.equal(own(processesOfPs())?.parent, process.ppid)
    if (process.platform === 'linux') assert.deepEqual(own(processesOfPs()), own(processesInProc()))
  })
})
