/** `monclave env`: the variables with which a shell or a program finds a running cluster. */
import { Command } from 'commander'
import { readFileSync } from 'node:fs'
import { launcherPidOf, readStartupProblem } from '#toolkit/client/run-file.ts'
import { shellCommands } from '#toolkit/launch/environment.ts'
import { clientVariables, gatewayFile, hasGateway } from '#toolkit/launch/gateway/gateway-client.ts'
import { directoryOption, runningClusterOf } from './cluster-directory.ts'

export const envCommand = (finish: (code: number) => void): Command =>
  new Command('env')
    .summary('print the variables that select a running cluster')
    .description('print the variables that select a running cluster; in a shell: eval "$(monclave env)"')
    .addOption(directoryOption())
    .option('--json', 'print an object, whose variables a program adds to its environment')
    .action(async ({ json = false }: { json?: boolean }, command: Command) => {
      const cluster = await runningClusterOf(command)
      // The gateway's address is chosen during the start.
      if (
        launcherPidOf(cluster.directory) !== undefined &&
        readStartupProblem(cluster.directory) === undefined
      )
        command.error('the cluster is not ready; wait for it with monclave wait')
      const gateway = hasGateway(cluster) ? readFileSync(gatewayFile(cluster), 'utf8') : ''
      process.stdout.write(
        json
          ? `${JSON.stringify(clientVariables(cluster), undefined, 2)}\n`
          : `${shellCommands(cluster).join('\n')}\n${gateway}`,
      )
      finish(0)
    })
