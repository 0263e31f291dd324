/** Only in `make check-cluster`. */
import assert from 'node:assert/strict'
import { runWithDaemons } from '../differential/with-daemons.ts'
import { cephReleases } from './ceph-release.ts'
import { firstPort } from './ports.ts'

for (const ceph of cephReleases())
  describe(`OSDs and an MDS of ${ceph.version} under random commands`, () => {
    it('do not abort', async () => {
      const setting = { ceph, port: firstPort(import.meta.filename), isStretched: false }
      assert.deepEqual(await runWithDaemons(setting, 1, 300), [])
    })
  })
