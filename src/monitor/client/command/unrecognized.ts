/**
 * Commands that are in the table but are refused as ordinary commands: they concern a single monitor, which handles them through
 * `ceph tell` or its admin socket. Only clients older than Octopus may send some of them as ordinary commands; see tell/tell.ts.
 *
 * Source: ceph src/mon/MonCommands.h; src/mon/Monitor.cc Monitor::handle_command.
 */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { ReleaseRange } from '#service/command/release-range.ts'
import { failed } from '#service/command/reply.ts'
import { type MonitorCommand, monitorCommand } from './monitor-command.ts'

const tellOnlyCommand = (
  signature: string,
  help: string,
  perms: string,
  {
    flags = COMMAND_FLAG.noforward | COMMAND_FLAG.hidden,
    ...releaseRange
  }: ReleaseRange & { flags?: bigint } = {},
): MonitorCommand =>
  monitorCommand({
    ...releaseRange,
    signature,
    help,
    module: 'mon',
    perms,
    flags,
    run: () => failed(ERRNO.EINVAL, 'unrecognized command'),
  })

export const TELL_ONLY_COMMANDS: readonly MonitorCommand[] = [
  tellOnlyCommand('scrub', 'scrub the monitor stores', 'rw', {
    flags: COMMAND_FLAG.obsolete,
    until: RELEASE.pacific,
  }),
  tellOnlyCommand('compact', "cause compaction of monitor's leveldb/rocksdb storage", 'rw', {
    until: RELEASE.squid,
  }),
  tellOnlyCommand('compact', "cause compaction of monitor's RocksDB storage", 'rw', {
    since: RELEASE.tentacle,
  }),
  tellOnlyCommand(
    'tell name=target,type=CephName name=args,type=CephString,n=N',
    'send a command to a specific daemon',
    'rw',
    { flags: 0n },
  ),
  tellOnlyCommand(
    'injectargs name=injected_args,type=CephString,n=N',
    'inject config arguments into monitor',
    'rw',
  ),
  tellOnlyCommand(
    'smart name=devid,type=CephString,req=false',
    'Query health metrics for underlying device',
    'rw',
  ),
  tellOnlyCommand('mon_status', 'report status of monitors', 'r'),
  tellOnlyCommand(
    'heap name=heapcmd,type=CephChoices,strings=dump|start_profiler|stop_profiler|release|stats name=value,type=CephString,req=false',
    'show heap usage info (available only if compiled with tcmalloc)',
    'rw',
  ),
  tellOnlyCommand('connection scores dump', 'show the scores used in connectivity-based elections', 'rwx'),
  tellOnlyCommand('connection scores reset', 'reset the scores used in connectivity-based elections', 'rwx'),
  tellOnlyCommand(
    'sync_force name=validate,type=CephChoices,strings=--yes-i-really-mean-it,req=false,until=16 name=yes_i_really_mean_it,type=CephBool,req=false,since=17',
    'force sync of and clear monitor store',
    'rw',
  ),
  tellOnlyCommand(
    'add_bootstrap_peer_hint name=addr,type=CephIPAddr',
    'add peer address as potential bootstrap peer for cluster bringup',
    'rw',
  ),
  tellOnlyCommand(
    'add_bootstrap_peer_hintv name=addrv,type=CephString',
    'add peer address vector as potential bootstrap peer for cluster bringup',
    'rw',
  ),
  tellOnlyCommand('quorum enter ', 'force monitor back into quorum', 'rw'),
  tellOnlyCommand('quorum exit', 'force monitor out of the quorum', 'rw'),
  tellOnlyCommand('ops', 'show the ops currently in flight', 'r'),
  tellOnlyCommand('sessions', 'list existing sessions', 'r'),
  tellOnlyCommand('dump_historic_ops', 'show recent ops', 'r'),
  tellOnlyCommand('dump_historic_ops_by_duration', 'show recent ops sorted by duration', 'r', {
    since: RELEASE.reef,
  }),
  tellOnlyCommand('dump_historic_slow_ops', 'show recent slow ops', 'r'),
  tellOnlyCommand('dump_ops_in_flight', 'show the ops currently in flight', 'r', { since: RELEASE.reef }),
]
