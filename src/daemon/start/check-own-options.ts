/**
 * Checks the options that Monclave adds, before a monitor starts. Ceph's programs go on after a wrong value, with the default; that would
 * turn off backups or the trash of pools. Ceph's options stay as tolerant as in Ceph, and the configuration database is not checked here.
 */
import * as E from 'fp-ts/lib/Either.js'
import { nameDistance, nearestName } from '#base/nearest.ts'
import { isMonitorSection, OPTIONS, OWN_OPTIONS } from '#ceph/config/option.ts'
import { parseOptionValue } from '#ceph/config/option-value.ts'
import { whyUnusable } from '#service/config/option-notice.ts'
import type { LoadedOptions } from '../conf/load-options.ts'
import type { MonArguments } from '../conf/mon-arguments.ts'
import { parseServedAddress } from '../watch/access.ts'

const OWN_PREFIX = /^(?:monclave|mon[-_ ]?backup)/i
/** The edit distance up to which a name with a mistyped prefix is taken for one of ours. */
const TYPOS_MAX = 2

/** Whether `text`, which no option is called, is meant as one of ours. Options of other programs and newer releases are not. */
const isMeantAsOwn = (text: string): boolean => {
  const name = text.replace(/^(?:--)?(?:default[-_]|no[-_])?/, '')
  if (OWN_PREFIX.test(name)) return true
  return !OPTIONS.has(name) && [...OWN_OPTIONS.keys()].some((own) => nameDistance(name, own) <= TYPOS_MAX)
}

const unknownName = (name: string): string =>
  `there is no option ${name}; the nearest is ${nearestName(name, OWN_OPTIONS.keys())}`

const settingProblem = (name: string, text: string): string | undefined => {
  const option = OWN_OPTIONS.get(name)
  if (option === undefined) return isMeantAsOwn(name) ? unknownName(name) : undefined
  // Ceph's parsers take an empty duration or size for 0, which turns things off.
  const value =
    text.trim() === '' && option.type !== 'str' ? E.left('it is empty') : parseOptionValue(option, text)
  return E.isLeft(value)
    ? `${name} cannot be '${text}' (${value.left}); give a valid ${option.type}, or remove the option`
    : undefined
}

const confProblems = ({ conf, confPath, options }: LoadedOptions): readonly string[] =>
  [...conf].flatMap(([section, values]) =>
    [...values].flatMap(([name, text]) => {
      // Another monitor may run another version.
      if (section.startsWith('mon.') && section !== `mon.${options.identity.id}`) return []
      const problem =
        OWN_OPTIONS.has(name) && !isMonitorSection(section)
          ? `${name} has no effect under [${section}]; move it to [mon]`
          : settingProblem(name, text)
      return problem === undefined ? [] : [`${confPath ?? ''}: ${problem}`]
    }),
  )

/** One line for each mistake. */
export const ownOptionProblems = (args: MonArguments, loaded: LoadedOptions): readonly string[] => {
  const { options } = loaded
  const address = options.string('monclave_metrics_addr')
  const served = parseServedAddress(address, options.string('monclave_metrics_token'))
  return [
    ...confProblems(loaded),
    ...[...args.defaults, ...args.settings].flatMap(([name, text]) => settingProblem(name, text) ?? []),
    ...args.rest
      .map((word) => word.replace(/=.*/s, ''))
      .filter(isMeantAsOwn)
      .map(unknownName),
    ...[...OWN_OPTIONS.keys()].flatMap((name) => [
      ...(args.problems.some((text) => text.includes(`'${name}'`)) ? [`${name} needs a value`] : []),
      ...[whyUnusable(name, options.text(name)) ?? []].flat(),
    ]),
    ...(address !== '' && E.isLeft(served) ? [`monclave_metrics_addr: ${served.left}`] : []),
  ]
}
