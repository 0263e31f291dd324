/** Runs apt without privileges and with a state of its own, so that it neither reads nor changes the machine's packages. */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { runForOutput } from './child-process.ts'

/** Where packages come from; an undefined value is found on this machine. */
export interface Archive {
  readonly mirror: string | undefined
  /** A file with the public keys that may have signed the archive. */
  readonly keyring: string | undefined
}

/** Runs `apt-get`. `onOutput` gets its output as it arrives. */
type Apt = (args: readonly string[], onOutput?: (text: string) => void) => Promise<E.Either<string, string>>

const DEFAULT_MIRROR = 'http://deb.debian.org/debian'
const KEYRING_PACKAGE = 'debian-archive-keyring'
const KEYRING = `/usr/share/keyrings/${KEYRING_PACKAGE}.gpg`
/** The machine's settings that apply: how to reach a mirror, and whether it is a snapshot. Hooks and exceptions from signatures do not. */
const INHERITED = /^Acquire::(?:https?::|Check-Valid-Until|Check-Date|ForceIPv|Retries)/i

const linesOf = async (...command: readonly string[]): Promise<readonly string[]> =>
  E.getOrElse(() => '')(await runForOutput(command))
    .split('\n')
    .filter((line) => line !== '')

/** The mirror of Debian that the machine's apt uses. Before its first `update`, apt knows only the addresses of its sources. */
const systemMirror = async (): Promise<string> => {
  const targets = ['apt-get', 'indextargets', '--format', '$(REPO_URI)', 'Component: main']
  const [labelled] = await linesOf(...targets, 'Label: Debian')
  const isDebian = (uri: string): boolean => /\/debian(?:\/|\.list\/?)$/.test(uri)
  return labelled ?? (await linesOf(...targets, '--no-release-info')).find(isDebian) ?? DEFAULT_MIRROR
}

/** Debian's keys. Ubuntu does not install them, but has them as a package in its own signed archive. */
const systemKeyring = async (directory: string): Promise<E.Either<string, string>> => {
  if (existsSync(KEYRING)) return E.right(KEYRING)
  const download = await runForOutput(['apt-get', 'download', KEYRING_PACKAGE], { cwd: directory })
  const file = readdirSync(directory).find((name) => name.endsWith('.deb')) ?? ''
  return E.bimap(
    (why: string) => `Debian's keys are missing: install ${KEYRING_PACKAGE}, or give --keyring\n${why}`,
    () => join(directory, KEYRING),
  )(E.isLeft(download) ? download : await runForOutput(['dpkg-deb', '-x', file, '.'], { cwd: directory }))
}

/** Configures an apt in `directory` that knows only `suite`, and has no package installed. Errors: a message for the user. */
export const createApt = async (
  directory: string,
  suite: string,
  archive: Archive,
): Promise<E.Either<string, { readonly apt: Apt; readonly mirror: string; readonly archives: string }>> => {
  const at = (name: string): string => join(directory, name)
  for (const name of ['empty', 'lists/partial', 'archives/partial']) mkdirSync(at(name), { recursive: true })
  const keyring =
    archive.keyring === undefined ? await systemKeyring(directory) : E.right(resolve(archive.keyring))
  if (E.isLeft(keyring)) return keyring
  const mirror = archive.mirror ?? (await systemMirror())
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
    'Acquire::Languages': 'none',
    'Acquire::Retries': '2',
  }
  const lines = Object.entries(settings).map(([name, value]) => `${name} "${value}";`)
  const inherited = (await linesOf('apt-config', 'dump')).filter((line) => INHERITED.test(line))
  writeFileSync(at('apt.conf'), [...lines, ...inherited, ''].join('\n'))
  writeFileSync(at('status'), '')
  // sources.list(5) separates its fields by blanks, and decodes %20.
  const source = `deb [signed-by=${encodeURI(keyring.right)}] ${mirror} ${suite} main\n`
  writeFileSync(at('sources.list'), source)
  const variables = { APT_CONFIG: at('apt.conf'), LC_ALL: 'C' }
  const apt: Apt = (args, onOutput) => runForOutput(['apt-get', '-qq', ...args], { variables }, onOutput)
  return E.right({ apt, mirror: mirror.replace(/\/\/[^/]*@/, '//'), archives: at('archives') })
}
