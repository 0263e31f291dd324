/** The subcommands for the faults of OSDs and the reset of S3. They have the names of the library's methods. */
import { Argument, Command } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { resetS3 } from '../../../launch/gateway/gateway-buckets.ts'
import type { ClusterFiles } from '../../../launch/local-cluster.ts'
import { full, slow, WAIT_SECONDS, waitClean } from '../../../launch/daemon/osd-faults.ts'
import { directoryOption, runningClusterOf } from './cluster-directory.ts'

const secondsOf = (command: Command, text: string): number =>
  /^(?:\d+|\d*\.\d+)$/.test(text)
    ? Number(text)
    : command.error(`error: '${text}' is not a number of seconds`)

export const faultCommands = (finish: (code: number) => void, writeError: (text: string) => void) => {
  const running = (
    command: Command,
    act: (cluster: ClusterFiles, self: Command) => Promise<E.Either<string, void>>,
  ) =>
    command.addOption(directoryOption()).action(async () => {
      const result = await act(runningClusterOf(command), command)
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
    ),
    running(
      new Command('wait-clean')
        .description('wait until all PGs are active and clean')
        .option('-t, --timeout <seconds>', 'how long to wait at most', String(WAIT_SECONDS)),
      (cluster, self) => waitClean(cluster, secondsOf(self, self.opts<{ timeout: string }>().timeout)),
    ),
    running(
      new Command('reset-s3').description(
        'delete all buckets with their objects, and create those of --rgw-bucket again',
      ),
      resetS3,
    ),
  ]
}
