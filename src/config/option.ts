/**
 * The schema of Ceph's options: names, types, defaults and limits, without descriptions. options.json contains the schema of 16.2.15, and
 * newer-options.json the changes of later releases. Both are captured from running monitors; see tools/capture/option-table.ts and
 * newer-options.ts.
 */
import { expectDefined } from '../base/assert.ts'
import { memoizeByValue } from '../base/memo.ts'
import { RELEASE } from '../codec/type/release.ts'
import changes from './newer-options.json' with { type: 'json' }
import table from './options.json' with { type: 'json' }
import ignored from './without-effect.json' with { type: 'json' }

type OptionType =
  'bool' | 'int' | 'uint' | 'str' | 'float' | 'size' | 'secs' | 'millisecs' | 'addr' | 'addrvec' | 'uuid'

/** A parsed value: bigint for int, uint, size, secs and millisecs; number for float; string for str, addr, addrvec and uuid. */
export type OptionValue = bigint | number | boolean | string

export interface Option {
  readonly name: string
  readonly type: OptionType
  readonly level: 'basic' | 'advanced' | 'dev' | 'unknown'
  readonly default?: string
  /** Default in a daemon, if it differs from the general default. */
  readonly daemonDefault?: string
  readonly min?: string
  readonly max?: string
  readonly enumValues?: readonly string[]
  readonly flags?: readonly string[]
  readonly services?: readonly string[]
  readonly tags?: readonly string[]
  readonly seeAlso?: readonly string[]
  /** Description from a manager module or from this file; Ceph's own descriptions are not included. */
  readonly desc?: string
  readonly longDesc?: string
  /** May be changed while the daemon runs. */
  readonly runtime?: boolean
  /** Whether the option has a config observer in Ceph. For other options, Ceph warns that a change may need a restart. */
  readonly observed?: boolean
  /** Whether the value is a subsystem's debug level (log and gather level): `N` or `N/M`. */
  readonly subsystem?: boolean
}

/** Changes in a release: options that are new or changed, and names that no longer exist. */
interface SchemaChange {
  readonly gone: readonly string[]
  readonly rows: readonly Option[]
}

/** Options that Ceph's monitor uses and Monclave ignores; test/standalone/config/inventory.test.ts checks the list. */
export const IGNORED_OPTIONS: ReadonlySet<string> = new Set(ignored)

const withIgnoredNote = (row: Option): Option =>
  IGNORED_OPTIONS.has(row.name) ? { ...row, desc: "Monclave's monitors ignore this option." } : row

// test/standalone/config/option.test.ts checks both files against these types: a check here would delay every start of a program.
const PACIFIC_ROWS = (table as readonly Option[]).map(withIgnoredNote)
const SCHEMA_CHANGES = Object.entries(changes as Readonly<Record<string, SchemaChange>>).map(
  ([release, change]) => ({
    release: Number(release),
    gone: change.gone,
    rows: change.rows.map(withIgnoredNote),
  }),
)

/** Options that Ceph added in release 21. Monclave supports them regardless of the cluster's release. */
const BACKUP_OPTIONS: readonly Option[] = [
  {
    name: 'mon_backup_interval',
    type: 'secs',
    level: 'advanced',
    default: '0',
    desc: 'Back up the data directory at this interval; 0 to disable.',
    seeAlso: ['mon_backup_path'],
    runtime: true,
    observed: true,
  },
  {
    name: 'mon_backup_path',
    type: 'str',
    level: 'advanced',
    default: '/var/backups/ceph/mon/$cluster-$id',
    desc: 'Directory for the backups of this monitor, preferably on another disk or machine.',
    runtime: true,
    observed: true,
  },
  {
    name: 'mon_backup_min_avail',
    type: 'int',
    level: 'advanced',
    default: '10',
    min: '0',
    max: '100',
    desc: 'Skip the backup when the free space on the backup disk is at or below this percentage.',
    runtime: true,
    observed: true,
  },
  {
    name: 'mon_backup_cleanup_interval',
    type: 'secs',
    level: 'advanced',
    default: '0',
    desc: 'Remove old backups at this interval; 0 to do so after each backup that mon_backup_interval has caused.',
    runtime: true,
    observed: true,
  },
  {
    name: 'mon_backup_keep_last',
    type: 'uint',
    level: 'advanced',
    default: '6',
    desc: 'How many of the newest backups to keep; the newest one is always kept.',
    runtime: true,
    observed: true,
  },
  {
    name: 'mon_backup_keep_hourly',
    type: 'uint',
    level: 'advanced',
    default: '5',
    desc: 'How many older backups to keep, one per hour.',
    runtime: true,
    observed: true,
  },
  {
    name: 'mon_backup_keep_daily',
    type: 'uint',
    level: 'advanced',
    default: '7',
    desc: 'How many even older backups to keep, one per day.',
    runtime: true,
    observed: true,
  },
]

/** Options that Ceph does not have. `desc` is for `config help`, and for docs/reference/options.md. */
const MONCLAVE_OPTIONS: readonly Option[] = [
  {
    name: 'monclave_propose_when_idle',
    type: 'bool',
    level: 'advanced',
    default: 'true',
    desc: 'Propose a change as soon as no other proposal is in progress; only changes from many OSDs are batched. If false, all changes are collected for paxos_propose_interval, as in Ceph.',
    runtime: true,
    observed: true,
  },
  {
    name: 'monclave_release',
    type: 'str',
    level: 'advanced',
    default: 'pacific',
    desc: 'The Ceph release of a new cluster. An older cluster rises to it once all monitors have this value and its OSDs allow it; that cannot be undone.',
    enumValues: ['pacific', 'quincy', 'reef', 'squid', 'tentacle'],
    runtime: true,
  },
  {
    name: 'monclave_ceph_version',
    type: 'str',
    level: 'advanced',
    default: '',
    desc: 'The output of `ceph-mon --version` for the point release that the monitor acts as. The environment variable MONCLAVE_CEPH_VERSION sets the defaults of this option and of monclave_release.',
  },
  {
    name: 'monclave_strict_lease',
    type: 'bool',
    level: 'advanced',
    default: 'true',
    desc: "Use the strict lease protocol if all monitors in the quorum run Monclave and enable this option; otherwise use Ceph's lease protocol.",
    seeAlso: ['monclave_lease', 'monclave_clock_drift'],
  },
  {
    name: 'monclave_lease',
    type: 'float',
    level: 'advanced',
    default: '0.4',
    desc: 'Duration of a lease in seconds, and so the minimum time to replace a disconnected leader.',
    min: '0.05',
    max: '1',
    runtime: true,
  },
  {
    name: 'monclave_silence',
    type: 'float',
    level: 'advanced',
    default: '1',
    desc: 'Seconds for which the link, process or disk of a monitor must stall before the quorum goes on without it. Under load, and after a stall, the timeout grows up to 10 seconds.',
    min: '0.2',
    runtime: true,
  },
  {
    name: 'monclave_probation_max',
    type: 'float',
    level: 'advanced',
    default: '300',
    desc: 'Seconds for which a stall counts as recent. The timeout of a monitor is twice its longest recent stall; with 0, stalls lengthen no timeout.',
    min: '0',
    runtime: true,
  },
  {
    name: 'monclave_vote_grace',
    type: 'float',
    level: 'advanced',
    default: '0.5',
    desc: 'Seconds that a candidate with a majority waits for further votes.',
    min: '0.05',
    runtime: true,
  },
  {
    name: 'monclave_keepalive',
    type: 'float',
    level: 'advanced',
    default: '2',
    desc: 'Seconds between keepalives to a monitor that sends nothing. If a keepalive gets no reply, the connection is replaced.',
    min: '0.1',
    max: '60',
  },
  {
    name: 'monclave_pool_trash',
    type: 'uint',
    level: 'advanced',
    default: '0',
    desc: 'Seconds for which a removed pool is kept under another name; 0 deletes it at once.',
    max: '31536000',
    runtime: true,
  },
  {
    name: 'monclave_memory_limit',
    type: 'size',
    level: 'advanced',
    default: '0',
    desc: 'Private memory near which the monitor throttles clients, and above which it exits; 0 for no limit. Read only from ceph.conf or the command line.',
  },
  {
    name: 'monclave_clock_drift',
    type: 'float',
    level: 'advanced',
    default: '0.01',
    desc: 'Maximum error in the speed of a clock, as a fraction.',
    min: '0',
    max: '0.2',
  },
  {
    name: 'monclave_mkfs',
    type: 'bool',
    level: 'advanced',
    default: 'false',
    desc: 'If the data directory has no store, create it as --mkfs does, and then start the monitor.',
  },
  {
    name: 'monclave_data_avail_enough',
    type: 'size',
    level: 'advanced',
    default: '0',
    desc: 'A disk with at least this much free space is not reported as low on space, whatever the percentage; 0 to disable.',
    runtime: true,
  },
  {
    name: 'monclave_accept_older_osdmap',
    type: 'str',
    level: 'advanced',
    default: '',
    desc: 'Ids of the OSDs whose newer osdmaps the monitors ignore. Changes that are only in those maps, such as new pools, will be lost.',
    runtime: true,
    observed: true,
  },
  {
    name: 'monclave_use_mon_keyring',
    type: 'bool',
    level: 'advanced',
    default: 'false',
    desc: "Use the key of mon. in the keyring file, even if `auth rotate` has created a newer key; like ceph-mon's --use-mon-keyring.",
  },
  {
    name: 'monclave_allow_cut_off',
    type: 'bool',
    level: 'dev',
    default: 'false',
    desc: 'For tests: allow the admin socket to disconnect this monitor from others.',
  },
  {
    name: 'monclave_trace',
    type: 'str',
    level: 'dev',
    default: '',
    desc: 'File for a trace: one line of JSON for each step of the election and of Paxos; empty to disable.',
    seeAlso: ['monclave_tracing'],
  },
  {
    name: 'monclave_tracing',
    type: 'bool',
    level: 'advanced',
    default: 'false',
    desc: 'Keep a trace of the last elections, commits and replies in `trace/` of the data directory, for `monclave check-traces`.',
    runtime: true,
    observed: true,
  },
  {
    name: 'monclave_tracing_size',
    type: 'size',
    level: 'advanced',
    default: '134217728',
    min: '1048576',
    desc: 'Maximum total size of the files that monclave_tracing keeps for one monitor; the oldest are removed.',
    runtime: true,
    observed: true,
  },
  {
    name: 'monclave_recorder',
    type: 'str',
    level: 'advanced',
    default: '',
    desc: 'Directory in which the monitor keeps its last events, for `monclave replay`; empty to disable.',
    seeAlso: ['monclave_recorder_size'],
  },
  {
    name: 'monclave_recorder_size',
    type: 'size',
    level: 'advanced',
    default: '134217728',
    min: '4194304',
    desc: 'Maximum total size of the files of one monitor in the directory of monclave_recorder; the oldest are removed.',
  },
  {
    name: 'monclave_metrics_addr',
    type: 'str',
    level: 'advanced',
    default: '',
    desc: 'PORT (on loopback) or IP:PORT of the metrics and the status page; empty to disable.',
    seeAlso: ['monclave_metrics_token'],
  },
  {
    name: 'monclave_metrics_token',
    type: 'str',
    level: 'advanced',
    default: '',
    desc: 'Password for the metrics and the status page; required if other machines can reach them.',
  },
]

const indexByName = (options: readonly Option[]): ReadonlyMap<string, Option> =>
  new Map(options.map((option) => [option.name, option]))

const PACIFIC_OPTIONS = indexByName(PACIFIC_ROWS)

/**
 * All options of all releases by name: those of release 16 in the order of Ceph's table, then those of later releases, then
 * Monclave's own. An option that release 16 has is defined as in that release.
 */
export const OPTIONS: ReadonlyMap<string, Option> = new Map([
  ...PACIFIC_OPTIONS,
  ...[...indexByName(SCHEMA_CHANGES.flatMap((change) => change.rows))].filter(
    ([name]) => !PACIFIC_OPTIONS.has(name),
  ),
  ...indexByName(BACKUP_OPTIONS),
  ...indexByName(MONCLAVE_OPTIONS),
])

/**
 * Options of release 20 that were backported to release 19 in versions 19.2.1 to 19.2.7. Source: ceph doc/releases/squid.rst and the pull
 * requests that it links to.
 */
const BACKPORTED_TO_SQUID: ReadonlySet<string> = new Set([
  'mon_fsmap_prune_threshold',
  'mon_down_added_grace',
  'mon_stretch_max_bucket_weight_delta',
  'mon_auth_allow_insecure_key',
  'mon_auth_emergency_allowed_ciphers',
])

/** Returns the schema changes up to `release`. The changes of release 17 were not recorded: its options are nearly those of release 18. */
const schemaChangesUpTo = (release: number): readonly SchemaChange[] => {
  const recordedRelease = release === RELEASE.quincy ? RELEASE.reef : release
  return SCHEMA_CHANGES.filter(({ release: since }) => since <= recordedRelease)
}

/** The options that exist in a cluster of `release`, as defined in that release. */
export const optionsForRelease = memoizeByValue((release: number): ReadonlyMap<string, Option> => {
  const table = new Map(PACIFIC_OPTIONS)
  for (const change of schemaChangesUpTo(release)) {
    for (const name of change.gone) table.delete(name)
    for (const row of change.rows) table.set(row.name, row)
  }
  if (release === RELEASE.squid)
    for (const row of SCHEMA_CHANGES.flatMap((change) => change.rows).filter(({ name }) =>
      BACKPORTED_TO_SQUID.has(name),
    ))
      table.set(row.name, row)
  for (const option of [...BACKUP_OPTIONS, ...MONCLAVE_OPTIONS]) table.set(option.name, option)
  return table
})

/** Looks up the option `name`, and asserts that it exists. */
export const optionNamed = (name: string): Option =>
  expectDefined(OPTIONS.get(name), `an option named ${name}`)

/** Normalizes an option name by replacing white space with underscores. Source: ceph src/common/ConfUtils.cc normalize_key_name. */
export const optionNameOf = (text: string): string => text.trim().replace(/\s+/g, '_')
