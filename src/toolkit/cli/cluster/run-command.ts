/** The command line of `monclave run`. */
import { Command, Option } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { shellQuote } from '#base/shell-quote.ts'
import { parseSize } from '#ceph/config/parse-number.ts'
import { RELEASE_NAMES } from '#ceph/map/release.ts'
import { DEFAULT_DIRECTORY } from '#toolkit/client/ceph-command.ts'
import { usesCephMon } from '#toolkit/launch/ceph/ceph-monitor.ts'
import { chooseCeph } from '#toolkit/launch/ceph/choose-ceph.ts'
import { existingDaemons } from '#toolkit/launch/daemon/local-daemons.ts'
import { chooseStore, type OsdStore } from '#toolkit/launch/daemon/osd-store.ts'
import { poolsProblem } from '#toolkit/launch/daemon/pools.ts'
import { overrideWarnings } from '#toolkit/launch/environment.ts'
import { deleteOnExit } from '#toolkit/launch/process/watchdog.ts'
import { createScreen, type Screen } from '#toolkit/launch/screen.ts'
import { parseSettings } from '#toolkit/launch/setting/settings.ts'
import { withSimulation } from '#toolkit/launch/simulated-kind.ts'
import { createTemporaryDirectory, KEPT_LOGS_MAX } from '#toolkit/launch/temporary-directory.ts'
import { keyTypeOption } from '../new-command.ts'
import { createBackgroundScreen, runInBackground } from './background.ts'
import {
  collect,
  type GatewayArguments,
  gatewayOf,
  hideSecretKeys,
  withGatewayOptions,
} from './gateway-arguments.ts'
import { waitingAncestors } from './parent.ts'
import { runCluster } from './run-cluster.ts'

const STDOUT = 1
const STDERR = 2
const OSD_SIZE_DEFAULT = '10G'

interface RunArguments extends GatewayArguments {
  readonly dir: string
  readonly monitors?: string
  readonly port?: string
  readonly release?: string
  readonly keyType?: string
  readonly osds?: string
  readonly managers?: string
  readonly metadataServers?: string
  readonly simulate?: string
  readonly like?: string
  readonly set?: readonly string[]
  readonly pool?: readonly string[]
  readonly osdStore?: OsdStore['kind']
  readonly osdSize?: string
  readonly cephRoot?: string
  readonly cephMon?: boolean
  readonly monclaveTrace?: string
  readonly monclaveRecorder?: string
  readonly detach?: boolean
  /** Set in the process that --detach starts. */
  readonly detached?: boolean
}

/** Builds the command, which passes its exit code to `finish`. */
export const runCommand = (finish: (code: number) => void): Command =>
  withGatewayOptions(describeCommand()).action(
    async (userCommand: readonly string[], args: RunArguments, command: Command) => {
      const empty = command.options.find((option) => command.getOptionValue(option.attributeName()) === '')
      if (empty !== undefined)
        command.error(`error: --${empty.name()} is empty; give a value, or leave it out`)
      if (userCommand.length === 0) finish(await run(args))
      else if (args.detach === true) command.error('error: --detach cannot be combined with a command')
      else if (command.getOptionValueSource('dir') !== 'default') finish(await run(args, userCommand))
      else finish(await runTemporary(args, userCommand))
    },
  )

const DESCRIPTION =
  'start a cluster on this machine and keep it running until Ctrl-C\n\n' +
  'monclave run -- COMMAND... starts a cluster, runs the command with CEPH_CONF set, stops the cluster, and exits ' +
  'with the command’s exit code. Without --dir, that cluster is temporary and uses free ports. After a failure its logs stay in TMPDIR, until ' +
  `${KEPT_LOGS_MAX} later clusters have failed.\n\n` +
  'SIGINT and SIGTERM are passed on to the command, which may clean up while the cluster still runs. A second signal, or ' +
  'SIGKILL, kills the command and the cluster. Processes that the command leaves are stopped too. If a whole container is killed, a directory monclave-… stays in TMPDIR.\n\n' +
  'Ceph’s programs are the first of these: those under --ceph-root, such as an unpacked container image; those with which the ' +
  'cluster has run before; the fetched ones of --release; the installed ones; without --release, the newest fetched ones.\n\n' +
  'The library’s names are accepted too: --folder, --port-base, --pools and --options.'

const describeCommand = (): Command =>
  new Command('run')
    .summary('start a cluster on this machine, until Ctrl-C or beside a command')
    .description(DESCRIPTION)
    .argument('[command...]', 'a command to run beside the cluster, after --')
    .option('-d, --dir <directory>', 'directory of the cluster', DEFAULT_DIRECTORY)
    .option('-n, --monitors <number>', 'number of monitors of a new cluster (default: 3)')
    .option(
      '-p, --port <port>',
      'first port of a new cluster, or 0 for free ports, also for a copy (default: 3300)',
    )
    .option(
      '--release <name>',
      `Ceph release of a new cluster: ${RELEASE_NAMES.join(', ')}, or its number (default: that of its daemons; see monclave fetch)`,
    )
    .addOption(keyTypeOption())
    .option(
      '--set <name=value>',
      'an option for the cluster’s ceph.conf, or mgr/MODULE/OPTION; may be repeated',
      collect,
    )
    .option('--pool <name[:application]>', 'a pool to create; may be repeated', collect)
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
      new Option(
        '--osd-store <kind>',
        'how new OSDs store data; memstore saves it only at a shutdown (default: bluestore)',
      ).choices(['bluestore', 'memstore']),
    )
    .option(
      '--osd-size <bytes>',
      `size of a new OSD; it uses disk space only as needed (default: ${OSD_SIZE_DEFAULT})`,
    )
    .option(
      '--ceph-root <directory>',
      'use the daemons and tools of the Ceph installed in this root directory (env: CEPH_ROOT)',
    )
    .option(
      '--ceph-mon',
      'create the cluster with the release’s own ceph-mon, as a control for Monclave’s monitor',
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

/** Runs the user's command with a cluster that is deleted afterwards. */
const runTemporary = async (args: RunArguments, userCommand: readonly string[]): Promise<number> => {
  const created = createTemporaryDirectory()
  if (E.isLeft(created)) {
    process.stderr.write(`${created.left}\n`)
    return 1
  }
  const { path: dir, remove, keepLogs } = created.right
  const onDeleted = deleteOnExit(dir)
  let cleanUp = remove
  try {
    return await run({ port: '0', ...args, dir }, userCommand, () => (cleanUp = keepLogs))
  } finally {
    cleanUp()
    onDeleted()
  }
}

/** Only a temporary cluster has `onFailure`. */
const run = async (
  args: RunArguments,
  userCommand?: readonly string[],
  onFailure?: () => void,
): Promise<number> => {
  // Before anything slow, during which one of them may be killed.
  const ancestors = waitingAncestors()
  const directory = resolve(args.dir)
  hideSecretKeys(args)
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
  const needsAll = userCommand !== undefined || args.detached === true
  const request = await requestOf(args, directory, needsAll, screen.print)
  if (E.isLeft(request)) {
    screen.printError(request.left)
    return 1
  }
  return runCluster({
    ...request.right,
    ancestors,
    directory,
    command: userCommand,
    isTemporary: onFailure !== undefined,
    needsAll,
    onReady,
    onFailure: onFailure ?? (() => undefined),
    howToStop: args.detached === true ? `monclave stop --dir ${shellQuote(directory)}` : 'Ctrl-C',
    monitors: parseOptionalNumber(args.monitors),
    port: parseOptionalNumber(args.port),
    traceDirectory: toAbsolutePath(args.monclaveTrace),
    recorderDirectory: toAbsolutePath(args.monclaveRecorder),
    screen,
  })
}

/** Checks the arguments that describe the cluster, before anything is created. Errors: a message for the user. */
const requestOf = async (
  args: RunArguments,
  directory: string,
  needsAll: boolean,
  print: Screen['print'],
) => {
  const { osdSize = OSD_SIZE_DEFAULT } = args
  const size = parseSize(osdSize)
  if (E.isLeft(size)) return E.left(`--osd-size ${osdSize}: ${size.left}`)
  const { set = [], pool: pools = [], release, keyType } = args
  const parsedSettings = parseSettings(set)
  if (E.isLeft(parsedSettings)) return parsedSettings
  const settings = parsedSettings.right
  const problem = poolsProblem(pools)
  if (problem !== undefined) return E.left(problem)
  const gatewayOptions = gatewayOf(args, directory)
  if (E.isLeft(gatewayOptions)) return gatewayOptions
  const gateway = gatewayOptions.right
  const daemons = {
    mgr: parseOptionalNumber(args.managers),
    osd: parseOptionalNumber(args.osds),
    mds: parseOptionalNumber(args.metadataServers),
    rgw: gateway !== undefined,
  }
  const simulation = { simulate: parseOptionalNumber(args.simulate), like: args.like }
  const cephRoot = toAbsolutePath(args.cephRoot ?? rootOfEnvironment(print))
  const named = { kind: args.osdStore, bytes: args.osdSize === undefined ? undefined : size.right }
  const features = [
    ...(args.monclaveTrace ? ['--monclave-trace'] : []),
    ...(args.monclaveRecorder ? ['--monclave-recorder'] : []),
  ]
  const isCephMon = usesCephMon(directory, args.cephMon, settings, features)
  if (E.isLeft(isCephMon)) return isCephMon
  const choice = await chooseCeph({
    cephMon: isCephMon.right,
    directory,
    release,
    keyType,
    cephRoot,
    daemons,
    settings,
    simulation,
    hasPools: pools.length > 0,
    store: named,
  })
  if (E.isLeft(choice)) return choice
  const ceph = choice.right
  const spec = { release: ceph.release, keyType: ceph.keyType, settings }
  const kind = withSimulation(directory, spec, simulation, daemons)
  if (E.isLeft(kind)) return kind
  if (needsAll && ceph.programs !== undefined && E.isLeft(ceph.programs)) return ceph.programs
  for (const note of [...ceph.notes, ...overrideWarnings(process.env)]) print(note)
  const store = chooseStore(existingDaemons({ directory }), named, {
    kind: 'bluestore',
    bluestore: size.right,
    memstore: size.right,
  })
  return E.right({
    kind: kind.right,
    pools,
    daemons,
    ceph,
    gateway,
    store,
    cephMon: isCephMon.right ? ceph : undefined,
  })
}

/** Ceph's own scripts use the same variable for their source tree. */
const rootOfEnvironment = (print: Screen['print']): string | undefined => {
  const root = process.env['CEPH_ROOT'] ?? ''
  if (root === '' || existsSync(join(root, 'usr'))) return root
  print(`CEPH_ROOT is ignored: ${root} has no directory usr, so it is not a root file system`)
  return undefined
}

const toAbsolutePath = (path: string | undefined): string | undefined =>
  path === undefined || path === '' ? undefined : resolve(path)

// Parses an optional numeric argument. Non-numeric text becomes NaN, which the command rejects later.
const parseOptionalNumber = (text: string | undefined): number | undefined =>
  text === undefined ? undefined : Number(text)
