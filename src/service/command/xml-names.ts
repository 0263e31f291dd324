/**
 * The names of a reply's root element and list items, which JSON lacks. The XML, HTML and table formats use them.
 *
 * Source: the sections that ceph's src/mon, src/osd/OSDMap.cc and src/crush/CrushWrapper.cc open.
 */
import type { Json } from '#base/json.ts'
import type { XmlNames } from '#base/xml.ts'
import type { ParsedCommand } from '../contract.ts'

const parseNameTable = (text: string): ReadonlyMap<string, string> =>
  new Map(
    text
      .trim()
      .split('\n')
      .map((row) => {
        const [names = '', value = ''] = row.split('→').map((part) => part.trim())
        return [names, value] as const
      })
      .flatMap(([names, value]) => names.split(', ').map((name) => [name, value] as const)),
  )

// The XML root element by command prefix. For a command that is not listed, the root is the last word of the prefix.
const ROOTS = parseNameTable(`
  auth export, auth get, auth get-key, auth print-key, auth print_key, auth ls, auth list → auth
  auth get-or-create, auth get-or-create-key, fs authorize, auth caps → auth
  auth get-or-create-pending, auth rotate → auth
  auth dump-keys → keys
  config dump, config get → config
  config help → option
  config log → changesets
  config ls → options
  config-key dump → config-key_store
  config-key ls, config-key list → keys
  df → stats
  fs compat show, mds compat show → mds_compat
  fs dump → fsmap
  fs feature ls → cephfs_features
  fs get → filesystem
  fs ls → filesystems
  fs lsflags → flags_state
  health → health
  mds last-seen → mds_last-seen
  mds metadata → mds_metadata
  mds stat → mds_stat
  mds versions, mgr versions, mon versions, osd versions → ceph_version
  mgr dump → mgrmap
  mgr metadata → mgr_metadata
  mgr module ls → modules
  mon dump, mon stat → monmap
  mon feature ls → features
  mon metadata → mon_metadata
  osd create, osd new → created_osd
  osd crush class ls → crush_classes
  osd crush class ls-osd, osd ls, osd ls-tree, osd numa-status → osds
  osd crush dump → crush_map
  osd crush get-device-class → osd_device_classes
  osd crush get-tunable → tunable
  osd crush ls → items
  osd crush rule ls, osd crush rule list, osd crush rule ls-by-class → rules
  osd crush show-tunables → crush_map_tunables
  osd crush tree → crush_tree
  osd crush weight-set dump → choose_args
  osd crush weight-set ls → weight_sets
  osd dump, osd stat → osdmap
  osd erasure-code-profile get → profile
  osd erasure-code-profile ls → erasure-code-profiles
  osd find → osd_location
  osd getmaxosd → getmaxosd
  osd lspools, osd pool ls → pools
  osd map → osd_map
  osd metadata → osd_metadata
  osd pool get, osd pool stretch show → pool
  osd pool get-quota → pool_quotas
  osd tree, osd tree-from → tree
  pg map → pg_map
  time-sync-status → time_sync
  versions → version
  config diff → config_diff
  config diff get → config_diff_get
  get_command_descriptions → command_descriptions
  dump_historic_ops, dump_historic_ops_by_duration → op_history
  dump_historic_slow_ops → OpHistory slow ops
  dump_mempools → mempool
  messenger dump → status
  ops, dump_ops_in_flight → ops_in_flight
  perf dump, perf schema, perf histogram dump, perf histogram schema → perfcounter_collection
  config set → config_set
  config show → config_show
  config unset → config_unset
  git_version → version
  log dump → log_dump
  log last → tail
  log flush → log_flush
  log reopen → log_reopen
  perf reset → perf_reset
`)

// Item names by `list`; where the list's name is ambiguous, by `section/list` or by `section/*`.
const ITEMS = parseNameTable(`
  active_clients → client
  addrvec → addr
  always_on_modules, always_on_modules/*, available_modules, disabled_modules, enabled_modules, force_disabled_modules, modules → module
  auth, auth_dump → auth_entities
  blocklist, range_blocklist → entry
  auth/caps → cap
  auth_allowed_ciphers → key_type
  buckets → bucket
  by_rank → mds
  cephfs_features → feature
  changes → change
  changesets → changeset
  children → child
  choose_args/* → choose_args
  choose_args/weight_set → weights
  config, options → option
  crush_classes → class
  crush_node_flags/*, device_class_flags/*, flags_set → flag
  damaged, failed, in, stopped → mds
  data/secrets, secrets/keys → secret
  data/rotating_secrets → rotating_secret
  data_pool_ids → data_pool_id
  data_pools → pool
  detail → detail_item
  devices → device
  enum_allowed → value
  enum_values → enum_value
  export_targets → mds
  extra_probe_peers, peer_scores → peer
  reports → report
  erasure-code-profiles → profile
  feature_map/* → group
  features/mon, features/osd, features/mds, features/mgr, features/client → group
  filesystem/data_pools → data_pool
  filesystems → filesystem
  grade_table → value
  keys → key
  mappings, pg_upmap, pg_upmap_items → mapping
  mds/* → mds
  mds_metadata → mds
  mgr/* → mgr
  Created Gateways:, Created listeners/* → stat
  mgr_metadata → mgr
  mon/* → mon
  mon_metadata, mons → mon
  mutes → mute
  new_purged_snaps, new_removed_snaps, removed_snaps_queue → pool
  osd/* → osd
  option/flags → option
  osd numa-status/osds → osd
  osd_device_classes → osd_device_class
  osd_metadata → osd
  osd_map/acting, osd_map/up → osd
  osd_xinfo → xinfo
  ops → op
  Ops → Op
  persistent, quorum_mon, required, required_mon, supported → bit_flag
  tail → entry
  pg_map/acting → acting_osd
  pgs_by_state → pgs_by_state_element
  pg_map/up → up_osd
  pg_temp → osds
  qdb_cluster → member
  pool_snaps → pool_snap_info
  pool_weights/* → weight
  quorum, quorum_names → mon
  option/see_also → see_also
  outside_quorum → mon
  see_also → option
  services → service
  sessions → session
  sig → arg
  snaps → interval
  fsmap/standbys → info
  standbys → standby
  state → state
  status/quorum → rank
  status/quorum_names → id
  steps → step
  tags → tag
  tiers → pool_id
  types → type
  weight_sets → pool
  weights → weight
`)

// Item names for lists that contain scalars in some replies (PLAIN_ITEMS) and objects in others (SECTION_ITEMS).
const PLAIN_ITEMS = parseNameTable(`
  osds → osd
  pools → pool_name
  rules → name
`)
const SECTION_ITEMS = parseNameTable(`
  osds → osd_info
  pools → pool
  rules → rule
`)

// The items of a command's signature are named after its parameters.
const parameterName = (list: string, item: Json): string | undefined => {
  const name =
    list === 'sig' && item instanceof Map ? (item as ReadonlyMap<string, Json>).get('name') : undefined
  return typeof name === 'string' ? name : undefined
}

const nameItems: XmlNames['nameItems'] = (list, parent, item) =>
  parameterName(list, item) ??
  (list === 'primary_temp' ? primaryTempName(item) : undefined) ??
  ITEMS.get(`${parent}/${list}`) ??
  (typeof item === 'object' ? SECTION_ITEMS : PLAIN_ITEMS).get(list) ??
  ITEMS.get(`${parent}/*`) ??
  ITEMS.get(list) ??
  'item'

/** PG ids and OSDs alternate in the list `primary_temp`. */
const primaryTempName = (item: Json): string => (typeof item === 'string' ? 'pgid' : 'osd')

const textField = ({ fields }: ParsedCommand, name: string): string | undefined => {
  const value = fields.get(name)
  return typeof value === 'string' ? value : undefined
}

const rootOf = (command: ParsedCommand, value: Json): string => {
  const { prefix } = command
  switch (prefix) {
    case 'node ls':
      return textField(command, 'type')?.replace(/^all$/, 'nodes') ?? 'nodes'
    case 'osd crush rule dump':
      return Array.isArray(value) ? 'rules' : 'rule'
    case 'osd info':
      return Array.isArray(value) ? 'osds' : 'osd_info'
    case 'osd pool application get':
      return textField(command, 'app') ?? textField(command, 'pool') ?? 'pools'
    default:
      return prefix.endsWith(' count-metadata')
        ? (textField(command, 'property') ?? '')
        : (ROOTS.get(prefix) ?? prefix.split(' ').at(-1) ?? '')
  }
}

export const xmlNames = (command: ParsedCommand, value: Json, root = rootOf(command, value)): XmlNames => ({
  root,
  nameItems: (list, parent, item) => nameItems(list, parent === '' ? command.prefix : parent, item),
})
