/**
 * The audit log lines for a `ceph tell` or admin socket command. They do not identify the sender.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::do_admin_command.
 */
import type { ParsedCommand } from '#service/contract.ts'
import { truncateForAudit } from '../log/audit.ts'

/** Returns the line to log before the command runs, and a function for the line to log afterwards. */
export const auditLines = (
  command: ParsedCommand,
): { readonly dispatch: string; readonly end: (isDone: boolean) => string } => {
  const { prefix } = command
  const source = `from='admin socket' entity='admin socket' `
  const values = `args=[${truncateForAudit(tellValues(command).map(valueText).join(', '))}]`
  return {
    dispatch: `${source}cmd='${prefix}' ${values}: dispatch`,
    end: (isDone) => `${source}cmd=${prefix} ${values}: ${isDone ? 'finished' : 'aborted'}`,
  }
}

/** The argument values, sorted by argument name. `format` is included like any other argument. */
const tellValues = ({ fields, formatName }: ParsedCommand): readonly unknown[] =>
  [...fields, ...(formatName === undefined ? [] : [['format', formatName] as const])]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, value]) => value)

// Formats a value as C++ streams do. Source: ceph src/common/cmdparse.cc cmd_vartype_stringify.
const valueText = (value: unknown): string =>
  Array.isArray(value)
    ? `[${value.map(valueText).join(',')}]`
    : typeof value === 'boolean'
      ? String(Number(value))
      : typeof value === 'string'
        ? value
        : JSON.stringify(value)
