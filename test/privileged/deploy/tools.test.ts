/** Deployment tools create, start and check monitors: tools/ has the command lines and files of each. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { haveNamespaces } from '../namespaces.ts'

const MACHINE = join(import.meta.dirname, 'machine.sh')
const NAMESPACES = ['--mount', '--net', '--pid', '--mount-proc', '--fork', '--kill-child']

describe('a monitor is deployed in the same way as by', () => {
  before(function () {
    if (!haveNamespaces()) this.skip()
  })
  for (const script of readdirSync(join(import.meta.dirname, 'tools')).filter((name) => name.endsWith('.sh')))
    it(script.replace('.sh', ''), () => {
      const command = [MACHINE, 'bash', `/mnt/test/privileged/deploy/tools/${script}`]
      const { status, stderr } = spawnSync('unshare', [...NAMESPACES, ...command], { encoding: 'utf8' })
      assert.equal(status, 0, stderr)
    })
})
