import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nodeOptions } from '../../../src/launch/reused-process.ts'

const TRIED = [20, 22, 24, 26]
const UNTRIED = 28

describe('the options with which Node.js is started', () => {
  const folder = mkdtempSync(join(tmpdir(), 'node-options-'))
  const node = join(folder, 'node')

  before(() => {
    mkdirSync(join(folder, 'bin'))
    cpSync('bin/ceph-mon', join(folder, 'bin/ceph-mon'))
    mkdirSync(join(folder, 'dist/cli'), { recursive: true })
    writeFileSync(join(folder, 'dist/cli/ceph-mon-main.cjs'), '')
  })

  after(() => {
    rmSync(folder, { recursive: true })
  })

  /** What `bin/ceph-mon` passes to a Node.js of this release, before the program. */
  const optionsOf = (major: number, heap = 'normal'): readonly string[] => {
    const script = `#!/bin/sh\nif [ "$1" = --version ]; then echo v${major}.1.0; else echo "$@"; fi\n`
    writeFileSync(node, script, { mode: 0o755 })
    const env = { ...process.env, MONCLAVE_NODE: node, MONCLAVE_HEAP: heap }
    const { stdout } = spawnSync(join(folder, 'bin/ceph-mon'), ['--help'], { env, encoding: 'utf8' })
    const words = stdout.trim().split(' ')
    assert.equal(words.at(-1), '--help')
    return words.slice(0, -2)
  }

  it('select a small heap only with MONCLAVE_HEAP=small', () => {
    for (const major of TRIED) {
      const sizes = optionsOf(major, 'small').filter((option) => option.includes('-size'))
      assert.deepEqual(sizes, ['--optimize-for-size', '--max-semi-space-size=1'])
      assert.ok(!optionsOf(major).includes('--optimize-for-size'))
    }
  })

  it('are known to every release that gets them', () => {
    for (const major of TRIED) {
      assert.ok(optionsOf(major).length > 0)
      assert.ok(nodeOptions(major).length > 0)
    }
    assert.deepEqual([optionsOf(UNTRIED), nodeOptions(UNTRIED)], [[], []])
  })
})
