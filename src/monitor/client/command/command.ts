/**
 * Routes a command from the JSON of an MMonCommand to the service, manager or monitor function that handles it. A command is
 * parsed, looked up and authorized once; while it waits, its request keeps the result.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::handle_command, _allowed_command, _generate_command_map.
 */
import * as E from 'fp-ts/lib/Either.js'
import { formatJson } from '#base/json.ts'
import { Memo } from '#base/memo.ts'
import { FEATURE, hasFeature } from '#ceph/codec/type/feature.ts'
import { COMMAND_FLAG, type MonCommand } from '#ceph/codec/type/mon-command.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { MMonCommand } from '#ceph/message/mon-command.ts'
import { contextOf, releaseOf } from '#monitor/core/context.ts'
import { ownRelease } from '#monitor/core/release.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { auditSubject, describeRequest, isAudited } from '#monitor/operator/log/audit.ts'
import { DEBUG_QUEUE_MAX } from '#monitor/operator/log/cluster-log.ts'
import { isOldClientTell, runOldClientTell } from '#monitor/operator/tell/tell.ts'
import type { TellOwner } from '#monitor/operator/tell/tell-command.ts'
import { capabilityArgs } from '#service/command/capability-args.ts'
import { commandDescriptions } from '#service/command/command-descriptions.ts'
import { parseCommand } from '#service/command/command-parse.ts'
import { replyEffect, failed, output } from '#service/command/reply.ts'
import type { CommandReply, Output, ParsedCommand, Request } from '#service/contract.ts'
import { isSessionCapable } from '#service/message/access.ts'
import { forwardToMgr } from '../mgr-client/command.ts'
import { forwardToLeader } from '../request/forward.ts'
import { readableFor, waitsToRead } from '../request/may-read.ts'
import { dispatchToService } from '../request/service-dispatch.ts'
import { runServiceEffects } from '../request/service-effect.ts'
import { wait } from '../request/waiter.ts'
import { findCommand, withDeclaredFields } from './command-table.ts'
import { withReleaseRemedy } from './later-release.ts'
import type { MonitorCommand } from './monitor-command.ts'
import { judgePendingRise } from './pending-rise.ts'
import {
  findKnownCommand,
  type KnownCommand,
  commandOfSignature,
  monCommands,
  withArguments,
} from './registry.ts'

const sendReply = (turn: Turn<'request'>, request: Request, reply: Output): void =>
  runServiceEffects(turn, [replyEffect(request, reply)])

export const handleCommand = (
  turn: Turn<'request' | 'commit' | 'mgrClient' | TellOwner>,
  request: Request,
  message: MMonCommand,
): void => {
  if (message.fsid !== turn.state.config.fsid) {
    sendReply(turn, request, failed(ERRNO.EPERM, 'wrong fsid'))
    return
  }
  const parsed = parseCommand(message.cmd, message.data)
  if (E.isLeft(parsed)) sendReply(turn, request, parsed.left)
  else if (parsed.right.prefix === 'get_command_descriptions')
    sendReply(turn, withCommand(request, parsed.right), descriptionsReply(turn, request))
  else if (!handleBeforeRise(turn, request, parsed.right)) routeCommand(turn, request, parsed.right, message)
}

// Cached, because every invocation of the `ceph` CLI requests the descriptions of a thousand commands.
const descriptionCache = new Memo<
  readonly MonCommand[],
  { readonly of: readonly unknown[]; readonly reply: CommandReply }
>()

const descriptionsReply = (turn: Turn, { session }: Request): CommandReply => {
  const { services, leaderCommands } = turn.state
  const release = releaseOf(turn.state)
  const knowsPositional = hasFeature(session.features, FEATURE.SERVER_QUINCY)
  const cacheKey = [services.mgr.commandDescs, release, knowsPositional]
  const cacheEntry = descriptionCache.get(leaderCommands)
  if (cacheEntry?.of.every((part, i) => part === cacheKey[i]) === true) return cacheEntry.reply
  const commands = [...services.mgr.commandDescs, ...leaderCommands]
  const reply = output(formatJson(commandDescriptions(commands, release, { knowsPositional })))
  return descriptionCache.set(leaderCommands, { of: cacheKey, reply }).reply
}

/** Returns `request` with `command`, whose arguments are not decoded yet. `Object.assign` is several times faster here than a spread. */
const withCommand = (request: Request, command: ParsedCommand, signature = command.prefix): Request => ({
  ...request,
  command: Object.assign({ signature, args: undefined }, command),
})

/** Handles a command that needs a pending rise of the release, and returns false for any other. */
const handleBeforeRise = (
  turn: Turn<'request' | 'commit'>,
  request: Request,
  parsed: ParsedCommand,
): boolean => {
  if (judgePendingRise(turn, parsed) === undefined) return false
  const table = monCommands(ownRelease(turn.state).release)
  const entry = findCommand(table, parsed.prefix)
  const command = withDeclaredFields(parsed, table)
  const outcome = judgePendingRise(turn, command)
  if (entry === undefined || outcome === undefined) return false
  const { phase, paxos } = turn.state
  // A waiting command comes here again after each commit, so only its end is audited: each audit line causes a commit.
  if (outcome !== 'wait' || !isPermitted(request, command, entry)) {
    const refusal = authorizeCommand(turn, withCommand(request, command, entry.signature), command, entry)
    sendReply(turn, request, refusal ?? (outcome === 'wait' ? ACCESS_DENIED : outcome))
  } else if (phase === 'peon') forwardToLeader(turn, request)
  else if (phase === 'leader') wait(turn, { _tag: 'Committed', version: paxos.stored.lastCommitted }, request)
  else wait(turn, { _tag: 'Quorum' }, request)
  return true
}

const ACCESS_DENIED = failed(ERRNO.EACCES, 'access denied')

const isPermitted = ({ session }: Request, command: ParsedCommand, entry: MonCommand): boolean =>
  isSessionCapable(
    session,
    { service: entry.module, perms: entry.perms, command: command.prefix },
    capabilityArgs(command),
  )

/** Whether `handleCommand` would refuse the command at once, because it is malformed or not permitted. */
export const isCommandDenied = ({ state }: Turn, request: Request, message: MMonCommand): boolean => {
  const parsed = parseCommand(message.cmd, message.data)
  if (E.isLeft(parsed)) return true
  const { prefix } = parsed.right
  const entry =
    findCommand(monCommands(releaseOf(state)), prefix) ?? findCommand(state.services.mgr.commandDescs, prefix)
  return entry !== undefined && !isPermitted(request, parsed.right, entry)
}

const routeCommand = (
  turn: Turn<'request' | 'commit' | 'mgrClient' | TellOwner>,
  request: Request,
  parsed: ParsedCommand,
  message: MMonCommand,
): void => {
  const { services, leaderCommands, phase } = turn.state
  const mgrCommands = services.mgr.commandDescs
  const monTable = monCommands(releaseOf(turn.state))
  const localEntry = findCommand(monTable, parsed.prefix)
  const mgrEntry = findCommand(mgrCommands, parsed.prefix)
  const leaderEntry = findCommand(leaderCommands, parsed.prefix) ?? mgrEntry
  if (leaderEntry === undefined) {
    // The command is not attached to the request, so that it is not logged: even its name may be a mistyped secret.
    const refusal = failed(ERRNO.EINVAL, 'command not known')
    sendReply(turn, request, withReleaseRemedy(refusal, parsed, releaseOf(turn.state)))
    return
  }
  turn.log(10, () => {
    const text = describeRequest(withCommand(request, parsed))
    const { isRouted, features } = request.session
    return `handle_command ${isRouted ? `forward(${text} con_features ${features})` : text}`
  })
  const entry = localEntry ?? mgrEntry
  if (entry === undefined || (phase === 'peon' && !isCompatible(entry, leaderEntry))) {
    // A leader of another release may define other commands: forward the request, or wait until there is a leader.
    if (!isPermitted(request, parsed, leaderEntry))
      sendReply(
        turn,
        request,
        authorizeCommand(turn, withCommand(request, parsed), parsed, leaderEntry) ?? ACCESS_DENIED,
      )
    else if (phase === 'peon') forwardToLeader(turn, request)
    else wait(turn, { _tag: 'Quorum' }, request)
    return
  }
  const isForMgr = (entry.flags & COMMAND_FLAG.mgr) !== 0n
  const command = withDeclaredFields(parsed, isForMgr ? mgrCommands : monTable)
  const undecodedRequest = withCommand(request, command, entry.signature)
  const refusal = authorizeCommand(turn, undecodedRequest, command, entry)
  if (refusal !== undefined) sendReply(turn, undecodedRequest, refusal)
  else if (isForMgr) forwardToMgr(turn, undecodedRequest, command, message)
  else if (isOldClientTell(undecodedRequest.session, command))
    sendReply(turn, undecodedRequest, runOldClientTell(turn, undecodedRequest.session, command))
  else decodeAndRun(turn, undecodedRequest, command)
}

const isCompatible = (a: MonCommand, b: MonCommand): boolean =>
  a.signature === b.signature && a.module === b.module && a.perms === b.perms

/** Returns an error reply if the command is obsolete or not permitted, otherwise undefined. Also writes the audit log entry. */
const authorizeCommand = (
  turn: Turn,
  request: Request,
  command: ParsedCommand,
  entry: MonCommand,
): CommandReply | undefined => {
  const { options } = turn.state.config
  const obsoleteFlags = options.bool('mon_debug_deprecated_as_obsolete')
    ? COMMAND_FLAG.obsolete | COMMAND_FLAG.deprecated
    : COMMAND_FLAG.obsolete
  if ((entry.flags & obsoleteFlags) !== 0n)
    return failed(ERRNO.ENOTSUP, 'command is obsolete; please check usage and/or man page')
  if (request.session.isRouted && (entry.flags & COMMAND_FLAG.noforward) !== 0n)
    return failed(ERRNO.EINVAL, 'forward for noforward command')
  const allowed = isPermitted(request, command, entry)
  // Any key can cause denials, so their lines get only the part of the queue that debug lines get.
  if (isAudited(command.prefix) && (allowed || turn.state.logQueue.length < DEBUG_QUEUE_MAX)) {
    const level = /[wx]/.test(entry.perms) ? 'info' : 'debug'
    turn.clusterLog(
      'audit',
      level,
      `${auditSubject(request, releaseOf(turn.state))}: ${allowed ? 'dispatch' : ' access denied'}`,
    )
  }
  turn.log(10, () => `_allowed_command ${allowed ? 'capable' : 'not capable'}: ${command.prefix}`)
  return allowed ? undefined : ACCESS_DENIED
}

const decodeAndRun = (
  turn: Turn<'request' | 'commit' | 'mgrClient'>,
  undecodedRequest: Request,
  parsed: ParsedCommand,
): void => {
  const definition = findKnownCommand(parsed, releaseOf(turn.state))
  if (definition === undefined) return
  const command = withArguments(definition, parsed)
  if (E.isLeft(command)) sendReply(turn, undecodedRequest, command.left)
  else
    runCommand(
      turn,
      Object.assign(definition.service === undefined ? {} : { definition }, undecodedRequest, {
        command: command.right,
      }),
      definition,
    )
}

/** Resumes a command that was waiting. */
export const resumeCommand = (turn: Turn<'request' | 'commit' | 'mgrClient'>, request: Request): void => {
  const definition = request.definition ?? (request.command && commandOfSignature(request.command))
  if (definition !== undefined) runCommand(turn, request, definition)
}

const runCommand = (
  turn: Turn<'request' | 'commit' | 'mgrClient'>,
  request: Request,
  definition: KnownCommand,
): void => {
  if (definition.service === undefined) handleLocally(turn, request, definition)
  else dispatchToService(turn, definition.service, request)
}

const handleLocally = (turn: Turn<'request'>, request: Request, definition: MonitorCommand): void => {
  const { phase } = turn.state
  if (phase !== 'leader' && phase !== 'peon') {
    wait(turn, { _tag: 'Quorum' }, request)
    return
  }
  if (waitsToRead(turn, request, readableFor(request, 'monmap'))) return
  if (definition.isLeaderOnly === true && phase === 'peon') forwardToLeader(turn, request)
  else if (request.command !== undefined) {
    const reply = definition.run(turn.state, contextOf(turn), request.command, request.session)
    if (definition.task !== undefined) turn.defer(definition.task)
    sendReply(turn, request, reply)
  }
}
