/** Command tables (this monitor's, the leader's, the manager's), and how to find a prefix in one. */
import { memoize } from '#base/memo.ts'
import { encodeCommandTable, type MonCommand } from '#ceph/codec/type/mon-command.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import type { ServiceCommand } from '#service/command/command.ts'
import { parseSignature } from '#service/command/command-signature.ts'
import type { ParsedCommand } from '#service/contract.ts'

type Table = readonly (MonCommand & Pick<ServiceCommand, 'undeclared'>)[]

interface Entry {
  readonly command: MonCommand
  readonly argumentNames: ReadonlySet<string>
}

const prefixIndexOf = memoize((table: Table): ReadonlyMap<string, Entry> => {
  const index = new Map<string, Entry>()
  for (const command of table) {
    const { prefix, parameters } = parseSignature(command.signature)
    const names = parameters.flatMap((parameter) => parameter.get('name') ?? [])
    // For two entries with the same prefix, keep the first, with the arguments of both.
    const first = index.get(prefix)
    index.set(prefix, {
      command: first?.command ?? command,
      argumentNames: new Set([...(first?.argumentNames ?? []), ...names, ...(command.undeclared ?? [])]),
    })
  }
  return index
})

/** Encodes a command table for the leader's victory message. The result is cached for each table. */
export const tableBytes = memoize((table: readonly MonCommand[]) =>
  toBytes((w) => encodeCommandTable(w, table)),
)

/** The table's first entry for `prefix`. */
export const findCommand = (table: readonly MonCommand[], prefix: string): MonCommand | undefined =>
  prefixIndexOf(table).get(prefix)?.command

/** Whether the command `prefix` has the argument `name`. */
export const hasArgument = (table: readonly MonCommand[], prefix: string, name: string): boolean =>
  prefixIndexOf(table).get(prefix)?.argumentNames.has(name) === true

/**
 * Returns `command` without the fields that are not among its arguments. Capabilities do not check such fields, so no handler may read
 * them.
 */
export const withDeclaredFields = (command: ParsedCommand, table: readonly MonCommand[]): ParsedCommand => {
  const names = prefixIndexOf(table).get(command.prefix)?.argumentNames
  const ignoredFields = [...command.fields.keys()].filter((name) => names?.has(name) !== true)
  if (ignoredFields.length === 0) return command
  const fields = new Map([...command.fields].filter(([name]) => names?.has(name)))
  return { ...command, fields, ignoredFields }
}
