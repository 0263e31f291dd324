import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { testOptions } from '#tools/harness/service/context.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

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

describe('an erasure-coded pool in the trash of release 20', () => {
  const KEPT = '.trash.1.archive'
  let harness: ReturnType<typeof freshOsdmap>
  const run = (prefix: string, fields: Record<string, unknown>) => harness.command({ prefix, ...fields })
  const create = (pool: string, profile: string, more = {}) =>
    run('osd pool create', {
      pool,
      pg_num: 8,
      autoscale_mode: 'off',
      pool_type: 'erasure',
      erasure_code_profile: profile,
      ...more,
    })
  const remove = (pool: string) =>
    run('osd pool rm', { pool, pool2: pool, yes_i_really_really_mean_it: true })
  const rules = (): readonly string[] => [...harness.state.map.crush.ruleNames.values()].slice(1)
  const NOTE = /the cause is in the trash: '\.trash\.1\.archive'/

  beforeEach(() => {
    harness = freshOsdmap({
      release: RELEASE.tentacle,
      options: testOptions({
        mon_allow_pool_delete: 'true',
        monclave_pool_trash: '3600',
        mon_max_pg_per_osd: '20',
      }),
    })
    for (const name of ['osd', 'host'])
      run('osd erasure-code-profile set', { name, profile: ['k=2', 'm=1', `crush-failure-domain=${name}`] })
    assert.equal(create('archive', 'osd').code, 0)
  })

  it('leaves the name of its rule to a new pool, and can still be restored', () => {
    remove('archive')
    assert.equal(create('archive', 'host').code, 0)
    assert.match(run('osd crush rule dump', { name: 'archive' }).data.toString(), /"type": "host"/)
    assert.equal(run('osd pool rename', { srcpool: KEPT, destpool: 'old' }).code, 0)
    assert.deepEqual(rules(), [KEPT, 'archive'])
  })

  it('gets the name of its rule back when it is restored', () => {
    remove('archive')
    run('osd pool rename', { srcpool: KEPT, destpool: 'archive' })
    assert.deepEqual(rules(), ['archive'])
  })

  it('leaves a rule as it is until its last pool is removed', () => {
    create('second', 'osd', { rule: 'archive' })
    remove('archive')
    assert.deepEqual(rules(), ['archive'])
    remove('second')
    assert.deepEqual(rules(), ['.trash.2.archive'])
    for (const pool of ['.trash.2.second', KEPT]) remove(pool)
    assert.deepEqual(rules(), [])
  })

  it('is named by each refusal that it causes', () => {
    remove('archive')
    const override = { name: 'osd', profile: ['k=3', 'm=1'], force: true, yes_i_really_mean_it: true }
    assert.match(run('osd erasure-code-profile set', override).text, NOTE)
    assert.match(run('osd erasure-code-profile rm', { name: 'osd' }).text, NOTE)
    assert.match(run('osd crush rule rm', { name: KEPT }).text, NOTE)
    assert.match(create('large', 'osd', { rule: KEPT, pg_num: 16 }).text, NOTE)
    assert.doesNotMatch(create('huge', 'osd', { rule: KEPT, pg_num: 64 }).text, /trash/)
    run('osd crush rule rename', { srcname: KEPT, dstname: 'archive' })
    assert.match(create('archive', 'host').text, NOTE)
  })
})
