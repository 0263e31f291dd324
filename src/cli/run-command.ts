/** The command line of `monclave run`. */
import { Command, Option } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { resolve } from 'node:path'
import { shellQuote } from '../base/shell-quote.ts'
import { CRYPTO_TYPE, cryptoTypeName, cryptoTypeOfName } from '../codec/type/crypto-type.ts'
import { RELEASE, releaseOfName } from '../codec/type/release.ts'
import { parseSize } from '../config/parse-number.ts'
import { RELEASE_NAMES } from '../map/release.ts'
import { createBackgroundScreen, runInBackground } from './background.ts'
import { DEFAULT_DIRECTORY } from '../client/ceph-command.ts'
import { findFreePortBase } from '../launch/cluster-location.ts'
import { MONITORS_MAX, type ClusterSpec } from '../launch/local-cluster.ts'
import type { OsdStore } from '../launch/create-daemons.ts'
import { poolsProblem } from '../launch/pools.ts'
import { parseSettings } from '../launch/settings.ts'
import { withSimulation } from '../launch/simulated-kind.ts'
import { runCluster } from './run-cluster.ts'
import { createScreen } from '../launch/screen.ts'
import { deleteOnExit } from '../launch/watchdog.ts'

const STDOUT = 1
const STDERR = 2
const KEY_TYPES = [CRYPTO_TYPE.aes, CRYPTO_TYPE.aes256k].map(cryptoTypeName)

interface RunArguments {
  readonly dir: string
  readonly monitors?: string
  readonly port?: string
  readonly release?: string
  readonly keyType?: string
  readonly osds?: string
  readonly managers?: string
  readonly metadataServers?: string
  readonly rgw?: boolean
  readonly simulate?: string
  readonly like?: string
  readonly set?: readonly string[]
  readonly pool?: readonly string[]
  readonly osdStore: OsdStore['kind']
  readonly osdSize: string
  readonly cephRoot?: string
  readonly monclaveTrace?: string
  readonly monclaveRecorder?: string
  readonly detach?: boolean
  /** Set in the process that --detach starts. */
  readonly detached?: boolean
}

const collect = (value: string, earlier: readonly string[] = []): readonly string[] => [...earlier, value]

/** Builds the command, which passes its exit code to `finish`. */
export const runCommand = (finish: (code: number) => void): Command =>
  new Command('run')
    .summary('start a cluster on this machine, until Ctrl-C or beside a command')
    .description(
      'start a cluster on this machine and keep it running until Ctrl-C\n\n' +
        'monclave run -- COMMAND... starts a cluster, runs the command with CEPH_CONF set, stops the cluster, and exits ' +
        'with the command’s exit code. Without --dir, that cluster is temporary and uses free ports.',
    )
    .argument('[command...]', 'a command to run beside the cluster, after --')
    .option('-d, --dir <directory>', 'directory of the cluster', DEFAULT_DIRECTORY)
    .option('-n, --monitors <number>', 'number of monitors of a new cluster (default: 3)')
    .option('-p, --port <port>', 'first port of a new cluster (default: 3300)')
    .addOption(new Option('--release <name>', 'Ceph release of a new cluster').choices(RELEASE_NAMES))
    .addOption(
      new Option(
        '--key-type <type>',
        'key type of a new cluster; programs older than 20.2.4 support only aes (default: that of the release)',
      ).choices(KEY_TYPES),
    )
    .option('--set <name=value>', 'an option for the cluster’s ceph.conf; may be repeated', collect)
    .option('--pool <name[:application]>', 'a pool to create; may be repeated', collect)
    .option('--rgw', 'start Ceph’s S3 gateway, and set AWS_ENDPOINT_URL and the keys for the command')
    .option('--osds <number>', 'number of Ceph’s own OSDs')
    .option(
      '--simulate <number>',
      'number of simulated OSDs of a new cluster; they store no objects (see monclave simulate)',
    )
    .option(
      '--like <path>',
      'simulate the OSDs and pools of a cluster, from any input of monclave whatif --from',
    )
    .option('--managers <number>', 'number of managers (default: one if there are OSDs)')
    .option(
      '--metadata-servers <number>',
      'number of metadata servers; the first one also creates a file system',
    )
    .addOption(
      new Option('--osd-store <kind>', 'how new OSDs store data; memstore loses it when the OSD is killed')
        .choices(['bluestore', 'memstore'])
        .default('bluestore'),
    )
    .option('--osd-size <bytes>', 'size of a new OSD; it uses disk space only as needed', '10G')
    .addOption(
      new Option(
        '--ceph-root <directory>',
        'use the daemons of the Ceph installed in this root directory',
      ).env('CEPH_ROOT'),
    )
    .option(
      '--monclave-trace <directory>',
      'record traces of the monitors in this directory, for the conformance check',
    )
    .option(
      '--monclave-recorder <directory>',
      'keep the last events of the monitors in this directory, for monclave replay',
    )
    .option('--detach', 'run in the background; return when the cluster can be used (see monclave stop)')
    .addOption(new Option('--detached').hideHelp())
    .action(async (userCommand: readonly string[], args: RunArguments, command: Command) => {
      if (userCommand.length === 0) finish(await run(args))
      else if (args.detach === true) command.error('error: --detach cannot be combined with a command')
      else if (command.getOptionValueSource('dir') !== 'default') finish(await run(args, userCommand))
      else finish(await runTemporary(args, userCommand))
    })

/** Runs the user's command with a cluster that is deleted afterwards. */
const runTemporary = async (args: RunArguments, userCommand: readonly string[]): Promise<number> => {
  const dir = mkdtempSync(resolve(tmpdir(), 'monclave-'))
  const onDeleted = deleteOnExit(dir)
  try {
    const port =
      args.port ?? String(await findFreePortBase(parseOptionalNumber(args.monitors) ?? MONITORS_MAX))
    return await run({ ...args, dir, port }, userCommand, true)
  } finally {
    rmSync(dir, { recursive: true, force: true })
    onDeleted()
  }
}

const run = async (
  args: RunArguments,
  userCommand?: readonly string[],
  isTemporary = false,
): Promise<number> => {
  const directory = resolve(args.dir)
  // With a user command, our own messages go to stderr, so that stdout has only that command's output.
  const terminal = createScreen(userCommand === undefined ? STDOUT : STDERR, () => process.stdout.columns)
  if (args.detach === true)
    return runInBackground(
      process.argv.slice(2).map((arg) => (arg === '--detach' ? '--detached' : arg)),
      directory,
      terminal,
    )
  const { screen, onReady } =
    args.detached === true
      ? createBackgroundScreen(directory)
      : { screen: terminal, onReady: () => undefined }
  const refuse = (why: string): number => {
    screen.print(why)
    return 1
  }
  const size = parseSize(args.osdSize)
  if (E.isLeft(size)) return refuse(`--osd-size ${args.osdSize}: ${size.left}`)
  const kind = kindOf(args)
  if (kind === undefined) return refuse('--key-type aes256k needs --release tentacle')
  const { set = [], pool: pools = [] } = args
  const settings = parseSettings(set)
  if (E.isLeft(settings)) return refuse(settings.left)
  const problem = poolsProblem(pools)
  if (problem !== undefined) return refuse(problem)
  const daemons = {
    mgr: parseOptionalNumber(args.managers),
    osd: parseOptionalNumber(args.osds),
    mds: parseOptionalNumber(args.metadataServers),
    rgw: args.rgw === true,
  }
  const simulation = { simulate: parseOptionalNumber(args.simulate), like: args.like }
  const fullKind = withSimulation(directory, { ...kind, settings: settings.right }, simulation, daemons)
  if (E.isLeft(fullKind)) return refuse(fullKind.left)
  return runCluster({
    isTemporary,
    pools,
    directory,
    command: userCommand,
    needsAll: userCommand !== undefined || args.detached === true,
    onReady,
    howToStop: args.detached === true ? `monclave stop --dir ${shellQuote(directory)}` : 'Ctrl-C',
    kind: fullKind.right,
    monitors: parseOptionalNumber(args.monitors),
    port: parseOptionalNumber(args.port),
    daemons,
    cephRoot: toAbsolutePath(args.cephRoot),
    store: { kind: args.osdStore, bytes: size.right },
    traceDirectory: toAbsolutePath(args.monclaveTrace),
    recorderDirectory: toAbsolutePath(args.monclaveRecorder),
    screen,
  })
}

/** Returns the release and key type of a new cluster; undefined if the release does not support the key type. */
const kindOf = ({ release, keyType }: RunArguments): ClusterSpec | undefined => {
  const supportsAes256k = (releaseOfName(release ?? '') ?? RELEASE.unknown) >= RELEASE.tentacle
  const type = cryptoTypeOfName(keyType ?? '') ?? (supportsAes256k ? CRYPTO_TYPE.aes256k : CRYPTO_TYPE.aes)
  return type === CRYPTO_TYPE.aes256k && !supportsAes256k ? undefined : { release, keyType: type }
}

const toAbsolutePath = (path: string | undefined): string | undefined =>
  path === undefined || path === '' ? undefined : resolve(path)

// Parses an optional numeric argument. Non-numeric text becomes NaN, which the command rejects later.
const parseOptionalNumber = (text: string | undefined): number | undefined =>
  text === undefined ? undefined : Number(text)
