/**
 * The profile in AWS's configuration and credentials files, which the SDK parses. The SDK takes a file that it cannot read for an empty one,
 * so the files are read here.
 */
import { externalDataInterceptor, parseKnownFiles } from '@smithy/core/config'
import * as E from 'fp-ts/lib/Either.js'
import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { fileText } from '#base/text.ts'
import { readLimited } from '#io/os/read-file.ts'

/** Quotes around one plain word, which mean nothing to a shell either. Any other value reaches the SDK as it is: it may be a command line. */
const QUOTED_WORD = /^(["'])([\w+/=:.@-]*)\1$/

/** Rewrites the spellings that AWS's command line accepts and the SDK skips: capitals, a colon, and blanks in a heading. */
const forSdk = (text: string): string =>
  text
    .replace(/^([ \t]*\w+)[ \t]*[=:](?!\/)(.*)$/gm, (_, key: string, value: string) => {
      return `${key.toLowerCase()} = ${value.trim().replace(QUOTED_WORD, '$2')}`
    })
    .replace(
      /^\[(.*)\]/gm,
      (_, name: string) =>
        `[${name
          .trim()
          .replace(/\s+/, ' ')
          .replace(/^profile "default"$/, 'default')}]`,
    )

export const readProfile = async (env: NodeJS.ProcessEnv) => {
  const named = (variable: string): string | undefined => (env[variable] === '' ? undefined : env[variable])
  const problems: string[] = []
  const read = (variable: string, usual: string) => {
    const path = (named(variable) ?? `~/.aws/${usual}`).replace(
      /^~\//,
      () => `${named('HOME') ?? homedir()}/`,
    )
    const bytes = readLimited(path, 'configuration')
    if (E.isLeft(bytes) && (named(variable) !== undefined || existsSync(path)))
      problems.push(`${variable} cannot be read: ${path}: ${bytes.left}`)
    const text = E.isLeft(bytes) ? '' : forSdk(fileText(bytes.right))
    externalDataInterceptor.interceptFile(path, text)
    return { path, text }
  }
  const [config, credentials] = [
    read('AWS_CONFIG_FILE', 'config'),
    read('AWS_SHARED_CREDENTIALS_FILE', 'credentials'),
  ]
  const init = {
    profile: named('AWS_PROFILE') ?? 'default',
    filepath: credentials.path,
    configFilepath: config.path,
  }
  const sections = await parseKnownFiles(init)
  if (named('AWS_PROFILE') !== undefined && sections[init.profile] === undefined)
    problems.push(`there is no profile ${init.profile}`)
  const values = Object.values(sections).flatMap((section) =>
    Object.entries(section).flatMap(([key, value]) => (key.endsWith('_url') ? [value] : [])),
  )
  for (const { path, text } of [config, credentials]) {
    const isUnread = (line: string): boolean =>
      /^[^#;]*https?:\/\//.test(line) && !values.some((value) => line.includes(`_url = ${value ?? ''}`))
    const at = text.split('\n').findIndex(isUnread)
    if (at >= 0)
      problems.push(`${path}:${at + 1} seems to name a server, but is not endpoint_url = URL of a profile`)
  }
  /** `problems` says why the user may have meant a server that is not in `sections`. */
  return { init, sections, problems }
}

export type Profile = Awaited<ReturnType<typeof readProfile>>
