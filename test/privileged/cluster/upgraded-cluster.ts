/** A cluster of Ceph 16 with three monitors, a manager, two OSDs, an MDS and a writing client, whose programs can be replaced. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import { type CephRelease, cephReleases, runProgram } from '#tools/harness/real/ceph-release.ts'
import { DAEMON_SETTINGS, type DaemonKind, Daemons } from '#tools/harness/real/daemons.ts'
import { wholeQuorum } from '#tools/harness/real/mon-status.ts'
import { type MonitorProgram, type QuorumCluster, startQuorum } from '#tools/harness/real/quorum-cluster.ts'

const WAIT_MS = 300_000
export const STEP_MS = 4 * WAIT_MS
export const IDS = { mgr: ['x'], osd: ['0', '1'], mds: ['x'] } as const
export const KINDS = ['mgr', 'osd', 'mds'] as const
const DAEMONS = KINDS.flatMap((kind) => IDS[kind].map((id) => [kind, id] as const))

const SETTINGS = [
  ...DAEMON_SETTINGS,
  'osd pool default size = 2',
  'osd pool default pg autoscale mode = off',
  // memstore saves its objects only in an orderly shutdown.
  'osd fast shutdown = false',
  'mgr initial modules = iostat',
  'mgr stats period = 1',
  'mds beacon grace = 120',
  'mon client hunt interval max multiple = 1',
  'monclave probation max = 1',
  'mon backup path = $run_dir/backups',
  'mon backup min avail = 0',
]

export const installed = (major: number): CephRelease =>
  expectDefined(
    cephReleases().find(({ version }) => version.startsWith(`${major}.`)),
    `the programs of Ceph ${major}, which tools/ci/ceph-root fetches`,
  )

const startClient = ({ programs }: CephRelease, conf: string, mode: 'commands' | 'data') => {
  const args = [join(import.meta.dirname, 'upgrade-client.py'), conf, mode]
  const child = spawn(...programs('/usr/bin/python3', args), { stdio: ['pipe', 'pipe', 'inherit'] })
  const exit = once(child, 'exit')
  const lines: AsyncIterator<string, undefined> = createInterface(child.stdout)[Symbol.asyncIterator]()
  return {
    ask: async (line: string): Promise<unknown> => {
      child.stdin.write(`${line}\n`)
      return JSON.parse(expectDefined((await lines.next()).value, `a reply of the ${mode} client to ${line}`))
    },
    end: async (): Promise<void> => {
      child.stdin.end()
      assert.deepEqual(await exit, [0, null])
    },
    kill: () => void child.kill('SIGKILL'),
  }
}

export class UpgradedCluster {
  readonly quorum: QuorumCluster
  monitors: readonly string[]
  /** The release with which programs start from now on. */
  packages = installed(16)
  private readonly daemons: Daemons
  private commands: ReturnType<typeof startClient>
  private writer: ReturnType<typeof startClient> | undefined
  private writtenCount = 0

  constructor(port: number, monitor: MonitorProgram) {
    this.quorum = startQuorum(port, [monitor, monitor, monitor], SETTINGS)
    this.monitors = this.quorum.names
    this.daemons = new Daemons(this.quorum, () => this.packages.programs)
    this.commands = startClient(this.packages, this.quorum.conf, 'commands')
  }

  async populate(): Promise<void> {
    for (const [kind, id] of DAEMONS) {
      if (kind === 'osd') this.daemons.makeOsd(id)
      else this.daemons.make(kind, id)
      this.daemons.start(kind, id)
    }
    for (const pool of ['data', 'meta', 'files']) await this.ok('osd pool create', { pool, pg_num: 2 })
    await this.ok('osd pool application enable', { pool: 'data', app: 'rbd' })
    await this.ok('fs new', { fs_name: 'home', metadata: 'meta', data: 'files' })
    for (const [kind, id] of DAEMONS) await this.untilBack(kind, id, undefined)
    await this.logIn()
  }

  /** Sends a command as a manager's module does, without the checks of the `ceph` program. */
  async send(
    prefix: string,
    args: object = {},
  ): Promise<readonly [code: number, output: string, text: string]> {
    return (await this.commands.ask(JSON.stringify({ prefix, ...args }))) as [number, string, string]
  }

  async ok(prefix: string, args: object = {}): Promise<string> {
    const [code, output, text] = await this.send(prefix, args)
    assert.equal(code, 0, `${prefix}: ${text}`)
    return output
  }

  /** Repeats a command until it succeeds with an output that matches. */
  async until(prefix: string, pattern: Pick<RegExp, 'test'> = /^/, args: object = {}): Promise<void> {
    for (const end = Date.now() + WAIT_MS; ;) {
      const [code, output, text] = await this.send(prefix, args)
      if (code === 0 && pattern.test(output)) return
      assert.ok(Date.now() < end, `${prefix}: ${output}${text}`)
      await sleep(500)
    }
  }

  shell(line: string): string {
    const { directory, conf } = this.quorum
    return runProgram(this.packages.programs, 'sh', [
      '-ec',
      `cd ${directory}; export CEPH_CONF=${conf}; ${line}`,
    ])
  }

  async restartMonitors(names = this.monitors, as?: MonitorProgram): Promise<void> {
    this.quorum.kill(names, 'SIGTERM')
    for (const name of names) {
      if (as !== undefined) this.quorum.replace(name, as)
      this.quorum.start(name)
    }
    await wholeQuorum(this.quorum.adminSocket, this.monitors, WAIT_MS)
  }

  /** The command that shows a daemon at work, and a pattern that captures a number that changes at each start. */
  private signOfLife(kind: DaemonKind, id: string): readonly [prefix: string, pattern: RegExp] {
    if (kind === 'osd') return ['osd dump', new RegExp(`^osd\\.${id} up .*up_from (\\d+)`, 'm')]
    return kind === 'mds'
      ? ['fs dump', /\{0:(\d+)\} state up:active/]
      : ['mgr dump', /"active_gid": ?(\d+)[^]*"available": ?true/]
  }

  private async untilBack(kind: DaemonKind, id: string, before: string | undefined): Promise<void> {
    const [prefix, pattern] = this.signOfLife(kind, id)
    await this.until(prefix, { test: (output) => ![before, undefined].includes(pattern.exec(output)?.[1]) })
  }

  private async stopDaemon(kind: DaemonKind, id: string): Promise<string | undefined> {
    const [prefix, pattern] = this.signOfLife(kind, id)
    const before = pattern.exec(await this.ok(prefix))?.[1]
    // An MDS or manager has no state of its own.
    this.daemons.kill(kind, id, kind === 'osd' ? 'SIGTERM' : 'SIGKILL')
    await this.daemons.ended(kind, id)
    return before
  }

  async restart(kind: DaemonKind, id: string): Promise<void> {
    const before = await this.stopDaemon(kind, id)
    this.daemons.start(kind, id)
    await this.untilBack(kind, id, before)
    await this.until('pg stat', /^(\d+) pgs: \1 active\+clean;/)
  }

  /** Stops every daemon and client, and starts them again, so that no open session hides a lock-out. */
  async restartAll(monitor?: MonitorProgram): Promise<void> {
    await this.stopWriter()
    const before: (string | undefined)[] = []
    for (const [kind, id] of DAEMONS) before.push(await this.stopDaemon(kind, id))
    await this.restartMonitors(this.monitors, monitor)
    for (const [kind, id] of DAEMONS) this.daemons.start(kind, id)
    for (const [i, [kind, id]] of DAEMONS.entries()) await this.untilBack(kind, id, before[i])
    await this.logIn()
  }

  async stopWriter(): Promise<void> {
    if (this.writer === undefined) return
    await this.checkData()
    await this.writer.end()
    this.writer = undefined
  }

  /** Replaces the clients with new ones. */
  async logIn(): Promise<void> {
    await this.stopWriter()
    this.commands.kill()
    this.commands = startClient(this.packages, this.quorum.conf, 'commands')
    this.writer = startClient(this.packages, this.quorum.conf, 'data')
    await this.checkData()
  }

  async checkData(): Promise<void> {
    const count = Number(await this.writer?.ask('check'))
    assert.ok(count > this.writtenCount, `${count} objects, and ${this.writtenCount} before`)
    this.writtenCount = count
  }

  keyringOf(entity: string): string {
    return join(this.quorum.directory, entity.startsWith('client.') ? '' : entity, 'keyring')
  }

  /** The entities with keys of type aes, client.admin last. */
  async weakEntities(): Promise<readonly string[]> {
    const health = await this.ok('health', { detail: 'detail' })
    const names = health.match(/(?<=entity )\S+(?= using insecure)/g) ?? []
    return names.toSorted((a, b) => Number(a === 'client.admin') - Number(b === 'client.admin'))
  }

  stop(): void {
    this.commands.kill()
    this.writer?.kill()
    this.daemons.stop()
    this.quorum.stop()
  }
}
