/**
 * The registry of the commands of all supported Ceph releases; each command is defined in its own file. The registry provides the command
 * descriptions for clients, the command table that a leader sends, routing, and argument decoding.
 *
 * The cluster's release determines which commands exist and which parameters they take: see `since` and `until` of a
 * command, or of a parameter in its signature. `order.json` lists all commands in an order that matches Ceph's for each
 * release.
 */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { NEWEST_TESTED_RELEASE } from '#ceph/map/release.ts'
import { AUTH_COMMANDS } from '#service/auth/commands.ts'
import type { ServiceCommand } from '#service/command/command.ts'
import { CommandRegistry } from '#service/command/command-registry.ts'
import { failed } from '#service/command/reply.ts'
import { CONFIG_COMMANDS } from '#service/config/commands.ts'
import type { Command, CommandReply, ParsedCommand } from '#service/contract.ts'
import { HEALTH_COMMANDS } from '#service/health/commands.ts'
import { KV_COMMANDS } from '#service/kv/commands.ts'
import { LOG_COMMANDS } from '#service/log/commands.ts'
import { MDSMAP_COMMANDS } from '#service/mdsmap/commands.ts'
import { MGR_COMMANDS } from '#service/mgr/commands.ts'
import { MONMAP_COMMANDS } from '#service/monmap/commands.ts'
import { NVMEOFGW_COMMANDS } from '#service/nvmeofgw/commands.ts'
import { OSDMAP_COMMANDS } from '#service/osdmap/commands.ts'
import { CRUSH_COMMANDS } from '#service/osdmap/crush/commands.ts'
import { ERASURE_COMMANDS } from '#service/osdmap/erasure/commands.ts'
import { OSD_COMMANDS } from '#service/osdmap/osd/commands.ts'
import { PG_COMMANDS } from '#service/osdmap/pg/commands.ts'
import { POOL_COMMANDS } from '#service/osdmap/pool/commands.ts'
import { TIER_COMMANDS } from '#service/osdmap/tier/commands.ts'
import { df } from './df.ts'
import { features } from './features.ts'
import { fsid } from './fsid.ts'
import { health } from './health.ts'
import { monCountMetadata } from './mon-count-metadata.ts'
import { monMetadata } from './mon-metadata.ts'
import { monOkToAddOffline } from './mon-ok-to-add-offline.ts'
import { monOkToRm } from './mon-ok-to-rm.ts'
import { monOkToStop } from './mon-ok-to-stop.ts'
import { monScrub } from './mon-scrub.ts'
import { monVersions } from './mon-versions.ts'
import type { MonitorCommand } from './monitor-command.ts'
import { nodeLs } from './node-ls.ts'
import ORDER from './order.json' with { type: 'json' }
import { osdLastStatSeq } from './osd-last-stat-seq.ts'
import { quorumStatus } from './quorum-status.ts'
import { report } from './report.ts'
import { status } from './status.ts'
import { timeSyncStatus } from './time-sync-status.ts'
import { TELL_ONLY_COMMANDS } from './unrecognized.ts'
import { version } from './version.ts'
import { versions } from './versions.ts'

/** A command is handled by its `service`, or by the monitor itself if `service` is undefined. */
export type KnownCommand = ServiceCommand | MonitorCommand

/** The commands of all releases as our sources define them, including `since` and `until`. */
export const ALL_COMMANDS: readonly KnownCommand[] = [
  ...AUTH_COMMANDS,
  ...CONFIG_COMMANDS,
  ...LOG_COMMANDS,
  ...HEALTH_COMMANDS,
  ...MONMAP_COMMANDS,
  ...OSDMAP_COMMANDS,
  ...POOL_COMMANDS,
  ...TIER_COMMANDS,
  ...ERASURE_COMMANDS,
  ...KV_COMMANDS,
  osdLastStatSeq,
  ...CRUSH_COMMANDS,
  ...OSD_COMMANDS,
  ...PG_COMMANDS,
  ...MDSMAP_COMMANDS,
  ...MGR_COMMANDS,
  ...NVMEOFGW_COMMANDS,
  fsid,
  status,
  health,
  timeSyncStatus,
  df,
  report,
  features,
  quorumStatus,
  monOkToStop,
  monOkToAddOffline,
  monOkToRm,
  version,
  nodeLs,
  monScrub,
  monMetadata,
  monCountMetadata,
  monVersions,
  versions,
  ...TELL_ONLY_COMMANDS,
]

const REGISTRY = new CommandRegistry(ALL_COMMANDS, ORDER)

const nearestKnownRelease = (release: number): number =>
  Math.min(Math.max(release, RELEASE.pacific), NEWEST_TESTED_RELEASE)

/** The commands of a release in the order of Ceph's table, as clients, managers and peers see it. */
export const monCommands = (release: number): readonly KnownCommand[] =>
  REGISTRY.commandsOf(nearestKnownRelease(release))

/** The command of `release` that matches a client's request; undefined for an unknown command. */
export const findKnownCommand = (parsed: ParsedCommand, release: number): KnownCommand | undefined =>
  REGISTRY.find(parsed, nearestKnownRelease(release))

/** Looks up a command by its signature, which must come from an earlier `findKnownCommand`. */
export const commandOfSignature = ({ signature }: Pick<Command, 'signature'>): KnownCommand | undefined =>
  REGISTRY.get(signature)

/** Returns `parsed` with its arguments decoded, or an error reply if the arguments do not match the signature. */
export const withArguments = (
  definition: KnownCommand,
  parsed: ParsedCommand,
): E.Either<CommandReply, Command> => {
  const absent = definition.service === undefined ? undefined : definition.absent
  return absent !== undefined && REGISTRY.lacksArgument(definition, parsed)
    ? E.left(failed(ERRNO.EINVAL, absent))
    : REGISTRY.withArguments(definition, parsed)
}
