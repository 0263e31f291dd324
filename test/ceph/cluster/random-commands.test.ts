/** Real OSDs and an MDS survive random monitor commands. */
import assert from 'node:assert/strict'
import { runWithDaemons } from '#tools/differential/with-daemons.ts'
import { cephReleases } from '#tools/harness/real/ceph-release.ts'
import { firstPort } from '../support/ports.ts'

for (const ceph of cephReleases())
  describe(`OSDs and an MDS of ${ceph.version} under random commands`, () => {
    it('do not abort', async () => {
      const setting = { ceph, port: firstPort(import.meta.filename), isStretched: false }
      assert.deepEqual(await runWithDaemons(setting, 1, 300), [])
    })
  })
