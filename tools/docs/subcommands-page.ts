/** Generates docs/reference/subcommands.md from the definitions that `monclave --help` prints. */
import type { Command } from 'commander'
import { hostname } from 'node:os'
import { code, wrapped } from './markdown.ts'

const HELP_CHARACTERS_MAX = 120

const nameOf = (command: Command): string =>
  command.parent === null ? command.name() : `${nameOf(command.parent)} ${command.name()}`

/** A group such as `vault` is left out, because its help only repeats that of its subcommands. */
const subcommandsOf = (command: Command): readonly Command[] =>
  command.commands.flatMap((one) => (one.commands.length === 0 ? [one] : subcommandsOf(one)))

const section = (command: Command): string => {
  // The page must be the same on every machine.
  for (const option of command.options)
    if (option.long === '--name' && option.defaultValue === hostname())
      option.default(hostname(), 'the host name')
  const help = command
    .configureHelp({ helpWidth: HELP_CHARACTERS_MAX })
    .helpInformation()
    .replace(/^ +-h, --help .*\n/m, '')
    .replace(/^Options:\n(?! )/m, '')
    .trimEnd()
  return `## ${nameOf(command)}\n\n\`\`\`text\n${help}\n\`\`\``
}

export const subcommandsPage = (program: Command): string => {
  const commands = subcommandsOf(program)
  const links = commands
    .map(nameOf)
    .map((name) => `[${code(name.replace(/^\S+ /, ''))}](#${name.replaceAll(' ', '-')})`)
  return `# The subcommands of \`monclave\`

\`make pages\` generates this page from the output of \`--help\`. The monitor itself is \`ceph-mon\`, which takes Ceph's arguments and
[some options of its own](options.md).

${wrapped(links.join(', '))}

${commands.map(section).join('\n\n')}
`
}
