/**
 * Checks the options that Monclave adds, before a monitor starts. Ceph's programs go on after a wrong value, with the default; that would
 * turn off backups or the trash of pools. Ceph's options stay as tolerant as in Ceph, and the configuration database is not checked here.
 */
import * as E from 'fp-ts/lib/Either.js'
import { nearestName } from '../../base/nearest.ts'
import type { LoadedOptions } from '../../client/load-options.ts'
import type { MonArguments } from '../../client/mon-arguments.ts'
import { parseOptionValue } from '../../config/option-value.ts'
import { isMonitorSection, OWN_OPTIONS } from '../../config/option.ts'
import { whyUnusable } from '../../service/config/option-notice.ts'
import { parseServedAddress } from '../../watch/access.ts'

const OWN_NAME = /^(?:--)?(?:default[-_]|no[-_])?monclave/i

const unknownName = (name: string): string =>
  `there is no option ${name}; the nearest is ${nearestName(name, OWN_OPTIONS.keys())}`

const settingProblem = (name: string, text: string): string | undefined => {
  const option = OWN_OPTIONS.get(name)
  if (option === undefined) return OWN_NAME.test(name) ? unknownName(name) : undefined
  const value = parseOptionValue(option, text)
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
    ...args.rest.filter((word) => OWN_NAME.test(word)).map((word) => unknownName(word.replace(/=.*/s, ''))),
    ...[...OWN_OPTIONS.keys()].flatMap((name) => [
      ...(args.problems.some((text) => text.includes(`'${name}'`)) ? [`${name} needs a value`] : []),
      ...[whyUnusable(name, options.text(name)) ?? []].flat(),
    ]),
    ...(address !== '' && E.isLeft(served) ? [`monclave_metrics_addr: ${served.left}`] : []),
  ]
}
