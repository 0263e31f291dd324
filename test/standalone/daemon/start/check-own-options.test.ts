import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { loadOptions } from '#daemon/conf/load-options.ts'
import { parseMonArguments } from '#daemon/conf/mon-arguments.ts'
import { ownOptionProblems } from '#daemon/start/check-own-options.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe("a mistake in one of Monclave's own options", () => {
  const directory = mkdtempSync(join(tmpdir(), 'own-options-'))
  after(() => rmSync(directory, { recursive: true }))

  const problems = (conf: string, ...words: readonly string[]): string => {
    const path = join(directory, 'ceph.conf')
    writeFileSync(path, conf)
    const args = parseMonArguments(['-i', 'a', '-c', path, ...words])
    assert.ok(E.isRight(args))
    const loaded = loadOptions(args.right, {})
    assert.ok(E.isRight(loaded))
    return ownOptionProblems(args.right, loaded.right).join('\n')
  }

  for (const [conf, words, expected] of [
    ['[mon]\nmonclave_pool_trash = 1d', [], /ceph\.conf: monclave_pool_trash cannot be '1d'/],
    ['[mon.a]\nmon backup interval = hourly', [], /mon_backup_interval cannot be 'hourly'/],
    [
      '[global]\nmonclave pool thrash = 60',
      [],
      /no option monclave_pool_thrash; the nearest is monclave_pool_trash$/,
    ],
    ['[global]\nmonclave-pool-trash = 60', [], /the nearest is monclave_pool_trash$/],
    ['[mon]\nmon_backup_intervall = 3600', [], /the nearest is mon_backup_interval$/],
    ['[mon]\nmon_backup_dir = /mnt', [], /no option mon_backup_dir/],
    ['[mon]\nmon_bakcup_interval = 3600', [], /the nearest is mon_backup_interval$/],
    ['[mon]\nmonclve_pool_trash = 60', [], /the nearest is monclave_pool_trash$/],
    ['[mon]\nmon_backup_interval =', [], /mon_backup_interval cannot be '' \(it is empty/],
    ['', ['--mon-backup-intervall=60'], /the nearest is mon_backup_interval$/],
    ['[osd]\nmonclave_pool_trash = 60', [], /has no effect under \[osd\]; move it to \[mon\]/],
    ['[mon]\nmonclave_metrics_addr = 192.0.2.1:9284', [], /set monclave_metrics_token/],
    ['[mon]\nmonclave_metrics_addr = localhost', [], /neither a port nor IP:PORT/],
    ['[mon]\nmonclave_ceph_version = 20.2.4', [], /the whole line that `ceph-mon --version` prints/],
    ['', ['--monclave-lease=2'], /monclave_lease cannot be '2' \(.*exceeds maximum/],
    ['', ['--default-monclave-silence=0'], /monclave_silence cannot be '0'/],
    ['', ['--monclave-silense=2'], /the nearest is monclave_silence$/],
    ['', ['--monclave-pool-trash'], /monclave_pool_trash needs a value/],
  ] as const)
    it(`keeps a monitor from starting: ${JSON.stringify(conf || words[0])}`, () => {
      assert.match(problems(conf, ...words), expected)
    })

  it("is not seen in Ceph's options, or in the section of another monitor", () => {
    const conf = '[global]\nmon_lease = long\nnonsense = 1\n[mon.b]\nmonclave_future = 1\n'
    assert.equal(problems(conf, '--mon-lease=x', '--monclave-pool-trash=60'), '')
  })

  it('is refused by the configuration database, and if it is forced, keeps no monitor from starting', () => {
    const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
    quorum.startAll()
    const set = (who: string, name: string, value: string, force = false) =>
      quorum.ask(0, { prefix: 'config set', who, name, value, force })
    for (const [who, name, value, expected] of [
      ['osd', 'monclave_pool_trash', '60', /set it for mon, not for osd/],
      ['mon', 'monclave_metrics_token', 'a', /is not stored: .* only from ceph\.conf/],
      ['mon', 'mon_backup_path', '/srv', /is not stored: .* only from ceph\.conf/],
      ['mon', 'monclave_accept_older_osdmap', 'all', /a list of OSD ids/],
    ] as const) {
      const { code, text } = set(who, name, value)
      assert.deepEqual([code, expected.test(text)], [-22, true], text)
    }
    assert.equal(set('mon', 'monclave_pool_trash', '1d', true).code, 0)
    quorum.crash(0)
    quorum.start(0)
    assert.equal(quorum.ask(0, { prefix: 'status' }).code, 0)
  })
})
