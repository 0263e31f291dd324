import assert from 'node:assert/strict'
import { RELEASE } from '../../../../src/codec/type/release.ts'
import { testOptions } from '../../../../tools/harness/service/context.ts'
import { freshOsdmap } from '../../../../tools/harness/service/transcript.ts'

describe('the trash for pools', () => {
  const KEPT = '.trash.1.photos'
  let harness: ReturnType<typeof freshOsdmap>
  let before: string
  const names = (): string => harness.command({ prefix: 'osd pool ls' }).data.toString()
  const details = (): string =>
    harness
      .command({ prefix: 'osd pool ls', detail: 'detail' })
      .data.toString()
      .replace(/last_change \d+/, '')
  const remove = (pool: string): string =>
    harness.command({ prefix: 'osd pool rm', pool, pool2: pool, yes_i_really_really_mean_it: true }).text
  const wait = (seconds: number): void => {
    harness.wait(1000 * seconds)
    harness.tick()
  }

  beforeEach(() => {
    harness = freshOsdmap({
      release: RELEASE.reef,
      options: testOptions({ mon_allow_pool_delete: 'true', monclave_pool_trash: '3600' }),
    })
    harness.command({ prefix: 'osd pool create', pool: 'photos', pg_num: 8 })
    harness.command({ prefix: 'osd pool application enable', pool: 'photos', app: 'rbd' })
    before = details()
    assert.equal(
      remove('photos'),
      `pool 'photos' removed to the trash; to undo that: ceph osd pool rename ${KEPT} photos`,
    )
  })

  it('keeps a pool, inaccessible to clients, until its retention time is over', () => {
    wait(3590)
    assert.match(details(), /'\.trash\.1\.photos'.*\beio\b/)
    wait(20)
    assert.equal(names(), '')
  })

  it('prints a command that can be copied to a shell', () => {
    harness.command({ prefix: 'osd pool create', pool: 'old photos', pg_num: 8 })
    assert.match(remove('old photos'), /ceph osd pool rename '\.trash\.2\.old photos' 'old photos'$/)
  })

  it('restores a renamed pool unchanged and permanently', () => {
    harness.command({ prefix: 'osd pool rename', srcpool: KEPT, destpool: 'photos' })
    wait(7200)
    assert.equal(details(), before)
  })

  it('deletes a pool that is removed a second time', () => {
    remove(KEPT)
    assert.equal(names(), '')
  })

  it('does not delete a pool with nodelete', () => {
    harness.command({ prefix: 'osd pool set', pool: KEPT, var: 'nodelete', val: 'true' })
    wait(7200)
    assert.equal(names(), `${KEPT}\n`)
  })
})
