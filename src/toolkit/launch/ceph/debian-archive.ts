/** Where Debian's packages can be found, who may have signed them, and through which proxy apt reaches them. */
import * as E from 'fp-ts/lib/Either.js'
import { readFileSync } from 'node:fs'
import { trySystemCall } from '#io/os/system-error.ts'
import { runForOutput } from '../process/child-process.ts'
import keys from './debian-keys.json' with { type: 'json' }

/** Where packages come from; an undefined value is the default. */
export interface Archive {
  readonly mirror: string | undefined
  /** A file with the public keys that may have signed the archive. */
  readonly keyring: string | undefined
}

const DEFAULT_MIRROR = 'http://deb.debian.org/debian'
/**
 * The archive on a day on which each of SUITES had its release. Source: the start page of snapshot.debian.org, which serves the last
 * import before the given time.
 */
export const SNAPSHOT = 'http://snapshot.debian.org/archive/debian/20261031T000000Z'
const MACHINE_KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg'

/** The output of a command that asks the machine's apt; none if that apt is misconfigured. */
export const linesOf = async (...command: readonly string[]): Promise<readonly string[]> =>
  E.getOrElse(() => '')(await runForOutput(command))
    .split('\n')
    .filter((line) => line !== '')

/**
 * The mirrors to try, in order. Before its first `update`, the machine's apt knows only the addresses of its sources, and a vendor's
 * address may look like Debian's.
 */
export const defaultMirrors = async (): Promise<readonly string[]> => {
  const targets = ['apt-get', 'indextargets', '--format', '$(REPO_URI)', 'Component: main']
  const labelled = await linesOf(...targets, 'Label: Debian')
  const known = await linesOf(...targets)
  const unknown = (await linesOf(...targets, '--no-release-info')).filter(
    (uri) => !known.includes(uri) && /\/debian(?:\/|\.list\/?)$/.test(uri),
  )
  return [...new Set([...labelled, ...unknown, DEFAULT_MIRROR].map((uri) => uri.replace(/\/$/, '')))]
}

/**
 * The public keys that sign Debian's archive, and the machine's, which may be newer. Those of Ubuntu 22.04 alone are too old.
 * debian-keys.json has the output of `gpg --export --export-options export-minimal FINGERPRINT`, in base64.
 */
export const debianKeyring = (): Buffer =>
  Buffer.concat([
    ...keys.map(({ key }) => Buffer.from(key, 'base64')),
    E.getOrElseW(() => Buffer.alloc(0))(trySystemCall(() => readFileSync(MACHINE_KEYRING))),
  ])

/**
 * The changes to apt's environment to try for a mirror, in order. apt reads proxy variables only in lower case, and no ALL_PROXY, so
 * the first translates them; a proxy for HTTPS usually serves HTTP too. The second changes nothing, for an internal mirror that such
 * a proxy cannot reach. Source: apt-transport-http(1).
 */
export const proxyRoutes = (env: NodeJS.ProcessEnv): readonly NodeJS.ProcessEnv[] => {
  const valueOf = (...names: readonly string[]): string | undefined =>
    names.flatMap((name) => [env[name.toLowerCase()], env[name]]).find(Boolean)
  const firstOf = (...names: readonly string[]) => valueOf(...names)?.replace(/^(?!\w+:\/\/)/, 'http://')
  const proxies = {
    http_proxy: firstOf('HTTP_PROXY', 'ALL_PROXY', 'HTTPS_PROXY'),
    https_proxy: firstOf('HTTPS_PROXY', 'ALL_PROXY'),
  }
  if (proxies.http_proxy === undefined) return [{}]
  const direct = valueOf('NO_PROXY')
  // apt does not know `*`.
  if (direct === '*') return [{ http_proxy: undefined, https_proxy: undefined }]
  const translated = { ...proxies, no_proxy: direct }
  return Object.entries(translated).every(([name, value]) => env[name] === value) ? [{}] : [translated, {}]
}
