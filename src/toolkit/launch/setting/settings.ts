/** The user's options in the ceph.conf of a local cluster. */
import * as E from 'fp-ts/lib/Either.js'
import { readFileSync } from 'node:fs'
import { nearestName } from '#base/nearest.ts'
import { confValues, parseConfFile, optionNameOf } from '#ceph/config/conf-file.ts'
import { OPTIONS } from '#ceph/config/option.ts'
import { loadOptions } from '#daemon/conf/load-options.ts'
import { replaceFileSync } from '#io/os/replace-file.ts'
import { trySystemCall } from '#io/os/system-error.ts'

export type Settings = readonly (readonly [name: string, value: string])[]

/** Options that `--set` rejects, because `monclave run` depends on them to find and start the cluster. */
const RESERVED_OPTIONS = /^(?:fsid|mon_host|keyring|admin_socket|(?:mon|mgr|osd|mds)_data)$/

/** Whether the name is `mgr/MODULE/OPTION` or `mgr/MODULE/MANAGER/OPTION`. Managers read these only from the configuration database. */
export const isModuleOption = (name: string): boolean => /^mgr(?:\/[\w.-]+){2,3}$/.test(name)

const forConf = (settings: Settings): Settings => settings.filter(([name]) => !isModuleOption(name))

export const settingOf = (settings: Settings, name: string): string | undefined =>
  settings.findLast(([text]) => optionNameOf(text) === name)?.[1]

/** The value of an option in a cluster's ceph.conf, for the daemons of one kind; undefined if it is not set. */
export const confValue = (
  { conf }: { readonly conf: string },
  name: string,
  kind = 'mon',
): string | undefined => {
  const file = E.flatMap(
    trySystemCall(() => readFileSync(conf, 'utf8')),
    parseConfFile,
  )
  return E.isRight(file) ? confValues(file.right, [kind, 'global']).get(name) : undefined
}

/** Validates the settings here: a daemon would report errors only in its log. */
export const settingsProblem = (settings: Settings): string | undefined => {
  if (settings.length === 0) return undefined
  for (const [name, value] of forConf(settings)) {
    if (!OPTIONS.has(optionNameOf(name)))
      return `there is no option ${name}; the nearest is ${nearestName(name, OPTIONS.keys())}`
    if (/[\n\r]/.test(value)) return `the value of ${name} must be one line`
  }
  const loadResult = loadOptions(
    {
      settings: [
        ...forConf(settings).map(([name, value]) => [optionNameOf(name), value] as const),
        ['no_config_file', 'true'],
      ],
      problems: [],
    },
    {},
  )
  return E.isLeft(loadResult) ? loadResult.left : loadResult.right.warnings[0]?.trim()
}

/** Parses the values of `--set`. */
export const parseSettings = (texts: readonly string[]): E.Either<string, Settings> => {
  const settings: Settings[number][] = []
  for (const text of texts) {
    const [, rawName, value = ''] = /^([^=]+)=(.*)$/s.exec(text) ?? []
    const name = isModuleOption(rawName ?? '') ? rawName : rawName?.replaceAll('-', '_')
    if (name === undefined) return E.left(`--set ${text}: expected NAME=VALUE`)
    if (RESERVED_OPTIONS.test(optionNameOf(name)))
      return E.left(`--set ${text}: monclave run chooses ${name} itself`)
    settings.push([name, value])
  }
  const problem = settingsProblem(settings)
  return problem === undefined ? E.right(settings) : E.left(problem)
}

/**
 * Quotes each value of a ceph.conf that has characters outside ASCII. Without quotes, the programs and libraries of Debian's
 * Ceph 16 abort while they read the file, with the assertion `strict_ischar` of Boost.Spirit.
 */
export const withQuotes = (conf: string): string =>
  conf.replace(/^([\w .-]+ = )((?!["' ])(?:[^\n\\#;"]|\\.)+)$/gm, (line, start: string, value: string) =>
    /\P{ASCII}/u.test(value) ? `${start}"${value.trimEnd()}"` : line,
  )

/**
 * Puts the settings under [global] and removes every other line that sets the same option: a line in another section would take precedence.
 */
export const withSettings = (conf: string, settings: Settings): string => {
  const values = new Map(
    forConf(settings).map(([name, value]) => [optionNameOf(name), [name, value] as const]),
  )
  const newLines = [...values.values()].map(
    ([name, value]) => `${name} = ${value.replace(/[\\#;"']/g, '\\$&')}`,
  )
  const lines = conf.split('\n').filter((line) => !values.has(optionNameOf(line.replace(/=.*/, '').trim())))
  const globalAt = lines.findIndex((line) => /^\s*\[\s*global\s*\]/.test(line))
  const inserted = globalAt < 0 ? ['[global]', ...newLines] : newLines
  return withQuotes(lines.toSpliced(globalAt + 1, 0, ...inserted).join('\n'))
}

export const saveSettings = (path: string, settings: Settings): E.Either<string, void> =>
  E.mapLeft((why: string) => `${path}: ${why}`)(
    trySystemCall(() => {
      if (settings.length === 0) return
      replaceFileSync(path, withSettings(readFileSync(path, 'utf8'), settings), { flush: true })
    }),
  )
