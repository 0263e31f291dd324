/**
 * Returns an error reply if `ceph tell` may not run a command. `ceph tell` is more restricted than the admin socket, which only the
 * monitor's own user can open: it may not change an option whose value is a path, and changing an option that controls who may log in
 * requires the right to change keys.
 */
import { MONITOR_PATH_OPTIONS, PATH_OPTION_HINT } from '#ceph/config/guarded-option.ts'
import { OPTIONS, IGNORED_OPTIONS } from '#ceph/config/option.ts'
import { ERRNO, printErrno } from '#ceph/errno.ts'
import { failed } from '#service/command/reply.ts'
import { refuseLoginOptions } from '#service/config/login-option.ts'
import type { Command, CommandReply, Session } from '#service/contract.ts'
import type { TellCommand } from './tell-command.ts'

export const whyTellRefused = (
  session: Session,
  { changedOptions }: TellCommand,
  { args }: Command,
): CommandReply | undefined => {
  const names = changedOptions?.(args) ?? []
  // Path options that are read only at startup need no check here: the command itself refuses them, for every caller.
  const path = names.find((name) => MONITOR_PATH_OPTIONS.has(name) && OPTIONS.get(name)?.runtime === true)
  if (path === undefined) return refuseLoginOptions(session, names)
  const hint = IGNORED_OPTIONS.has(path) ? "it has no effect on Monclave's monitors" : PATH_OPTION_HINT
  return failed(ERRNO.EPERM, `error setting '${path}': ${printErrno(ERRNO.EPERM)}: ${hint}`)
}
