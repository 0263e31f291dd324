/** A cluster of one release, with one of Ceph's monitors and OSDs with BlueStore, whose monitor the tests destroy. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdirSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { type CephRelease, pathWith, runProgram } from '#tools/harness/real/ceph-release.ts'
import { DAEMON_SETTINGS, type DaemonKind, Daemons, until } from '#tools/harness/real/daemons.ts'
import { monmapMaker, type QuorumCluster, startQuorum } from '#tools/harness/real/quorum-cluster.ts'

const SETTINGS = [
  ...DAEMON_SETTINGS,
  'osd objectstore = bluestore',
  'bluestore block size = 2147483648',
  'bdev aio max queue depth = 64',
  'osd op queue = wpq',
  'osd op num shards = 1',
  'osd pool default size = 2',
  'osd pool default pg num = 2',
  'osd pool default pg autoscale mode = off',
  'paxos propose interval = 0.1',
  'mon client hunt interval max multiple = 1',
  'mds reconnect timeout = 5',
]
const WAIT_MS = 300_000

export class LostCluster {
  readonly quorum: QuorumCluster
  readonly daemons: Daemons
  readonly env: NodeJS.ProcessEnv
  private readonly release: CephRelease

  constructor(port: number, release: CephRelease, settings: readonly string[] = []) {
    this.release = release
    this.quorum = startQuorum(
      port,
      [release.programs],
      [...SETTINGS, ...settings],
      'v2',
      monmapMaker(release),
    )
    this.daemons = new Daemons(this.quorum, () => release.programs)
    mkdirSync(this.at('bin'))
    const PATH = `${pathWith(release.programs, this.at('bin'))}:${resolve('bin')}`
    this.env = { ...process.env, CEPH_CONF: this.quorum.conf, PATH }
  }

  at(name: string): string {
    return join(this.quorum.directory, name)
  }

  /** All output of a line of the shell, which must end with `code`. */
  shell(line: string, code = 0): string {
    const options = { cwd: this.quorum.directory, env: this.env, timeout: WAIT_MS }
    const { status, stdout, stderr } = spawnSync('bash', ['-c', line], { ...options, encoding: 'utf8' })
    assert.equal(status, code, `${line}\n${stdout}${stderr}`)
    return stdout + stderr
  }

  ceph(line: string): string {
    return this.quorum.ok(line.split(' '))
  }

  /** Runs a client of the cluster's release. */
  client(program: string, args: readonly string[], input?: string): string {
    return runProgram(
      this.release.programs,
      'env',
      [`CEPH_CONF=${this.quorum.conf}`, program, ...args],
      input,
    )
  }

  until(what: string, command: string, pattern: RegExp): Promise<void> {
    return until(
      what,
      () => pattern.test(this.ceph(command)),
      () => this.ceph('status'),
      WAIT_MS,
    )
  }

  /** `names` are such as `osd.0`. */
  private static parts(names: readonly string[]): readonly (readonly [DaemonKind, string])[] {
    const kinds = ['osd', 'mgr', 'mds'] as const
    return names.map((name) => [
      kinds.find((kind) => name.startsWith(kind)) ?? assert.fail(name),
      name.slice(4),
    ])
  }

  /** Creates and starts daemons. The key of each that is no OSD is also saved as NAME.keyring. */
  create(names: readonly string[]): void {
    for (const [kind, id] of LostCluster.parts(names)) {
      if (kind === 'osd') this.daemons.makeOsd(id)
      else this.daemons.make(kind, id)
      if (kind !== 'osd') this.shell(`cp ${kind}.${id}/keyring ${kind}.${id}.keyring`)
      this.daemons.start(kind, id)
    }
  }

  start(names: readonly string[]): void {
    for (const [kind, id] of LostCluster.parts(names)) this.daemons.start(kind, id)
  }

  async kill(names: readonly string[]): Promise<void> {
    for (const [kind, id] of LostCluster.parts(names)) this.daemons.kill(kind, id)
    for (const [kind, id] of LostCluster.parts(names)) await this.daemons.ended(kind, id)
  }

  destroyMonitor(): void {
    this.quorum.kill('a')
    rmSync(this.quorum.dataDirectory('a'), { recursive: true, maxRetries: 5 })
  }

  stop(): void {
    this.daemons.stop()
    this.quorum.stop()
  }
}
