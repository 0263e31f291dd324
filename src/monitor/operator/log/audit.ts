/**
 * Formats commands for the logs, omitting arguments that may be secret.
 *
 * Differs (output): The audit log has a `finished` line for every successful command that writes; Ceph leaves out some that change nothing,
 * and also has one for a command such as `osd rm` that fails for only some of its OSDs.
 * Limits: AUDIT_TEXT_MAX characters of a command.
 * Source: ceph src/mon/Monitor.cc Monitor::handle_command.
 */
import { printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { printEntityName, printEntityNumber } from '#ceph/codec/type/entity-name.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { Command, ParsedCommand, Request } from '#service/contract.ts'
import { claimToShow } from '#service/message/sender.ts'
import { isSecretCommand, mayHoldSecret } from './secret-argument.ts'

const AUDIT_TEXT_MAX = 4096

/**
 * Formats the sender, as in `from='client.? 127.0.0.1:0/1' entity='client.admin' `. As in Ceph, the leader omits the address of a peon's
 * client, which appears in the peon's own audit line.
 */
const auditSource = ({ session }: Request): string => {
  const addrs = session.isRouted ? '' : printAddrvec(session.addrs)
  const source = `${printEntityNumber(claimToShow(session.claimed))} ${addrs}`
  const { entityName } = session.identity
  return `from='${source}' entity='${entityName === undefined ? '' : printEntityName(entityName)}' `
}

/** Formats sender and command: `from='…' entity='…' cmd=[{"prefix": …}]`. Ceph 20.2.4 omits the brackets and appends a space. */
export const auditSubject = (request: Request, release: number): string =>
  `${auditSource(request)}cmd=${release >= SINCE.bareAuditCommand ? `${textOf(request)} ` : `[${textOf(request)}]`}`

// Truncates text for the audit log. Every monitor stores the line, so an unauthorized client could otherwise fill their disks.
// The characters are copied, because a slice would keep the whole text in memory.
export const truncateForAudit = (text: string): string =>
  text.length <= AUDIT_TEXT_MAX
    ? text
    : `${text.slice(0, AUDIT_TEXT_MAX).split('').join('')}… (${text.length} characters)`

const textOf = ({ command }: Request): string =>
  command === undefined ? '' : truncateForAudit(commandForLog(command))

/** The audit line of a committed change, with only the sender for a command that always takes a secret. Ceph 21 drops the brackets here too. */
export const auditFinishedLine = (request: Request, release: number): string => {
  const prefix = request.command?.prefix ?? ''
  const command = release >= SINCE.bareFinishedCommand ? `${textOf(request)} ` : `[${textOf(request)}]`
  return auditSource(request) + (isAudited(prefix) ? `cmd='${command}': finished` : '')
}

/** Returns a command's text for logs. Use it only for known commands: the name of an unknown command may be a secret. */
const commandForLog = (command: ParsedCommand): string =>
  mayHoldSecret(command) ? `{"prefix": "${command.prefix}", …}` : command.text

/** Describes a request for the logs and the op history. */
export const describeRequest = ({ message, command }: Pick<Request, 'message' | 'command'>): string =>
  command === undefined ? message._tag : `mon_command(${commandForLog(command)} v 0)`

/**
 * Returns a reply's text for the monitor's own log, or an empty string for `auth` commands and whenever the reply may repeat a secret that
 * the client sent.
 */
export const replyForLog = (command: Command, text: string): string =>
  mayHoldSecret(command) || command.input.length > 0 || command.prefix.startsWith('auth') ? '' : text

/** Whether a command is logged in the audit log when it is dispatched. As in Ceph, commands that take secrets are not. */
export const isAudited = (prefix: string): boolean => !isSecretCommand(prefix)
