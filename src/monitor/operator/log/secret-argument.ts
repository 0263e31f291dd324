/**
 * Decides which commands may carry a secret in their arguments. The text of such a command is never logged. Every client with
 * `mon r` can read the audit log, and every local user can read the monitor's own log.
 *
 * SECRET_COMMANDS lists all monitor commands and built-in manager commands that take secrets.
 * For the commands of manager modules, and for arguments that a command does not define, the names of the arguments decide.
 *
 * Differs (output): Ceph omits only `config set` and `config-key set` from the audit log, and logs the text of any command
 *          before it checks whether the command exists; this monitor never logs the text of a command that may hold a secret.
 * Source: ceph src/mon/Monitor.cc Monitor::handle_command.
 */
import { hasArgument } from '#monitor/client/command/command-table.ts'
import { ALL_COMMANDS } from '#monitor/client/command/registry.ts'
import type { ParsedCommand } from '#service/contract.ts'
import { MGR_COMMAND_TABLE } from '#service/mgr/command-table.ts'

/** Command prefix → the kind of secret that the command takes. */
const SECRET_COMMANDS: ReadonlyMap<string, string> = new Map([
  ['config set', 'passwords in the options of manager modules'],
  ['config-key set', 'keys of encrypted disks, SSH keys, certificates'],
  ['config-key put', 'the same; the old name of `config-key set`'],
  ['injectargs', 'any option, as `config set`'],
  ['tell', 'another command whole'],
  ['mds tell', 'another command whole'],
])

// Argument names that suggest a secret. A module's `config-set` calls an option's new value `val` or `value`; a URL may contain a password.
export const SECRET_NAME = /pass|secret|token|cred|cert|key|val|url/i

/** Whether every use of the command may contain a secret. */
export const isSecretCommand = (prefix: string): boolean => SECRET_COMMANDS.has(prefix)

/** Whether this use of a command may contain a secret. */
export const mayHoldSecret = ({ prefix, fields, ignoredFields = [] }: ParsedCommand): boolean =>
  isSecretCommand(prefix) ||
  [...fields.keys(), ...ignoredFields].some((name) => isSecretArgument(prefix, name))

/** Whether the name suggests a secret, and belongs to no built-in command. */
export const isSecretArgument = (prefix: string, name: string): boolean =>
  SECRET_NAME.test(name) &&
  !hasArgument(ALL_COMMANDS, prefix, name) &&
  !hasArgument(MGR_COMMAND_TABLE, prefix, name)
