/**
 * The only monitor of a cluster with two OSDs and CephFS is lost. A seed selects what has changed since the backup, what is down,
 * what the operator types, and the order of the starts. The operator does what the plan and the health checks advise, and then every
 * acknowledged object and file must be there.
 *
 * DRILL_SEEDS="1 2 3" runs these seeds with the oldest and the newest installed release of Ceph. DRILL_EPOCHS is the number
 * of osdmaps for `many epochs`.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type CephRelease, cephReleases } from '#tools/harness/real/ceph-release.ts'
import { Daemons, until } from '#tools/harness/real/daemons.ts'
import {
  monmapMaker,
  type QuorumCluster,
  startQuorum,
  waitForQuorum,
} from '#tools/harness/real/quorum-cluster.ts'
import { MONCLAVE, startVault, type Vault } from '#test/ceph/support/disaster-tools.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { WORKING_SETTINGS } from '#test/ceph/support/working-cluster.ts'

const SETTINGS = [
  // ceph-objectstore-tool of 20.2.4 cannot mount a memstore.
  ...WORKING_SETTINGS.filter((line) => !line.includes('memstore')),
  'bluestore block size = 3G',
  'mon backup path = $run_dir/backups',
  'mon backup min avail = 0',
  'paxos propose interval = 0.01',
  'paxos min wait = 0.005',
  'osd mclock skip benchmark = true',
  'osd mon shutdown timeout = 1',
]
const CHOICES = [
  'vault',
  'new pool',
  'second rank',
  'stale OSD',
  'all down',
  '--osd',
  'flags',
  'osd.1 first',
  'many epochs',
  'late return',
] as const
type Choice = (typeof CHOICES)[number]
/** More than running OSDs give, and than an OSD may lag when it boots. */
const MANY = '50'
const EPOCHS = process.env['DRILL_EPOCHS'] ?? MANY
const CLIENT_MS_MAX = 150_000 + 100 * Number(EPOCHS)
const OSDS = ['0', '1']
const MDSS = ['x', 'y']

const drawn = (seed: string): readonly Choice[] =>
  CHOICES.filter((_, i) => createHash('sha256').update(seed).digest().readUInt8(i) < 128)

class Drill {
  private readonly cluster: QuorumCluster
  private readonly daemons: Daemons
  private readonly has: (choice: Choice) => boolean
  private readonly places = ['old', '/0']
  private withOsd: boolean
  private vault: Vault | undefined

  constructor(release: CephRelease, choices: readonly Choice[]) {
    this.has = (choice) => choices.includes(choice)
    this.withOsd = this.has('--osd')
    this.cluster = startQuorum(
      firstPort(import.meta.filename),
      ['ours'],
      SETTINGS,
      'v2',
      monmapMaker(release),
    )
    this.daemons = new Daemons(this.cluster, () => release.programs)
    const tool = release.programs('/usr/bin/ceph-objectstore-tool', []).flat()
    writeFileSync(this.at('ceph-objectstore-tool'), `#!/bin/sh\nexec '${tool.join("' '")}' "$@"\n`, {
      mode: 0o755,
    })
  }

  async run(): Promise<void> {
    try {
      await this.build()
      await this.change()
      await this.loseAndRestore()
      await this.startAll()
      this.client('check', 'new')
    } finally {
      this.vault?.kill()
      this.daemons.stop()
      this.cluster.stop()
    }
  }

  private async build(): Promise<void> {
    await waitForQuorum(this.cluster)
    for (const id of OSDS) this.daemons.makeOsd(id)
    for (const id of OSDS) this.daemons.start('osd', id)
    for (const id of MDSS) this.daemons.make('mds', id)
    for (const id of MDSS) this.daemons.start('mds', id)
    await this.see('osd stat', / 2 up/)
    for (const pool of ['old', 'meta', 'data']) this.ok(`osd pool create ${pool} 4`)
    this.ok('fs new home meta data')
    await this.see('mds stat', /up:active.* 1 up:standby/)
    this.client('write', 'old')
    if (this.has('vault')) this.vault = startVault(this.cluster, this.at('vault'))
    else this.ok('tell mon.a backup')
  }

  private async change(): Promise<void> {
    if (this.has('stale OSD')) {
      await this.stopOsds(['1'])
      await this.see('osd stat', / 1 up/)
    }
    if (this.has('new pool')) {
      this.ok('osd pool create newer 4')
      this.places.push('newer')
    }
    if (this.has('second rank')) {
      this.ok('fs set home max_mds 2 --yes-i-really-mean-it')
      await this.see('mds stat', /up:active.*up:active/)
      this.places.push('/1')
    }
    this.client('write', 'new')
    if (this.has('many epochs')) this.client('epochs', EPOCHS)
    await this.vault?.catchUp()
    this.vault?.kill()
  }

  private async loseAndRestore(): Promise<void> {
    this.cluster.kill('a')
    rmSync(this.cluster.dataDirectory('a'), { recursive: true, maxRetries: 5 })
    if (this.has('all down')) {
      for (const id of MDSS) this.daemons.kill('mds', id)
      await this.stopOsds(OSDS)
    } else {
      const plan = this.plan(false)
      assert.match(plan, /^OSDs +[12] of|does not send the osdmaps after/m)
      this.withOsd ||= plan.includes('add --osd')
      if (this.withOsd) await this.stopOsds(['0'])
    }
    this.restore(this.withOsd)
    if (this.has('flags')) this.client('flags', '20')
  }

  private async startAll(): Promise<void> {
    const isLate = this.has('stale OSD') && this.has('late return')
    const present = isLate ? ['0'] : OSDS
    const stopped = present.filter(
      (id) => this.has('all down') || (id === '0' ? this.withOsd : this.has('stale OSD')),
    )
    const state = (id: string): string =>
      this.cluster.ceph(['--admin-daemon', this.at(`ceph-osd.${id}.asok`), 'status']).stdout
    const health = (): string => this.ok('health detail')
    for (const id of this.has('osd.1 first') ? stopped.toReversed() : stopped) {
      this.daemons.start('osd', id)
      await until(`the boot of osd.${id}`, () => /"(?:booting|active)"/.test(state(id)), health)
      if (id !== '1' || !this.has('stale OSD')) continue
      // The read may wait, but must not be stale.
      const args = ['-c', this.cluster.conf, '-p', 'old', 'get', 'o0', '-']
      assert.notEqual(spawnSync('rados', args, { encoding: 'utf8', timeout: 5000 }).stdout, 'old')
    }
    const isBehind = (): boolean => health().includes('MON_OSDMAP_OLDER_THAN_OSD')
    const areActive = (ids: readonly string[]): boolean => ids.every((id) => state(id).includes('"active"'))
    const awaitsOnlyLate = (): boolean => isLate && /UNCONFIRMED.*\n +osd\.1\n/.test(health())
    await until('a verdict', () => isBehind() || awaitsOnlyLate() || areActive(present), health)
    if (isBehind()) {
      this.cluster.kill('a')
      await this.stopOsds(['0'])
      this.restore(true)
      this.daemons.start('osd', '0')
    }
    if (isLate) {
      this.ok('config-key rm monclave/unconfirmed')
      this.client('epochs', MANY)
      this.daemons.start('osd', '1')
    }
    await until('both OSDs', () => areActive(OSDS), health)
    if (this.has('all down')) for (const id of MDSS) this.daemons.start('mds', id)
  }

  private restore(withOsd: boolean): void {
    assert.match(this.plan(withOsd, '--yes'), /is restored/)
    this.cluster.start('a')
  }

  private plan(withOsd: boolean, ...flags: readonly string[]): string {
    const args = [
      ...['restore', '--id', 'a', '-c', this.cluster.conf, ...flags],
      ...(this.vault === undefined ? [] : [this.at('vault'), '--key', this.vault.key]),
      ...(withOsd ? ['--osd', this.at('osd.0')] : []),
      ...(this.has('second rank') && this.has('all down') ? ['--ranks', 'home=2'] : []),
    ]
    const env = { ...process.env, PATH: `${this.cluster.directory}:${process.env['PATH'] ?? ''}` }
    const { stdout, stderr } = spawnSync(MONCLAVE, args, { encoding: 'utf8', env })
    return stdout + stderr
  }

  private async stopOsds(ids: readonly string[]): Promise<void> {
    for (const id of ids) this.daemons.kill('osd', id, 'SIGTERM')
    for (const id of ids) await this.daemons.ended('osd', id)
  }

  private client(verb: string, text: string): void {
    const args = [join(import.meta.dirname, 'drill-client.py'), this.cluster.conf, verb, text, ...this.places]
    const { status, stderr } = spawnSync('/usr/bin/python3', args, {
      encoding: 'utf8',
      timeout: CLIENT_MS_MAX,
    })
    if (status !== 0)
      assert.fail(`${verb} ${text}: ${stderr}${this.ok('health detail')}${this.ok('mds stat')}`)
  }

  private see(line: string, pattern: RegExp): Promise<void> {
    return until(
      pattern.source,
      () => pattern.test(this.ok(line)),
      () => this.ok(line),
    )
  }

  private ok(line: string): string {
    return this.cluster.ok(line.split(' '))
  }

  private at(name: string): string {
    return join(this.cluster.directory, name)
  }
}

describe('a restore drill', function () {
  this.timeout(4 * CLIENT_MS_MAX)
  for (const [which, index, usual] of [
    ['oldest', 0, '13 34'],
    ['newest', -1, '38'],
  ] as const)
    for (const seed of (process.env['DRILL_SEEDS'] ?? usual).trim().split(/\s+/))
      it(`loses nothing with the ${which} release and seed ${seed}: ${drawn(seed).join(', ')}`, async function () {
        const release = haveCeph() ? cephReleases().at(index) : undefined
        if (release === undefined) this.skip()
        await new Drill(release, drawn(seed)).run()
      })
})
