/**
 * Commands that are in the table but are refused as ordinary commands: they concern a single monitor, which handles them through
 * `ceph tell` or its admin socket. Only clients older than Octopus may send some of them as ordinary commands; see tell/tell.ts.
 *
 * Source: ceph src/mon/MonCommands.h; src/mon/Monitor.cc Monitor::handle_command.
 */
import { COMMAND_FLAG } from '../../codec/type/mon-command.ts'
import { RELEASE } from '../../codec/type/release.ts'
import { ERRNO } from '../../service/errno.ts'
import type { Offered } from '../../service/offered.ts'
import { failed } from '../../service/reply.ts'
import { type MonitorCommand, monitorCommand } from './monitor-command.ts'

const unrecognized = (
  signature: string,
  help: string,
  perms: string,
  { flags = COMMAND_FLAG.noforward | COMMAND_FLAG.hidden, ...offered }: Offered & { flags?: bigint } = {},
): MonitorCommand =>
  monitorCommand({
    ...offered,
    signature,
    help,
    module: 'mon',
    perms,
    flags,
    run: () => failed(ERRNO.EINVAL, 'unrecognized command'),
  })

export const UNRECOGNIZED: readonly MonitorCommand[] = [
  unrecognized('scrub', 'scrub the monitor stores', 'rw', {
    flags: COMMAND_FLAG.obsolete,
    until: RELEASE.pacific,
  }),
  unrecognized('compact', "cause compaction of monitor's leveldb/rocksdb storage", 'rw', {
    until: RELEASE.squid,
  }),
  unrecognized('compact', "cause compaction of monitor's RocksDB storage", 'rw', { since: RELEASE.tentacle }),
  unrecognized(
    'tell name=target,type=CephName name=args,type=CephString,n=N',
    'send a command to a specific daemon',
    'rw',
    { flags: 0n },
  ),
  unrecognized(
    'injectargs name=injected_args,type=CephString,n=N',
    'inject config arguments into monitor',
    'rw',
  ),
  unrecognized(
    'smart name=devid,type=CephString,req=false',
    'Query health metrics for underlying device',
    'rw',
  ),
  unrecognized('mon_status', 'report status of monitors', 'r'),
  unrecognized(
    'heap name=heapcmd,type=CephChoices,strings=dump|start_profiler|stop_profiler|release|stats name=value,type=CephString,req=false',
    'show heap usage info (available only if compiled with tcmalloc)',
    'rw',
  ),
  unrecognized('connection scores dump', 'show the scores used in connectivity-based elections', 'rwx'),
  unrecognized('connection scores reset', 'reset the scores used in connectivity-based elections', 'rwx'),
  unrecognized(
    'sync_force name=validate,type=CephChoices,strings=--yes-i-really-mean-it,req=false,until=16 name=yes_i_really_mean_it,type=CephBool,req=false,since=17',
    'force sync of and clear monitor store',
    'rw',
  ),
  unrecognized(
    'add_bootstrap_peer_hint name=addr,type=CephIPAddr',
    'add peer address as potential bootstrap peer for cluster bringup',
    'rw',
  ),
  unrecognized(
    'add_bootstrap_peer_hintv name=addrv,type=CephString',
    'add peer address vector as potential bootstrap peer for cluster bringup',
    'rw',
  ),
  unrecognized('quorum enter ', 'force monitor back into quorum', 'rw'),
  unrecognized('quorum exit', 'force monitor out of the quorum', 'rw'),
  unrecognized('ops', 'show the ops currently in flight', 'r'),
  unrecognized('sessions', 'list existing sessions', 'r'),
  unrecognized('dump_historic_ops', 'show recent ops', 'r'),
  unrecognized('dump_historic_ops_by_duration', 'show recent ops sorted by duration', 'r', {
    since: RELEASE.squid,
  }),
  unrecognized('dump_historic_slow_ops', 'show recent slow ops', 'r'),
  unrecognized('dump_ops_in_flight', 'show the ops currently in flight', 'r', { since: RELEASE.squid }),
]
