/** Lists what a built checkout offers to programs: the subcommands and flags in its help texts, and the exports of its library. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'

/** Names by what has them, such as `{ 'monclave run': ['--dir VALUE', '--detach'] }`. */
export type PackageInterface = Readonly<Record<string, readonly string[]>>

const commandsOf = (checkout: string, words: readonly string[]): PackageInterface => {
  const args = [join(checkout, 'bin/monclave'), ...words, '--help']
  const { stdout } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  // For an unknown word, the help is that of its parent, which would be searched again without end.
  const command = ['monclave', ...words].join(' ')
  assert.ok(stdout.includes(`Usage: ${command}`), `the help lists '${command}', which is no command`)
  const flags = [...stdout.matchAll(/^ {2}(-[\w-]+(?:, -[\w-]+)*)( [<A-Z])?/gm)].flatMap(
    ([, names = '', value]) =>
      names.split(', ').map((name) => (value === undefined ? name : `${name} VALUE`)),
  )
  const commands =
    stdout
      .split('\nCommands:\n')[1]
      ?.split('\n\n')[0]
      ?.match(/(?<=^ {2})[a-z][\w-]*/gm) ?? []
  // `ceph --help` would ask a cluster.
  const described = commands.filter((name) => name !== 'help' && name !== 'ceph')
  return described.reduce<PackageInterface>(
    (all, name) => ({ ...all, ...commandsOf(checkout, [...words, name]) }),
    {
      [command]: [...flags, ...commands],
    },
  )
}

const exportsOf = async (checkout: string, module: string): Promise<readonly string[]> => {
  const path = resolve(checkout, 'dist/library', module)
  // A module is an object.
  return existsSync(path) ? Object.keys((await import(pathToFileURL(path).href)) as object) : []
}

export const interfaceOf = async (checkout: string): Promise<PackageInterface> => ({
  ...commandsOf(checkout, []),
  'import monclave': await exportsOf(checkout, 'monclave.js'),
  'import monclave/map': await exportsOf(checkout, 'map.js'),
})
