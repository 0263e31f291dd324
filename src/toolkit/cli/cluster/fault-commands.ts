/** The subcommands for the faults of OSDs, and the resets. They have the names of the library's methods. */
import { Argument, Command } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { askLauncher } from '#toolkit/launch/control/launcher-socket.ts'
import { full, slow, WAIT_SECONDS, waitClean } from '#toolkit/launch/daemon/osd-faults.ts'
import { resetS3 } from '#toolkit/launch/gateway/gateway-buckets.ts'
import type { ClusterFiles } from '#toolkit/launch/local-cluster.ts'
import { directoryOption, type LaunchedCluster, runningClusterOf } from './cluster-directory.ts'

const secondsOf = (command: Command, text: string): number =>
  /^(?:\d+|\d*\.\d+)$/.test(text)
    ? Number(text)
    : command.error(`error: '${text}' is not a number of seconds`)

/** Each step of a reset has a timeout of its own. */
const RESET_TIMEOUT_MS = 900_000

/** The ping fails soon if the launcher is a program that waits for this command. */
const reset = async ({ directory }: ClusterFiles): Promise<E.Either<string, unknown>> => {
  const pong = await askLauncher(directory, { prefix: 'ping' })
  return E.isLeft(pong) ? pong : askLauncher(directory, { prefix: 'reset' }, RESET_TIMEOUT_MS)
}

const DESTRUCTIVE = { isDestructive: true, needsReady: true }

export const faultCommands = (finish: (code: number) => void, writeError: (text: string) => void) => {
  const running = (
    command: Command,
    act: (cluster: LaunchedCluster, self: Command) => Promise<E.Either<string, unknown>>,
    needs = {},
  ) =>
    command.addOption(directoryOption(needs)).action(async () => {
      const result = await act(await runningClusterOf(command, needs), command)
      if (E.isLeft(result)) writeError(result.left)
      finish(E.isLeft(result) ? 1 : 0)
    })
  return [
    running(
      new Command('slow')
        .description('delay each request of clients to one OSD')
        .argument('<osd>', 'such as osd.0')
        .argument('<seconds>', 'the mean delay; 0 ends it'),
      (cluster, self) => slow(cluster, self.args[0] ?? '', secondsOf(self, self.args[1] ?? '')),
    ),
    running(
      new Command('full')
        .description('make the cluster full, so that it takes no writes')
        .addArgument(new Argument('[state]', 'false ends it').choices(['true', 'false']).default('true')),
      (cluster, self) => full(cluster, self.args[0] !== 'false'),
      DESTRUCTIVE,
    ),
    running(
      new Command('wait-clean')
        .description('wait until all PGs are active and clean')
        .option('-t, --timeout <seconds>', 'how long to wait at most', String(WAIT_SECONDS)),
      (cluster, self) => waitClean(cluster, secondsOf(self, self.opts<{ timeout: string }>().timeout)),
    ),
    running(
      new Command('reset')
        .summary('end all faults, and delete all data')
        .description(
          'end all faults, start the daemons that have exited, and delete all pools, file systems and buckets. Those with ' +
            'which the cluster has started are created again. Users, keys and options stay. It fails unless a write and a read through each interface succeed afterwards.',
        ),
      reset,
      DESTRUCTIVE,
    ),
    running(
      new Command('reset-s3').description(
        'only delete all buckets with their objects, and create those of --rgw-bucket again',
      ),
      (cluster) => resetS3(cluster, cluster.daemons['rgw'] !== 'stopped'),
      DESTRUCTIVE,
    ),
  ]
}
