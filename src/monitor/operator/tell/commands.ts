/**
 * The commands to a single monitor, in the order of Ceph's table. `help`, the reply to get_command_descriptions, this
 * project's `ceph` program and docs/reference/access.md are generated from this table.
 *
 * Differs (refuses): Three admin commands of Ceph 20 do not exist. Instead of `raise`, use `kill`. `rocksdb show cache default` and
 *          `rocksdb reset cache default` are about Ceph's own block cache, and Monclave uses that of RocksDB.
 */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { CommandRegistry } from '#service/command/command-registry.ts'
import { failed } from '#service/command/reply.ts'
import { commandProblem } from '#service/command/validate-command.ts'
import type { Command, CommandReply, ParsedCommand } from '#service/contract.ts'
import { abort, assert } from './command/abort.ts'
import { addBootstrapPeerHint } from './command/add-bootstrap-peer-hint.ts'
import { addBootstrapPeerHintv } from './command/add-bootstrap-peer-hintv.ts'
import { backup } from './command/backup.ts'
import { backupCleanup } from './command/backup-cleanup.ts'
import { compact } from './command/compact.ts'
import { configDiff } from './command/config-diff.ts'
import { configDiffGet } from './command/config-diff-get.ts'
import { configGet } from './command/config-get.ts'
import { configHelp } from './command/config-help.ts'
import { configSet } from './command/config-set.ts'
import { configShow } from './command/config-show.ts'
import { configUnset } from './command/config-unset.ts'
import { connectionScoresDump } from './command/connection-scores-dump.ts'
import { connectionScoresReset } from './command/connection-scores-reset.ts'
import { counterDump, counterSchema } from './command/counter.ts'
import { dumpHistoricOps, dumpHistoricOpsByDuration } from './command/dump-historic-ops.ts'
import { dumpHistoricSlowOps } from './command/dump-historic-slow-ops.ts'
import { dumpMempools } from './command/dump-mempools.ts'
import { getCommandDescriptions } from './command/get-command-descriptions.ts'
import { gitVersion } from './command/git-version.ts'
import { heap } from './command/heap.ts'
import { help } from './command/help.ts'
import { injectargs } from './command/injectargs.ts'
import { leakSomeMemory } from './command/leak-some-memory.ts'
import { logDump } from './command/log-dump.ts'
import { logFlush } from './command/log-flush.ts'
import { logReopen } from './command/log-reopen.ts'
import { messengerDump } from './command/messenger-dump.ts'
import { monStatus } from './command/mon-status.ts'
import { dumpOpsInFlight, ops } from './command/ops.ts'
import { perfDump, perfDumpNumber, perfcountersDump } from './command/perf-dump.ts'
import { perfHistogramDump } from './command/perf-histogram-dump.ts'
import { perfHistogramSchema } from './command/perf-histogram-schema.ts'
import { perfReset } from './command/perf-reset.ts'
import { perfSchema, perfSchemaNumber, perfcountersSchema } from './command/perf-schema.ts'
import { protocolVersion } from './command/protocol-version.ts'
import { quorumEnter } from './command/quorum-enter.ts'
import { quorumExit } from './command/quorum-exit.ts'
import { sessions } from './command/sessions.ts'
import { smart } from './command/smart.ts'
import { syncForce } from './command/sync-force.ts'
import { version } from './command/version.ts'
import type { TellCommand } from './tell-command.ts'

/** The commands of a release. */
export const tellCommands = (release: number): readonly TellCommand[] => REGISTRY.commandsOf(release)

export const TELL_COMMANDS: readonly TellCommand[] = [
  protocolVersion,
  perfDumpNumber,
  perfSchemaNumber,
  abort,
  addBootstrapPeerHint,
  addBootstrapPeerHintv,
  assert,
  backup,
  backupCleanup,
  compact,
  configDiff,
  configDiffGet,
  configGet,
  configHelp,
  configSet,
  configShow,
  configUnset,
  connectionScoresDump,
  connectionScoresReset,
  counterDump,
  counterSchema,
  dumpHistoricOps,
  dumpHistoricOpsByDuration,
  dumpHistoricSlowOps,
  dumpMempools,
  dumpOpsInFlight,
  getCommandDescriptions(tellCommands),
  gitVersion,
  heap,
  help(tellCommands),
  injectargs,
  leakSomeMemory,
  logDump,
  logFlush,
  logReopen,
  messengerDump,
  monStatus,
  ops,
  perfDump,
  perfHistogramDump,
  perfHistogramSchema,
  perfReset,
  perfSchema,
  perfcountersDump,
  perfcountersSchema,
  quorumEnter,
  quorumExit,
  sessions,
  smart,
  syncForce,
  version,
]

const REGISTRY = new CommandRegistry(TELL_COMMANDS)

/**
 * Looks up the command that a client has sent and decodes its arguments. Returns an error reply if either fails.
 *
 * Source: ceph src/common/admin_socket.cc find_matched_hook.
 */
export const findTell = (
  parsed: ParsedCommand,
  release: number,
): E.Either<CommandReply, { readonly definition: TellCommand; readonly command: Command }> => {
  const definition = REGISTRY.find(parsed, release)
  if (definition === undefined) return E.left(failed(ERRNO.EINVAL, `unknown command prefix ${parsed.prefix}`))
  const command = REGISTRY.withArguments(definition, parsed)
  return E.isLeft(command) || commandProblem(definition.signature, parsed.fields) !== undefined
    ? E.left(failed(ERRNO.EINVAL, 'invalid command json'))
    : E.right({ definition, command: command.right })
}
