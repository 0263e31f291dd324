/** `monclave env`: the variables with which a shell or a program finds a running cluster. */
import { Command } from 'commander'
import { shellCommands } from '#toolkit/launch/environment.ts'
import { clientVariables, gatewayCommands } from '#toolkit/launch/gateway/gateway-client.ts'
import { directoryOption, runningClusterOf } from './cluster-directory.ts'

/**
 * Without quotes around `$(monclave env)`, a shell turns line ends and runs of blanks into one blank, and expands patterns. An empty pair of
 * quotes keeps two blanks apart, and keeps a word from matching files.
 */
const forEval = (lines: readonly string[]): string =>
  lines.map((line) => `${line.replace(/(?<= )(?= |[^ *?[]*[*?[])/g, "''")};\n`).join('')

export const envCommand = (finish: (code: number) => void): Command => {
  const command = new Command('env')
  return command
    .summary('print the variables that select a running cluster')
    .description(
      'print the variables that select a running cluster; in a shell: eval "$(monclave env)", which fails if this command does',
    )
    .addOption(directoryOption())
    .option('--json', 'print an object, whose variables a program adds to its environment')
    .configureOutput({
      // `eval` does not see the exit code, and a script would go on in the cluster that it had before.
      outputError: (text, writeError) => {
        if (command.getOptionValue('json') !== true) process.stdout.write('false\n')
        writeError(text)
      },
    })
    .action(async ({ json = false }: { json?: boolean }) => {
      const cluster = await runningClusterOf(command, { needsReady: true })
      process.stdout.write(
        json
          ? `${JSON.stringify(clientVariables(cluster), undefined, 2)}\n`
          : forEval([
              ...shellCommands(cluster),
              ...(cluster.gateway ? gatewayCommands(cluster, cluster.gateway) : []),
            ]),
      )
      finish(0)
    })
}
