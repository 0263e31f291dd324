/** Operators' procedures with real monitors and Ceph's offline tools. `make differential` draws more of them, and compares with ceph-mon. */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { queryAdminSocket } from '#io/admin/client.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { RealDeployment } from '#tools/differential/deployment.ts'
import { compareProcedures, runProcedures } from '#tools/differential/procedures.ts'
import { Operator } from '#tools/harness/procedures.ts'
import { Random } from '#tools/harness/random.ts'
import { cephReleases } from '#tools/harness/real/ceph-release.ts'

const PORT = firstPort(import.meta.filename)

describe("operators' procedures", function () {
  this.timeout(900_000)
  const releases = cephReleases()
  const [system] = releases

  for (const ceph of releases)
    it(`leave a single monitor intact after the repair by ceph-kvstore-tool ${ceph.version}, but not after a later loss of its log`, async () => {
      const site = new RealDeployment(ceph, 'ours', PORT)
      const operator = new Operator(site, new Random(1), ['a'])
      const store = join(site.directory, 'mon.a', 'store.db')
      try {
        await site.found(['a'])
        await operator.judge()
        await site.stop(['a'], 'kill')
        await site.runTool('a', 'destructive-repair')
        await site.start(['a'])
        await operator.judge()
        await site.stop(['a'], 'kill')
        for (const name of readdirSync(store)) if (name.endsWith('.log')) rmSync(join(store, name))
        await site.start(['a'])
        const abstains = (): boolean =>
          readFileSync(join(site.directory, 'mon.a.log'), 'utf8').includes('its file is missing')
        assert.ok(await site.waitFor(() => Promise.resolve(abstains())))
        const isBlocked = async (): Promise<boolean> => {
          const reply = await queryAdminSocket(join(site.directory, 'mon.a.asok'), {
            prefix: 'mon_status',
            format: 'json',
          })()
          return E.isRight(reply) && reply.right.includes('"abstaining":["a"]')
        }
        assert.ok(await site.waitFor(isBlocked))
        assert.deepEqual((await site.viewOf('a'))?.quorum, [])
      } finally {
        await site.end(false)
      }
    })

  it('end with one quorum, the intended monmap and every write', async function () {
    if (system === undefined) this.skip()
    const { passed, failure } = await runProcedures({ ceph: system, seed: 1, length: 3 }, 'ours', PORT)
    assert.deepEqual([passed.length, failure], [3, undefined])
  })

  it('end as with ceph-mon, or better @nightly', async function () {
    if (system === undefined) this.skip()
    assert.ok(await compareProcedures({ ceph: system, seed: 1, length: 3 }, 4, 4, PORT))
  })
})
