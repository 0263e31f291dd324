/** The files of `monclave whatif --save` and `--from`, and the program's exit codes. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { fixture } from '#test/fixture/fixture.ts'
import { configFile, type Dumps, decodeSnapshot } from '#toolkit/whatif/dumps.ts'
import { predicted, recorded, recordedDumps, rehearsed } from './recorded.ts'

const json = (value: unknown): Buffer => Buffer.from(JSON.stringify(value))

describe('the dumps of a cluster', () => {
  for (const release of [16, 18, 20])
    it(`of release ${release} are read, with the objects that were written`, () => {
      const snapshot = recorded({}, release)
      const { pool, osds } = predicted('osd stat', { snapshot })
      assert.equal(rehearsed('osd stat', { snapshot }).release, release)
      assert.deepEqual([pool('erasure').stored.objects, pool('replicated').stored.objects], [801, 801])
      assert.deepEqual(new Set(osds.map(({ usage }) => usage?.total)), new Set([2 ** 31]))
    })

  it('keep only options of the monitors that cannot be secrets', () => {
    const dumped = [
      { section: 'global', name: 'mon_max_pg_per_osd', value: '300' },
      { section: 'mon', name: 'mon_max_pg_per_osd', value: '400' },
      { section: 'osd', name: 'mon_max_pg_per_osd', value: '500' },
      { section: 'global', name: 'osd_pool_default_size', value: '2', mask: 'host:a' },
      { section: 'global', name: 'rgw_keystone_admin_password', value: 'secret' },
      { section: 'global', name: 'mon_unknown', value: 'secret' },
      { section: 'mon', name: 'mon_cluster_log_file', value: 'secret' },
    ]
    const shown = [
      { name: 'mon_allow_pool_delete', value: 'true', source: 'file', overrides: [{ value: 'secret' }] },
      { name: 'mon_max_pg_per_osd', value: '250', source: 'mon' },
      { name: 'key', value: 'secret', source: 'cmdline' },
    ]
    assert.deepEqual(JSON.parse(String(configFile(json(dumped), json(shown)))), [
      { name: 'mon_max_pg_per_osd', value: '400' },
      { name: 'mon_allow_pool_delete', value: 'true' },
    ])
  })

  const damaged: readonly (readonly [Dumps, RegExp])[] = [
    [{ 'dumps.json': json({ version: 2 }) }, /^dumps.json cannot be read: its version is 2/],
    [{ osdmap: undefined }, /^osdmap is missing/],
    [{ osdmap: json({ epoch: 1 }) }, /^osdmap cannot be read: it is not the output of `ceph osd getmap`/],
    [{ pgmap: fixture('whatif/16/pgmap').subarray(0, 999) }, /^pgmap cannot be read: .*truncated/],
    [{ 'fs.json': Buffer.from('name: a') }, /^fs.json cannot be read: it is not JSON/],
    [
      { monmap: Buffer.from(fixture('whatif/16/monmap')).fill(7, 6, 22) },
      /^monmap is of cluster \S+, but osdmap is of/,
    ],
  ]
  for (const [changes, why] of damaged)
    it(`are refused with ${why.source}`, () => {
      const result = decodeSnapshot({ ...recordedDumps(), ...changes })
      assert.match(E.isLeft(result) ? result.left : '', why)
    })
})

describe('the exit code of monclave whatif', () => {
  for (const [line, code, said] of [
    ['out host1', 0, /^No data would become unavailable/m],
    ['down rack0 -f json', 1, /^\{"fsid":.*\}$/m],
    ['osd pool set erasure pg_num 64 --set mon_max_pg_per_osd=10', 2, /Error ERANGE/],
    ['osd pool rename erasure other', 4, /^Uncertain: .*\n {2}To settle it, .*\nCANNOT TELL/m],
    ['--each rack', 1, /^rack0 +UNAVAILABLE +kept +26 /m],
    ['--steps -', 0, /^> osd out 1\n[^]*^> status\n {2}not rehearsed/m],
    ['osd setcrushmap -i missing', 3, /^-i missing: /],
  ] as const)
    it(`is ${code} for \`${line}\``, () => {
      const args = ['bin/monclave', 'whatif', '--from', 'test/fixture/whatif/16', ...line.split(' ')]
      const { status, stdout, stderr } = spawnSync(process.execPath, args, {
        encoding: 'utf8',
        input: 'ceph osd out 1\nceph -s\n',
      })
      assert.match(stdout + stderr, said)
      assert.equal(status, code)
    })
})
