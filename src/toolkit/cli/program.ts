/** The `monclave` program: runs and inspects local clusters, and hosts the other subcommands. */
import { Command, Option } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { writeSync } from 'node:fs'
import { shellQuote } from '#base/shell-quote.ts'
import { printable } from '#base/text.ts'
import { MONCLAVE_VERSION } from '#io/version.ts'
import { exportOsdsCommand, rebuildCommand } from '../backup/rebuild/command.ts'
import { recoverCommand } from '../backup/recover/command.ts'
import { restoreCommand } from '../backup/restore/command.ts'
import { vaultCommand } from '../backup/vault/command.ts'
import { runsInItsDirectory, findCluster, isUnstartedCopy } from '../launch/local-cluster.ts'
import { directoryOf, directoryOption, launchedIn } from './cluster/cluster-directory.ts'
import { daemonCommands } from './cluster/daemon-command.ts'
import { envCommand } from './cluster/env-command.ts'
import { faultCommands } from './cluster/fault-commands.ts'
import { foreignClusterProblem } from './cluster/foreign-cluster.ts'
import { runCommand } from './cluster/run-command.ts'
import { awaitCluster, stopCluster } from './cluster/running-cluster.ts'
import { simulateCommand } from './cluster/simulate-command.ts'
import { showStatus } from './cluster/status.ts'
import { top } from './cluster/top.ts'
import { fetchCommand } from './fetch-command.ts'
import { newCommand } from './new-command.ts'
import { replayCommand } from './replay/command.ts'
import { runCeph, runDaemonCommand } from './run-ceph.ts'
import { storeCommand } from './store-command.ts'
import { whatifCommand } from './whatif/command.ts'

const STDOUT = 1
const STDERR = 2

// Writes a line and ignores errors: the reader may have closed the pipe.
export const write = (text: string, fd = STDOUT): void => {
  E.tryCatch(() => writeSync(fd, `${printable(text)}\n`), String)
}

export const writeError = (text: string): void => {
  write(text, STDERR)
}

/** Builds the program; each command passes its exit code to `finish`. */
export const monclave = (finish: (code: number) => void): Command => {
  const program = new Command('monclave')
    .description('Run and inspect Ceph monitors written in TypeScript.')
    .version(MONCLAVE_VERSION, '-v, --version')
    .enablePositionalOptions()
  addLifecycle(program, finish)
  program
    .command('status')
    .description('show the monitors, daemons, faults, pools and addresses of a running cluster')
    .addOption(directoryOption())
    .action(async (_: unknown, command: Command) => {
      const { cluster, launched } = await shownClusterOf(command)
      finish(await showStatus(cluster, launched, write))
    })
  addWaitAndStop(program, finish)
  program.addCommand(envCommand(finish))
  for (const command of [daemonCommands, faultCommands].flatMap((create) => create(finish, writeError)))
    program.addCommand(command)
  for (const command of [whatifCommand, replayCommand]) program.addCommand(command(finish))
  program
    .command('top')
    .description('show the monitors of a running cluster, updated every two seconds')
    .addOption(directoryOption())
    .action(async (_: unknown, command: Command) => {
      finish(await top((await shownClusterOf(command)).cluster))
    })
  program.addCommand(fetchCommand(finish, write, writeError))
  program
    .command('daemon')
    .description('send a command to one monitor’s admin socket and print the reply')
    .argument('<socket>', 'path of the socket, such as cluster/ceph-mon.a.asok')
    .argument('<command...>', 'for example: mon_status, config get debug_mon, perf dump')
    .passThroughOptions()
    .action(async (socket: string, words: readonly string[]) => {
      finish(await runDaemonCommand(socket, words))
    })
  addReport(program, finish)
  program
    .command('ceph')
    .summary('send a command to the quorum, as with Ceph’s own client, such as -s; -h lists the commands')
    .description(
      'send a command to the quorum, as with Ceph’s own client: monclave ceph osd pool create rbd 8\n\n' +
        'Options, anywhere among the arguments: -d DIRECTORY (of monclave run), -c CONF, -m ADDR, -n NAME, --id ID, ' +
        '-k KEYRING, -f FORMAT, -i FILE, -o FILE, --setuser USER, --setgroup GROUP, --connect-timeout SECONDS, ' +
        '--admin-daemon SOCKET, --verbose, -s, -w, -W CHANNEL, --watch-LEVEL, --version, -h [WORD…] (lists commands)\n\n' +
        'Unlike Ceph’s client, it can tell and ping only monitors, ping needs a quorum, and it lacks daemonperf, --block, --completion, ' +
        '--daemon-output-file, --period, abbreviated options and the interactive mode.\n\n' +
        'Without -d, -c, --cluster and CEPH_CONF: the cluster in ./cluster, else /etc/ceph/ceph.conf.',
    )
    .argument('[words...]', 'for example: status, mon dump, tell mon.a mon_status, daemon mon.a config show')
    .helpOption(false)
    .passThroughOptions()
    .allowUnknownOption()
    .action(async (words: readonly string[], _: unknown, command: Command) => {
      if (words.every((word) => word === '-h' || word === '--help')) write(command.helpInformation())
      const problem = await foreignClusterProblem(words)
      if (problem !== undefined) writeError(problem)
      finish(problem === undefined ? await runCeph(words) : 1)
    })
  for (const command of program.commands) addLibraryNames(command)
  return program
}

/** Options that have another name in `startCluster`. */
const LIBRARY_NAMES = new Map([
  ['dir', 'folder'],
  ['port', 'port-base'],
  ['pool', 'pools'],
  ['set', 'options'],
])

const addLibraryNames = (command: Command): void => {
  for (const option of [...command.options]) {
    const alias = LIBRARY_NAMES.get(option.name())
    if (alias === undefined) continue
    const attribute = option.attributeName()
    command.addOption(new Option(`--${alias} <value>`).hideHelp()).on(`option:${alias}`, (value: string) => {
      const parsed = option.parseArg?.<unknown>(value, command.getOptionValue(attribute)) ?? value
      command.setOptionValueWithSource(attribute, parsed, 'cli')
    })
  }
}

/** Adds the commands that create, simulate, restore or inspect daemons. */
const addLifecycle = (program: Command, finish: (code: number) => void): void => {
  program.addCommand(runCommand(finish))
  for (const command of [
    newCommand,
    simulateCommand,
    vaultCommand,
    recoverCommand,
    restoreCommand,
    rebuildCommand,
    exportOsdsCommand,
    storeCommand,
  ])
    program.addCommand(command(finish, write, writeError))
}

const addReport = (program: Command, finish: (code: number) => void): void => {
  program
    .command('report')
    .description('create an HTML page from traces of monitors (see monclave run --monclave-trace)')
    .argument('<trace...>', 'trace files, or directories with traces')
    .option('-o, --out <file>', 'the page', 'report.html')
    .action(async (traces: readonly string[], { out }: { out: string }) => {
      // Loaded only here: no other command needs the page generator.
      const { writeReport } = await import('./write-report.ts')
      const report = await writeReport(traces, out, write)
      write(E.isLeft(report) ? report.left : report.right, E.isLeft(report) ? STDERR : STDOUT)
      finish(E.isLeft(report) ? 1 : 0)
    })
}

/** Adds the commands for a cluster that runs in the background. */
const addWaitAndStop = (program: Command, finish: (code: number) => void): void => {
  const report = (result: E.Either<string, unknown>): void => {
    if (E.isLeft(result)) writeError(result.left)
    finish(E.isLeft(result) ? 1 : 0)
  }
  program
    .command('wait')
    .description('wait until pools can be created in a cluster that `run` is starting')
    .addOption(directoryOption())
    .option('-t, --timeout <seconds>', 'how long to wait at most', '300')
    .action(async ({ timeout }: { timeout: string }, command: Command) => {
      const directory = await directoryOf(command, { followsRun: true })
      const seconds = Number(timeout)
      report(
        seconds >= 0
          ? await awaitCluster(directory, seconds)
          : E.left(`--timeout ${timeout}: not a number of seconds`),
      )
    })
  program
    .command('stop')
    .description('stop a cluster that `run` has started, and keep its data')
    .addOption(directoryOption())
    .action(async (_: unknown, command: Command) => {
      report(await stopCluster(await directoryOf(command, { followsRun: true }), writeError))
    })
}

/** The cluster that a command names, and what its launcher has started, if it runs. Ends the program if there is none. */
const shownClusterOf = async (command: Command) => {
  const named = await directoryOf(command)
  const launched = await launchedIn(named, command)
  const directory = launched?.directory ?? named
  const fail = (text: string): never => command.error(printable(text))
  const cluster = E.getOrElseW(fail)(findCluster(directory)) ?? fail(`there is no cluster in ${directory}`)
  if (!runsInItsDirectory(cluster))
    fail(
      `${directory} has no cluster of monclave run; ask its monitors with: monclave ceph -c ${shellQuote(cluster.conf)} -s`,
    )
  // With hard links, a copy has the sockets of its original.
  if (isUnstartedCopy(cluster)) fail(`no cluster is running in ${directory}, which is a copy`)
  return { cluster, launched }
}
