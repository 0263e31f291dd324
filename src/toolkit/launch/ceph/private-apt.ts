/** Runs apt without privileges and with a state of its own, so that it neither reads nor changes the machine's packages. */
import * as E from 'fp-ts/lib/Either.js'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { runForOutput } from '../process/child-process.ts'
import { debianKeyring, linesOf, proxyRoutes } from './debian-archive.ts'

export interface Apt {
  /** Reads the mirror's index. Later commands use the proxy with which that has worked. */
  readonly update: () => Promise<E.Either<string, unknown>>
  /** Runs `apt-get`. `onOutput` gets its output as it arrives. */
  readonly run: (
    args: readonly string[],
    onOutput?: (text: string) => void,
  ) => Promise<E.Either<string, string>>
  /** The directory of the downloaded packages. */
  readonly archives: string
}

/** The machine's settings that apply: how to reach a mirror, and whether to trust the clock. Hooks and exceptions from signatures do not. */
const INHERITED = /^Acquire::(?:https?::|Check-Date|ForceIPv|Retries)/i

/** Configures an apt in `directory` that knows only `suite`, and has no package installed. */
export const createApt = async (
  directory: string,
  suite: string,
  mirror: string,
  keyring: string | undefined,
): Promise<Apt> => {
  const at = (name: string): string => join(directory, name)
  for (const name of ['empty', 'lists/partial', 'archives/partial']) mkdirSync(at(name), { recursive: true })
  if (keyring === undefined) writeFileSync(at('debian.gpg'), debianKeyring())
  const settings = {
    'Dir::Etc::main': '/dev/null',
    'Dir::Etc::parts': at('empty'),
    'Dir::Etc::sourcelist': at('sources.list'),
    'Dir::Etc::sourceparts': at('empty'),
    'Dir::Etc::preferences': at('preferences'),
    'Dir::Etc::preferencesparts': at('empty'),
    'Dir::State': directory,
    'Dir::State::status': at('status'),
    'Dir::Cache': directory,
    'Dir::Log': directory,
    'APT::Install-Recommends': 'false',
    // Run by root, apt would switch to a user who cannot enter `directory`.
    'APT::Sandbox::User': 'root',
    // Any mirror may be a snapshot, and the index of testing expires after a week.
    'Acquire::Check-Valid-Until': 'false',
    'Acquire::Languages': 'none',
    'Acquire::Retries': '2',
  }
  const lines = Object.entries(settings).map(([name, value]) => `${name} "${value}";`)
  const inherited = (await linesOf('apt-config', 'dump')).filter((line) => INHERITED.test(line))
  writeFileSync(at('apt.conf'), [...lines, ...inherited, ''].join('\n'))
  writeFileSync(at('status'), '')
  // sources.list(5) separates its fields by blanks, and decodes %20.
  const source = `deb [signed-by=${encodeURI(resolve(keyring ?? at('debian.gpg')))}] ${mirror} ${suite} main\n`
  writeFileSync(at('sources.list'), source)
  let route: NodeJS.ProcessEnv = {}
  const run: Apt['run'] = (args, onOutput) =>
    runForOutput(
      ['apt-get', '-qq', ...args],
      { variables: { ...route, APT_CONFIG: at('apt.conf'), LC_ALL: 'C' } },
      onOutput,
    )
  const update: Apt['update'] = async () => {
    const errors = new Set<string>()
    for (route of proxyRoutes(process.env)) {
      const result = await run(['update', '--error-on=any'])
      if (E.isRight(result)) return result
      errors.add(result.left)
    }
    return E.left([...errors].join('\n'))
  }
  return { update, run, archives: at('archives') }
}
