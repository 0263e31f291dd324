import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { releaseInfoOf } from '#ceph/map/release.ts'
import { createdByFiles, readCreatedBy } from '#daemon/start/created-by.ts'

it('a data directory records its first version and its creation time from release 18 on', () => {
  assert.deepEqual(createdByFiles(releaseInfoOf(RELEASE.pacific), 0), [])
  const directory = mkdtempSync(join(tmpdir(), 'created-by-'))
  for (const [name, text] of createdByFiles(releaseInfoOf(RELEASE.reef), Date.UTC(2026, 0, 2)))
    writeFileSync(join(directory, name), text)
  const fields = new Map(readCreatedBy(directory))
  rmSync(directory, { recursive: true })
  assert.match(fields.get('ceph_version_when_created') ?? '', /^ceph version 18\./)
  assert.equal(fields.get('created_at'), '2026-01-02T00:00:00.000000Z')
})
