/** The rbd and CephFS clients of a running Linux kernel; kernel-client.sh has the checks. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'

const TIMEOUT_MS = 1_800_000

const script = (...args: string[]): string => {
  const { status, stdout, stderr } = spawnSync(join(import.meta.dirname, 'kernel-client.sh'), args, {
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
  })
  assert.equal(status, 0, `${args.join(' ')}: ${stdout}${stderr}`)
  return stdout
}

describe("Debian's Linux kernel in QEMU @nightly", function () {
  this.timeout(2 * TIMEOUT_MS)

  it('maps images and mounts file systems in each ms_mode, while monitors and daemons fail', () => {
    const directory = mkdtempSync(join(tmpdir(), 'kernel-'))
    script('make', join(directory, 'guest'))
    assert.match(
      script('run', join(directory, 'guest'), join(directory, 'cluster'), resolve('bin/ceph-mon')),
      /^61 passed, 0 failed$/m,
    )
    // After a failure its logs are kept.
    rmSync(directory, { recursive: true })
  })
})
