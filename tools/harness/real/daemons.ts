/** Runs real managers, OSDs and metadata servers for a quorum. Each is a child process and has a directory with its key. */
import assert from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { type CephPrograms, systemPrograms } from './ceph-release.ts'
import type { QuorumCluster } from './quorum-cluster.ts'

export type DaemonKind = 'mgr' | 'osd' | 'mds'

const CAPS: Readonly<Record<DaemonKind, readonly string[]>> = {
  mgr: ['mon', 'allow profile mgr', 'osd', 'allow *', 'mds', 'allow *'],
  osd: ['mon', 'allow profile osd', 'mgr', 'allow profile osd', 'osd', 'allow *'],
  mds: ['mon', 'allow profile mds', 'mgr', 'allow profile mds', 'osd', 'allow *', 'mds', 'allow *'],
}

// A manager loads every module that it finds, and these take most of the time.
const UNUSED_MODULES =
  'cephadm dashboard diskprediction_local influx insights k8sevents mirroring prometheus rook test_orchestrator'

/** Lines of ceph.conf that daemons need. An OSD keeps its data in memory. */
export const DAEMON_SETTINGS: readonly string[] = [
  'osd data = $run_dir/osd.$id',
  'mgr data = $run_dir/mgr.$id',
  'mds data = $run_dir/mds.$id',
  'osd objectstore = memstore',
  'memstore device bytes = 1073741824',
  `mgr disabled modules = ${UNUSED_MODULES}`,
  'mon tick interval = 1',
]

export class Daemons {
  private readonly cluster: QuorumCluster
  private readonly programsOf: (kind: DaemonKind, id: string) => CephPrograms
  private readonly children = new Map<string, ChildProcess>()

  /** `programsOf` gives the Ceph release of each daemon, by default the system's. */
  constructor(
    cluster: QuorumCluster,
    programsOf: (kind: DaemonKind, id: string) => CephPrograms = () => systemPrograms,
  ) {
    this.cluster = cluster
    this.programsOf = programsOf
  }

  private directoryOf(kind: DaemonKind, id: string): string {
    return join(this.cluster.directory, `${kind}.${id}`)
  }

  private argsOf(kind: DaemonKind, id: string, more: readonly string[]): readonly string[] {
    return [
      ...[
        '-c',
        this.cluster.conf,
        '-i',
        id,
        '--keyring',
        join(this.directoryOf(kind, id), 'keyring'),
        ...more,
      ],
    ]
  }

  /** Makes a daemon's directory, and its key unless it has one. */
  make(kind: DaemonKind, id: string): void {
    const directory = this.directoryOf(kind, id)
    mkdirSync(directory, { recursive: true })
    const keyring = join(directory, 'keyring')
    this.cluster.ok(['auth', 'get-or-create', `${kind}.${id}`, ...CAPS[kind], '-o', keyring])
  }

  /**
   * Makes an OSD with an empty store, in place of a destroyed one with that id. `secrets` is the input of `osd new -i`.
   */
  makeOsd(id: string, options: readonly string[] = [], secrets?: string): void {
    const uuid = randomUUID()
    const input = secrets === undefined ? [] : ['-i', '-']
    this.cluster.ok(['osd', 'new', uuid, id, ...input], secrets)
    rmSync(this.directoryOf('osd', id), { recursive: true, force: true })
    this.make('osd', id)
    const args = this.argsOf('osd', id, ['--mkfs', '--osd-uuid', uuid, ...options])
    execFileSync(...this.programsOf('osd', id)('ceph-osd', args), { stdio: 'ignore' })
  }

  /** The command that runs a daemon in the foreground. */
  command(kind: DaemonKind, id: string, options: readonly string[] = []): ReturnType<CephPrograms> {
    return this.programsOf(kind, id)(`ceph-${kind}`, this.argsOf(kind, id, ['-f', ...options]))
  }

  start(kind: DaemonKind, id: string, options: readonly string[] = []): void {
    this.children.set(`${kind}.${id}`, spawn(...this.command(kind, id, options), { stdio: 'ignore' }))
  }

  kill(kind: DaemonKind, id: string, signal: NodeJS.Signals = 'SIGKILL'): void {
    this.children.get(`${kind}.${id}`)?.kill(signal)
  }

  /** Resolves when the daemon's process has exited. */
  async ended(kind: DaemonKind, id: string): Promise<void> {
    const child = this.children.get(`${kind}.${id}`)
    if (child !== undefined && child.exitCode === null && child.signalCode === null) await once(child, 'exit')
  }

  stop(): void {
    for (const child of this.children.values()) child.kill('SIGKILL')
  }
}

const POLL_MS = 300

/** Waits until `holds`; `seen` gives the text to show on failure. */
export const until = async (
  what: string,
  holds: () => boolean,
  seen: () => string,
  timeoutMs = 90_000,
): Promise<void> => {
  const end = Date.now() + timeoutMs
  while (!holds()) {
    assert.ok(Date.now() < end, `still not: ${what}\n${seen()}`)
    await new Promise((wake) => setTimeout(wake, POLL_MS))
  }
}
