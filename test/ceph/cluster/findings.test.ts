/** Runs the scripts of docs/reference/findings.md with every available release: each script reproduces its finding in the releases that it names. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { FINDINGS } from '#tools/docs/findings-page.ts'
import { cephReleases, pathWith } from '#tools/harness/real/ceph-release.ts'
import { firstPort } from '../support/ports.ts'

const PORT = firstPort(import.meta.filename)
const NOT_SHOWN = 3

for (const { version, programs } of cephReleases())
  describe(`findings in ${version} @nightly`, () => {
    let directory: string
    let PATH: string

    // The scripts call Ceph's programs by name, so those of this release come first in PATH.
    before(() => {
      directory = mkdtempSync(join(tmpdir(), 'findings-'))
      PATH = pathWith(programs, directory)
    })
    after(() => {
      rmSync(directory, { recursive: true })
    })

    for (const { title, script, releases } of FINDINGS) {
      const isSeen = releases.includes(Number.parseInt(version, 10))
      it(isSeen ? title : `not in this release: ${title}`, () => {
        const run = () =>
          spawnSync(script, { env: { ...process.env, PATH, PORT: String(PORT) }, encoding: 'utf8' })
        // A script depends on the timing of Ceph's elections, and may not get as far as its verdict. A verdict is never tried again.
        const first = run()
        const hasVerdict = first.status === 0 || first.status === NOT_SHOWN
        if (!hasVerdict) console.log(`      no verdict, so once more: ${first.stderr.trim()}`)
        const { status, stdout, stderr } = hasVerdict ? first : run()
        assert.equal(status, isSeen ? 0 : NOT_SHOWN, stdout + stderr)
      })
    }
  })
