/**
 * `config assimilate-conf`: moves the options of a ceph.conf into the configuration database, and prints those that cannot be stored or
 * that conflict with a stored value.
 *
 * Source: ceph src/mon/ConfigMonitor.cc ConfigMonitor::prepare_command.
 */
import * as E from 'fp-ts/lib/Either.js'
import { append } from '#base/append.ts'
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { fileText } from '#base/text.ts'
import { mapItems, type Work } from '#base/work.ts'
import { parseConfFileWork } from '#ceph/config/conf-file.ts'
import { printOptionValue } from '#ceph/config/option-value.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { CHANGES_MAX, tooManyChangesError, updateAfterLoading } from '#service/command/long-input.ts'
import { replied, failed, output } from '#service/command/reply.ts'
import type { Context } from '#service/contract.ts'
import { sectionNamed } from '../config-map.ts'
import { findOption, hasFlag, parseStoredValue } from '../known-option.ts'
import { storedOptionNotice, whyNotStored } from '../option-notice.ts'
import { prepareChanges } from '../prepare.ts'
import type { ConfigChanges } from '../state.ts'

export const configAssimilateConf = serviceCommand({
  service: 'config',
  signature: 'config assimilate-conf',
  help: 'Assimilate options from a conf, and return a new, minimal conf file',
  module: 'config',
  perms: 'rw',
  update: (context, pendings, request, { input }) =>
    updateAfterLoading(context, request, parseSections(context, input), (sections) => {
      if (E.isLeft(sections)) return replied(request, failed(ERRNO.EINVAL, sections.left))
      const { changes, rest, notices } = assimilateSections(context, sections.right)
      if (changes.size > CHANGES_MAX)
        return replied(request, tooManyChangesError(changes.size, 'new options'))
      return prepareChanges(context, pendings, request, changes, {
        ...output(rest),
        text: notices.join('\n'),
      })
    }),
})

/** An option from the file. `text` is its raw value, and `value` is the result of `storableValue`. */
interface FileOption {
  readonly name: string
  readonly text: string
  readonly value: string | undefined
}

/** The sections of the file, sorted by name. */
type Sections = readonly (readonly [name: string, readonly FileOption[]])[]

function* parseSections(context: Context, input: Buffer): Work<E.Either<string, Sections>> {
  const conf = yield* parseConfFileWork(fileText(input))
  if (E.isLeft(conf)) return conf
  const sections: Sections[number][] = []
  for (const [section, keys] of sortedEntries(conf.right, byBytes)) {
    const settings = yield* mapItems(sortedEntries(keys, byBytes), ([name, text]) => ({
      name,
      text,
      value:
        whyNotStored(section, name, text, context.release) === undefined
          ? storableValue(context, name, text)
          : undefined,
    }))
    sections.push([section, settings])
  }
  return E.right(sections)
}

const assimilateSections = (
  context: Context,
  sections: Sections,
): { readonly changes: ConfigChanges; readonly rest: string; readonly notices: readonly string[] } => {
  const changes = new Map<string, string>()
  const rest: string[] = []
  const notices = new Set<string | undefined>()
  for (const [section, settings] of sections) {
    const unstoredLines: string[] = []
    for (const { name, text, value } of settings) {
      const stored = sectionNamed(context.services.config.map, section).find((entry) => entry.name === name)
      if (value === undefined || (stored !== undefined && stored.value !== value))
        unstoredLines.push(`\t${name} = ${text}\n`)
      else if (stored === undefined) {
        changes.set(`${section}/${name}`, value)
        notices.add(storedOptionNotice(section, name, value, context.release))
      }
    }
    if (unstoredLines.length > 0) append(rest, [`\n[${section}]\n`, ...unstoredLines])
  }
  return { changes, rest: rest.join(''), notices: [...notices].filter((notice) => notice !== undefined) }
}

// Returns the normalized value; undefined if it is invalid, or if the option is unknown or flagged no_mon_update or cluster_create.
const storableValue = (context: Context, name: string, text: string): string | undefined => {
  const option = findOption(context, name)
  if (option === undefined || hasFlag(option, 'no_mon_update') || hasFlag(option, 'cluster_create'))
    return undefined
  const value = parseStoredValue(context, option, text)
  return E.isLeft(value) ? undefined : printOptionValue(value.right)
}
