/** Generates docs/subcommands.md from the definitions that `monclave --help` prints. */
import type { Command } from 'commander'
import { hostname } from 'node:os'
import { code, table } from './markdown.ts'

const HELP_CHARACTERS_MAX = 120

const nameOf = (command: Command): string =>
  command.parent === null ? command.name() : `${nameOf(command.parent)} ${command.name()}`

const subcommandsOf = (command: Command): readonly Command[] =>
  command.commands.flatMap((one) => [one, ...subcommandsOf(one)])

const section = (command: Command): string => {
  // The page must be the same on every machine.
  for (const option of command.options)
    if (option.long === '--name' && option.defaultValue === hostname())
      option.default(hostname(), 'the host name')
  const help = command.configureHelp({ helpWidth: HELP_CHARACTERS_MAX }).helpInformation().trimEnd()
  return `## ${nameOf(command)}\n\n\`\`\`text\n${help}\n\`\`\``
}

export const subcommandsPage = (program: Command): string => {
  const commands = subcommandsOf(program)
  const rows = commands.map((command) => [
    `[${code(nameOf(command))}](#${nameOf(command).replaceAll(' ', '-')})`,
    command.summary() === '' ? (command.description().split('\n')[0] ?? '') : command.summary(),
  ])
  return `# The subcommands of \`monclave\`

\`make pages\` generates this page from the program's help. The monitor itself is \`ceph-mon\`, which takes Ceph's arguments and
[some options of its own](options.md).

${table(['subcommand', 'purpose'], rows)}

${commands.map(section).join('\n\n')}
`
}
