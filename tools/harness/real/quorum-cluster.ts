/**
 * A quorum on loopback for tests: each monitor is ours or Debian's own, started and stopped as scripts do it, with
 * v2-only addresses unless a test asks for others. All files are in one temporary directory. Unlike src/toolkit/launch/,
 * it makes the keyring and the monmap with Ceph's own tools, and runs the monitors as daemons.
 *
 * `-m ADDRESS` does not make the stock client use that monitor: it reads the monmap there and then connects to any
 * monitor. Commands for one monitor are sent by stock-client.py, which connects until that monitor has the session.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { decodeMonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { decoded } from '../decoded.ts'
import { type CephPrograms, type CephRelease, systemPrograms } from './ceph-release.ts'
import { hasEnded, lastLines, waitForEnd } from './process-end.ts'
import { type CommandResult, startStockClient, type StockClient } from './stock-client.ts'

export type Implementation = 'ours' | 'real'

/** Monclave, the system's own Ceph, or another release of Ceph. */
export type MonitorProgram = Implementation | CephPrograms

export interface QuorumCluster {
  readonly directory: string
  readonly conf: string
  readonly names: readonly string[]
  /** Runs the stock client, which connects to any monitor. */
  readonly ceph: (args: readonly string[], input?: string) => CommandResult
  /** Output of a command that must succeed. */
  readonly ok: (args: readonly string[], input?: string) => string
  /** The same, with the client connected to monitor `mon`. */
  readonly okAt: (mon: string, args: readonly string[]) => Promise<string>
  readonly start: (name: string) => void
  /** Where the monitor listens, or will listen once it has been added: IP:PORT, as `mon add` takes it. */
  readonly addressOf: (name: string) => string
  /** Makes the store of one more monitor, with the map that the quorum has now. */
  readonly makeFurther: (name: string, as: MonitorProgram) => void
  /** Sends SIGKILL or another signal, to several monitors at once. After SIGKILL and SIGTERM it waits for their end. */
  readonly kill: (names: string | readonly string[], signal?: NodeJS.Signals) => void
  readonly log: (name: string) => string
  /** The last lines of its log, if `start` has started this monitor, and it has exited without `kill`. */
  readonly whyExited: (name: string) => string | undefined
  readonly dataDirectory: (name: string) => string
  readonly adminSocket: (name: string) => string
  /** The program of monitor `name`, or of `as` if given, and its arguments. */
  readonly program: (name: string, as?: MonitorProgram) => readonly [program: string, args: readonly string[]]
  /** From its next start on, monitor `name` runs another program on the same data directory. */
  readonly replace: (name: string, as: MonitorProgram) => void
  /** Kills all monitors and removes their directory, unless `keep` is set. */
  readonly stop: (options?: { readonly keep: boolean }) => void
}

/** How the monmap of a new cluster is made: the Ceph release whose monmaptool is used, and its arguments. */
export interface MonmapMaker {
  readonly programs: CephPrograms
  readonly args: readonly string[]
  /** The release that the finished monmap names instead of that of monmaptool, which can set only its own. */
  readonly release?: number
}

/** The monmap of a cluster of `release` that clients of any release can use. */
export const monmapMaker = ({ version, programs }: CephRelease): MonmapMaker => {
  const major = Number.parseInt(version, 10)
  const ciphers = [
    ...['--auth-service-cipher', 'aes'],
    ...['--auth-allowed-ciphers', 'aes,aes256k'],
    ...['--auth-preferred-cipher', 'aes'],
  ]
  return { programs, args: ['--set-min-mon-release', String(major), ...(major < 19 ? [] : ciphers)] }
}

const PACIFIC: MonmapMaker = { programs: systemPrograms, args: ['--set-min-mon-release', '16'] }

/** Which protocols the monitors' addresses name. */
export type Protocols = 'v2' | 'v1' | 'both'

/** The first v1 port, from the first of the cluster. */
export const LEGACY_PORT_OFFSET = 5

const OURS = resolve(import.meta.dirname, '../../../bin/ceph-mon')
/**
 * Tests and benchmarks inject one fault after another, and expect a fast failover each time. A single monitor does not get the option, so
 * that its `config diff` can be compared with Ceph's.
 */
const FORGET_STALLS = '--default-monclave-probation-max=1'
const NAMES = ['a', 'b', 'c', 'd', 'e']
const CLIENT_TIMEOUT_MS = 60_000
const RESTART_MS = 10_000

const run = (command: string, args: readonly string[]): string =>
  execFileSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] })

const output = (args: readonly string[], { code, stdout, stderr }: CommandResult): string => {
  if (code !== 0) throw new Error(`ceph ${args.join(' ')} exited with ${String(code)}: ${stderr}`)
  return stdout
}

/** Makes and starts the monitors; the first address is `port`, which must be below the ephemeral range. */
export const startQuorum = (
  port: number,
  implementations: readonly MonitorProgram[],
  settings: readonly string[] = [],
  protocols: Protocols = 'v2',
  monmap = PACIFIC,
): QuorumCluster => {
  const cluster = makeQuorum(port, implementations, settings, [], protocols, monmap)
  for (const name of cluster.names) cluster.start(name)
  return cluster
}

/**
 * Makes the monitors and does not start them; `mkfsArgs` are added to those of `--mkfs`. With both protocols, the v1
 * ports begin LEGACY_PORT_OFFSET above the others. With one protocol, `port` may be a function that gives each IP:PORT.
 */
export const makeQuorum = (
  port: number | ((rank: number) => string),
  implementations: readonly MonitorProgram[],
  settings: readonly string[] = [],
  mkfsArgs: readonly string[] = [],
  protocols: Protocols = 'v2',
  monmap = PACIFIC,
): QuorumCluster => {
  const directory = mkdtempSync(join(tmpdir(), 'quorum-'))
  const at = (name: string): string => join(directory, name)
  const names = NAMES.slice(0, implementations.length)
  const ipPort = (i: number): string => (typeof port === 'number' ? `127.0.0.1:${port + i}` : port(i))
  const addr = (i: number): string =>
    protocols === 'both'
      ? `[v2:${ipPort(i)},v1:${ipPort(i + LEGACY_PORT_OFFSET)}]`
      : `${protocols}:${ipPort(i)}`
  const fsid = randomUUID()
  writeFileSync(
    at('ceph.conf'),
    [
      '[global]',
      `fsid = ${fsid}`,
      `mon host = ${names.map((_, i) => addr(i)).join(' ')}`,
      `keyring = ${at('keyring')}`,
      `run dir = ${directory}`,
      `admin socket = ${directory}/$cluster-$name.asok`,
      `log file = ${directory}/$name.log`,
      `mon data = ${directory}/mon.$id`,
      `crash dir = ${directory}/crash`,
      `pid file = ${directory}/$name.pid`,
      `mon cluster log file = ${directory}/$cluster.log`,
      // For the other daemons of the cluster.
      `ms bind msgr1 = ${protocols !== 'v2'}`,
      'setuser match path =',
      'osd pool default size = 1',
      'osd pool default min size = 1',
      'osd crush chooseleaf type = 0',
      'mon allow pool size one = true',
      'mon allow pool delete = true',
      'mon warn on pool no redundancy = false',
      'auth allow insecure global id reclaim = false',
      // No warnings about the disk of the test machine.
      'mon data avail warn = 1',
      'mon data avail crit = 0',
      ...settings,
      '',
    ].join('\n'),
  )
  run('ceph-authtool', ['-C', at('keyring'), '--gen-key', '-n', 'mon.', '--cap', 'mon', 'allow *'])
  const adminCaps = ['mon', 'osd', 'mds', 'mgr'].flatMap((service) => ['--cap', service, 'allow *'])
  run('ceph-authtool', [at('keyring'), '--gen-key', '-n', 'client.admin', ...adminCaps])
  const addresses = names.flatMap((name, i) => ['--addv', name, addr(i)])
  run(
    ...monmap.programs('monmaptool', [
      '--create',
      '--fsid',
      fsid,
      ...monmap.args,
      ...addresses,
      at('monmap'),
    ]),
  )
  if (monmap.release !== undefined)
    writeFileSync(
      at('monmap'),
      monMapBytes({ ...decoded(decodeMonMap, readFileSync(at('monmap'))), minMonRelease: monmap.release }),
    )
  const made = new Map(names.map((name, i) => [name, implementations[i]]))
  const program: QuorumCluster['program'] = (name, as = made.get(name)) => {
    const args = ['-c', at('ceph.conf'), '-i', name]
    if (as === 'ours') return [OURS, made.size > 1 ? [...args, FORGET_STALLS] : args]
    return typeof as === 'function' ? as('ceph-mon', args) : ['ceph-mon', args]
  }
  const started = new Set<string>()
  const start = (name: string): void => {
    run(...program(name))
    started.add(name)
  }
  let client: StockClient | undefined
  const adminSocket = (name: string): string => at(`ceph-mon.${name}.asok`)
  const pidOf = (name: string): number => Number(readFileSync(at(`mon.${name}.pid`), 'utf8'))
  const ceph: QuorumCluster['ceph'] = (args, input) => {
    const done = spawnSync('ceph', ['-c', at('ceph.conf'), '--connect-timeout', '60', ...args], {
      encoding: 'utf8',
      timeout: CLIENT_TIMEOUT_MS,
      maxBuffer: Infinity,
      ...(input === undefined ? {} : { input }),
    })
    return { code: done.status, stdout: done.stdout, stderr: done.stderr }
  }
  const mkfs = (name: string, path: string): void => {
    const [command, base] = program(name)
    run(command, [...base, '--mkfs', '--monmap', path, '--keyring', at('keyring'), ...mkfsArgs])
  }
  for (const name of names) mkfs(name, at('monmap'))
  return {
    directory,
    conf: at('ceph.conf'),
    names,
    ceph,
    ok: (args, input) => output(args, ceph(args, input)),
    okAt: async (mon, args) => {
      client ??= startStockClient()
      return output(args, await client.run(['-c', at('ceph.conf')], args, adminSocket(mon)))
    },
    start,
    addressOf: (name) => ipPort(NAMES.indexOf(name)),
    replace: (name, as) => {
      made.set(name, as)
    },
    makeFurther: (name, as) => {
      made.set(name, as)
      const current = at(`monmap.${name}`)
      output(['mon', 'getmap'], ceph(['mon', 'getmap', '-o', current]))
      mkfs(name, current)
    },
    kill: (doomed, signal = 'SIGKILL') => {
      const pids = [doomed].flat().map(pidOf)
      for (const name of [doomed].flat()) started.delete(name)
      for (const pid of pids) process.kill(pid, signal)
      if (signal === 'SIGKILL' || signal === 'SIGTERM') pids.forEach(waitForEnd)
    },
    log: (name) => readFileSync(at(`mon.${name}.log`), 'utf8'),
    whyExited: (name) =>
      started.has(name) && (!existsSync(at(`mon.${name}.pid`)) || hasEnded(pidOf(name)))
        ? `mon.${name} has exited:\n${lastLines(at(`mon.${name}.log`))}`
        : undefined,
    dataDirectory: (name) => at(`mon.${name}`),
    adminSocket,
    program,
    stop: ({ keep } = { keep: false }) => {
      client?.stop()
      for (const name of made.keys())
        try {
          process.kill(pidOf(name), 'SIGKILL')
        } catch {
          // It has exited already.
        }
      if (!keep) rmSync(directory, { recursive: true, force: true })
    },
  }
}

interface QuorumStatus {
  readonly election_epoch: number
  readonly quorum_names: readonly string[]
  readonly quorum_leader_name: string
}

/** Waits until exactly `names` are in the quorum; returns its status. */
export const waitForQuorum = async (
  cluster: QuorumCluster,
  names: readonly string[] = cluster.names,
  timeoutMs = 60_000,
): Promise<QuorumStatus> => {
  const until = Date.now() + timeoutMs
  const whyExited = (): string | undefined => names.map(cluster.whyExited).find((why) => why !== undefined)
  for (;;) {
    // A monitor whose addresses have changed exits too, and starts again by itself.
    const why = whyExited() && (await sleep(RESTART_MS).then(whyExited))
    if (why !== undefined) throw new Error(why)
    const { code, stdout } = cluster.ceph(['quorum_status'])
    if (code === 0) {
      const status = JSON.parse(stdout) as QuorumStatus
      if (status.quorum_names.join() === names.join()) return status
    }
    if (Date.now() > until) throw new Error(`no quorum of ${names.join()} within ${timeoutMs} ms: ${stdout}`)
    await sleep(300)
  }
}

/** Lines of a monitor's log that tell of damage. RocksDB prints a counter num_single_delete_mismatches at every compaction. */
export const damageInLog = (cluster: QuorumCluster, name: string): readonly string[] =>
  cluster
    .log(name)
    .split('\n')
    .filter((line) =>
      /(?<!num_single_delete_)mismatch|FAILED ceph_assert|bad crc|failed to decode/i.test(line),
    )
