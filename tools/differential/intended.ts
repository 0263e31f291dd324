/** The differences of docs/reference/divergence.md that sequences reach. Each names the file of src/ that has its note. */

export interface Intended {
  readonly file: string
  readonly pattern: RegExp
}

/** Matched with `prefix: text step` of our refusal. Ceph does not get the command, so that the clusters stay equal. */
export const REFUSALS: readonly Intended[] = [
  { file: 'service/mdsmap/fs-variable.ts', pattern: /^fs set: max_xattr_size requires.*"val":"-1"/ },
  { file: 'service/mdsmap/command/fs-new.ts', pattern: /^fs new: file system ID 0 / },
  {
    file: 'service/mdsmap/command/mds-set-state.ts',
    pattern: /^mds set_state: .*(holds no rank|is not the state of a rank)/,
  },
  { file: 'service/osdmap/osd/command/osd-in.ts', pattern: /^(osd in|fs compat): access denied/ },
  { file: 'service/mgr/command/set.ts', pattern: /^mgr set: .* is not true or false/ },
  { file: 'ceph/map/crush/swap.ts', pattern: /^osd crush swap-bucket: failed to swap/ },
  { file: 'ceph/auth/cap/mon-cap-profile.ts', pattern: /^osd bl.cklist: access denied.*"client.as-rbd/ },
  { file: 'service/osdmap/pg/command/osd-pg-temp.ts', pattern: /^osd pg-temp: .* needs an osd for each/ },
  {
    file: 'service/osdmap/pool/command/pool-stretch-set.ts',
    pattern: /^osd pool stretch \w+: pool (min_)?size must/,
  },
  {
    file: 'service/osdmap/stretch/disable.ts',
    pattern: /^mon disable_stretch_mode: (?!This gives).*crush rule/,
  },
  {
    file: 'monitor/operator/tell/command/injectargs.ts',
    pattern: /^\w+ injectargs: [^]* failed to parse arguments/,
  },
  {
    file: 'service/osdmap/erasure/erasure-jerasure.ts',
    pattern: /^osd erasure-code-profile set: w=\d+ is too small/,
  },
  {
    file: 'service/osdmap/erasure/command/erasure-code-profile-set.ts',
    pattern: /^osd erasure-code-profile set: blaum_roth: m=/,
  },
  { file: 'service/monmap/cipher-lock-out.ts', pattern: /^mon set: this would lock out/ },
  { file: 'service/monmap/change.ts', pattern: /: no monitor could lead/ },
  { file: 'service/osdmap/tier/tier.ts', pattern: /cannot be a tier of itself/ },
  {
    file: 'service/osdmap/crush/command/crush-rename-bucket.ts',
    pattern: /^osd crush rename-bucket: .*stretch/,
  },
]

/** The parts of a text that may differ. They are removed from both texts, and the rest is compared. */
export const REWORDINGS: readonly Intended[] = [
  { file: 'service/auth/fs-caps.ts', pattern: /(?<= path=)\/(?=[ab]\b)/g },
  {
    file: 'monitor/operator/tell/option-change.ts',
    pattern:
      /,\s*"(monclave_release|no_config_file|tmp_dir)": ?\{.*?\}|\s*<(monclave_release|no_config_file|tmp_dir)>.*?<\/\2>/gs,
  },
  {
    file: 'monitor/client/command/later-release.ts',
    pattern: /(; )?this needs a later release than \w+: see '[^']*'/g,
  },
  { file: 'service/osdmap/stretch/transition.ts', pattern: /(?<=stretch mode) has no effect: .*/g },
  { file: 'service/command/reply.ts', pattern: /load: \w+ | ?\[buffer:\d\]/g },
  { file: 'service/mdsmap/beacon.ts', pattern: /(?<=MDS health message cleared \(mds\.)[^)]+/g },
  {
    file: 'ceph/config/parse-number.ts',
    pattern: /(?<=strict_iecstrtoll: )(unit prefix not|illegal prefix).*/g,
  },
]

/** Matched with `kind: detail step` of a difference. */
export const DIFFERENCES: readonly Intended[] = [
  {
    file: 'ceph/map/release-rule.ts',
    pattern:
      /(forceDisabledModules|^mgr module disable: .*always-on|^fs rm: .*snapshot schedules|\bdf\b.*(stored|max_avail|STORED)|^node ls|NONEXISTENT_MON_CRUSH_LOC).*, release 18/,
  },
  { file: 'service/mdsmap/tick.ts', pattern: /, after a failure beside a new rank/ },
  { file: 'service/mdsmap/tick.ts', pattern: /(up:stopping|stopping daemon mds).*, with a rank too many/ },
  {
    file: 'service/osdmap/pool/purge-reported.ts',
    pattern: /: received osdmap .(removedSnapsQueue|newPurgedSnaps)\b.*, after a pool may have been deleted/,
  },
  {
    file: 'service/mdsmap/remove-daemon.ts',
    pattern:
      /: fs dump \S*mdsmap.(in|failed|stopped|info\S*state): .*, with a starting rank.*, release 1[678]/,
  },
  {
    file: 'service/osdmap/pg/creating-pgs/update.ts',
    pattern:
      /: received osd_pg_creates ...(history.same|pastIntervals).*, at \[(\d+\.\w+)s.*, after remapping [^,]*\b\2\b/,
  },
  {
    file: 'service/osdmap/service.ts',
    pattern: /: received osdmap .pools...lastChange: .*, with a pool pending in Ceph/,
  },
  { file: 'service/mdsmap/tick.ts', pattern: /: received mdsmap\S* \S*standbyCountWanted: ours 1, Ceph -1,/ },
  {
    file: 'service/osdmap/pool/command/pool-set.ts',
    pattern: /^osd pool set: code -?\d+, Ceph -1: .*unset nopgchange.*"var":"pg_num_actual"/,
  },
  { file: 'service/command/reply.ts', pattern: /^[^:]*: error text: .*, Ceph "(\(\d+\) [A-Z][a-z ]+)?",/ },
  {
    file: 'service/command/reply.ts',
    pattern: /^osd force-create-pg: text: ours "pg \S+ (now creating, ok)", Ceph "pg {2}\1"/,
  },
  { file: 'service/command/reply.ts', pattern: /^osd pool (rm|delete): text: ours "(.+)", Ceph "\2\2"/ },
  {
    file: 'service/command/reply.ts',
    pattern: /^(config set|\w+ injectargs): error text: .*, Ceph ".*(stoull|bad lexical cast)/,
  },
  {
    file: 'service/auth/command/fs-authorize.ts',
    pattern:
      /^fs authorize: error text: ours "(Permission flags|mds capability parse|Unknown permission flag).*, Ceph "(Permission |mds capability parse|Unknown permission flag)/,
  },
  {
    file: 'ceph/config/option-rule.ts',
    pattern: /^\w+ injectargs: (text|\S+ output): .*, Ceph .*Parse error setting rbd_default_(data_)?pool /,
  },
  { file: 'service/mgr/fail-over.ts', pattern: /^log of ours: .* Activating manager daemon .*, release 16/ },
  {
    file: 'monitor/operator/tell/command/injectargs.ts',
    pattern:
      /^\w+ injectargs: error text: ours ".* to '(true|false|1|0)' using injectargs.*, Ceph ".* to '' using injectargs/,
  },
  { file: 'monitor/operator/log/audit.ts', pattern: /^log of ours: .* audit .*': finished: / },
  {
    file: 'monitor/operator/log/audit.ts',
    pattern: /^log of Ceph: .* audit .*"prefix":"osd rm".*': finished/,
  },
  {
    file: 'service/mdsmap/command/mds-last-seen.ts',
    pattern: /^mds last-seen: code 0, Ceph -2: .*, after a restart/,
  },
  // The line of a committed `config-key put`, which leaves out the command.
  { file: 'monitor/operator/log/secret-argument.ts', pattern: /^log of ours: .* audit .* entity='[^']*' , / },
  {
    file: 'service/mdsmap/fs-command.ts',
    pattern: /^mds \w+: error text: ours "[^"]*(Invalid filesystem|No filesystem selected).*"client.fs"/,
  },
  {
    file: 'monitor/operator/log/secret-argument.ts',
    pattern: /^log of Ceph: .* audit .*"prefix":"config-key put"/,
  },
  {
    file: 'service/osdmap/osd/command/osd-in.ts',
    pattern: /^log of ours: .* audit .*"prefix":"(osd in|fs compat)"/,
  },
  {
    file: 'ceph/config/parse-number.ts',
    pattern:
      /^config set: (code 0, Ceph -22|error text): .*(bad lexical cast|is below minimum).*, release 16 .*"name":"(cephsqlite_lock_renewal|immutable_object_cache_qos_schedule)/,
  },
  {
    file: 'monitor/operator/tell/option-change.ts',
    pattern:
      /^\w+ (config (un)?set|injectargs): (text|\S+ output): .*, Ceph .* = (''|&apos;&apos;) .*, release (1[789]|2\d)/,
  },
  {
    file: 'service/osdmap/stretch/transition.ts',
    pattern: /no reply from Ceph: .*while we have dead monitor buckets/,
  },
  {
    file: 'service/mgr/beacon.ts',
    pattern: /^after mgr-beacon: mgr dump .standbys: ours \[\].*, with managers down/,
  },
  {
    file: 'service/osdmap/stretch/advance-state.ts',
    pattern:
      /^after (boot: .*recovering_stretch_mode: ours 0|(?!boot|osd force).*recovering_stretch_mode: ours 1)/,
  },
  {
    file: 'service/mdsmap/fs-variable.ts',
    pattern: /^fs set: code (0|-22), Ceph -1: .*health warnings are present.*, after an MDS was removed/,
  },
  {
    file: 'service/mdsmap/reports.ts',
    pattern:
      /(checks.MDS_(?!ALL_DOWN|UP_LESS|INSUFF)|code .*health warnings|^after beacon: .*state_seq|^log of .*MDS health message cleared).*, with an election since an MDS warning/,
  },
  {
    file: 'service/osdmap/crush/command/crush-rule-ls-by-class.ts',
    pattern: /^osd crush rule ls-by-class: code 0, Ceph -2: .*, with a renamed bucket/,
  },
  {
    file: 'ceph/map/osd-map/clean-upmaps.ts',
    pattern: /^after osd pg-upmap-items: osd dump .pg_upmap_items: .*"id":\[\d,(\d),\1,\d\]/,
  },
  { file: 'service/mdsmap/tick.ts', pattern: /: fs dump .*, with a follower instead of a replacement/ },
  {
    file: 'service/osdmap/pg/creating-pgs/update.ts',
    pattern: /^after \S*( pool create)?: osd dump .pools...flags.*, with a pool below its rule's size/,
  },
  {
    file: 'service/osdmap/stretch/new-pool.ts',
    pattern: /^after .*osd dump .pools.*(\.size: ours 4, Ceph 2|bucket_target: ours 2, Ceph 1)/,
  },
  {
    file: 'service/osdmap/stretch/peering-bucket.ts',
    pattern: /^after .*osd dump .pools.*bucket_mandatory_member: ours -?\d+, Ceph -\d/,
  },
  { file: 'consensus/election/guard.ts', pattern: /, after Ceph gave up a running site/ },
  {
    file: 'service/osdmap/stretch/advance-state.ts',
    pattern: / Ceph: OSDMonitor.*name_exists\((bucket|remaining_site)_name/,
  },
  { file: 'service/mdsmap/rank-state.ts', pattern: /no reply from Ceph: FSMap::stop/ },
  {
    file: 'ceph/map/osd-map/read-balance.ts',
    pattern: /osd (dump|tree\S*): no reply from Ceph: .*\(o < max_osd\)/,
  },
  {
    file: 'service/osdmap/full-ratio.ts',
    pattern: /^after (?!osd set-\w*full)[^:]*: osd dump .\w*full_ratio: ours 0,/,
  },
  {
    file: 'ceph/map/crush/remove.ts',
    pattern:
      /^after osd purge-\w+: osd crush dump .(devices...class: ours nothing|buckets: .*, of an unlinked OSD)/,
  },
  {
    file: 'service/osdmap/pg/clean-temps.ts',
    pattern: /no reply from Ceph: OSDMap::clean_temps.*allow_ec_optimizations/,
  },
  { file: 'service/config/command/get.ts', pattern: /^config get .*, with a class for osd.0.*"who":"osd"/ },
  {
    file: 'ceph/map/fs-map/fs-map-query.ts',
    pattern:
      /(checks.FS_WITH_FAILED_MDS|^after fs set: fs dump \S*(standbys|mdsmap.(compat|up|failed|info))).*, with a newer standby.*, release 16/,
  },
  { file: 'service/mdsmap/fs-access.ts', pattern: /\.default_fscid: ours -1, .*"client.fs"/ },
  {
    file: 'service/auth/key-findings.ts',
    pattern: /checks.AUTH_INSECURE_\w+_KEY_TYPE.*, after a key was replaced/,
  },
  { file: 'service/auth/fs-caps.ts', pattern: /^(after )?fs authorize\b.*\.caps\.mds: .* uid=1/ },
  {
    file: 'service/config/command/get.ts',
    pattern: /^config get( \S+\.(section|mask|can_update)|: \S+ output: (?!.*"key":)).*, release 2\d/,
  },
  {
    file: 'service/osdmap/osd/command/osd-rm.ts',
    pattern: /^osd rm: code -16, Ceph 0: ours (".*"?), Ceph \1/,
  },
  {
    file: 'service/mdsmap/fs-command.ts',
    pattern: /no reply from Ceph: (FSMap::parse_role|MDSMonitor::gid_from_arg).*"client.fs"/,
  },
  { file: 'service/auth/fs-caps.ts', pattern: /^auth dump-keys .*access_spec: .* path=[ab]/ },
  {
    file: 'service/osdmap/health-down.ts',
    pattern: /(checks.OSD_DOWN\.|mutes...(count|summary: .* osds down)|mutes: .*OSD_DOWN).*, with a new OSD/,
  },
  {
    file: 'service/osdmap/crush/command/crush-rm-device-class.ts',
    pattern: /^osd crush (rm-device-class|class rm): code 0, Ceph -2: .*not have a name/,
  },
  {
    file: 'service/mdsmap/fs-command.ts',
    pattern: /^mds (stat|last-seen|\w+: code (-1,|-22, Ceph -1:|0, Ceph -22: ours "MDS named)).*"client.fs"/,
  },
  {
    file: 'service/mdsmap/command/fs-reset.ts',
    pattern: /^after fs reset: fs dump .*, with unknown formats|^after fs reset: fs dump \S*\.compat\./,
  },
  {
    file: 'service/osdmap/crush/command/crush-weight-set-create.ts',
    pattern: /no reply from Ceph: .*weight_set_positions > 0/,
  },
  {
    file: 'service/mdsmap/fs-command.ts',
    pattern:
      /^fs [^:]*: code (-2|0), Ceph -1: ours "(File ?system .*(not found|does not exist)|filesystem .* does not exist).*"client.fs"/,
  },
  {
    file: 'ceph/map/osd-map/read-balance.ts',
    pattern: /read_balance: .*, Ceph .*(PG OSD legs|primary_affinity_weighted":null)/,
  },
  {
    file: 'service/osdmap/tier/tier-propagation.ts',
    pattern:
      /^after (?!fs|osd tier|osd pool (app|create))[^:]*: osd dump .pools...application_metadata.*, with a tier/,
  },
  {
    file: 'service/osdmap/tier/tier-propagation.ts',
    pattern:
      /^after (?!pool-op|osd (tier|pool \S*snap))[^:]*: osd dump .pools...(snap_seq|pool_snaps).*, with a tier|^after osd pool rmsnap: osd dump .pools...(snap_seq|pool_snaps).*, on a tier/,
  },
  {
    file: 'service/osdmap/pool/message/remove-snaps.ts',
    pattern: /^after remove-snaps: .*, in a pool with pool snapshots/,
  },
  {
    file: 'service/auth/fs-caps.ts',
    pattern:
      /^fs authorize: code 0, Ceph -22: ours "updated|^after fs authorize: .*\.caps\.mds: .*Ceph nothing/,
  },
  {
    file: 'ceph/map/crush/weight-set.ts',
    pattern: /^after osd (?!crush (weight-set|swap))[^:]*: osd crush dump .choose_args/,
  },
  {
    file: 'service/osdmap/health-down.ts',
    pattern: /checks.OSD_\w+_DOWN.*(inverted hierarchy|an OSD in several buckets)/,
  },
  {
    file: 'ceph/map/crush/weight-set.ts',
    pattern: /^osd crush weight-set reweight(-compat)?: code -2, Ceph 0: ours "item -?\d+ not found/,
  },
  {
    file: 'ceph/map/crush/weight-set.ts',
    pattern: /^after osd crush weight-set reweight\S* osd crush dump .choose_args.*, with a straw bucket/,
  },
  { file: 'service/osdmap/health-down.ts', pattern: /no reply from Ceph: .*num_down_in_osds/ },
  { file: 'service/auth/fs-caps.ts', pattern: /^(after )?fs authorize\b.*\.caps\.(osd|mon|mgr): / },
  {
    file: 'service/auth/fs-caps.ts',
    pattern:
      /^fs authorize( : ours "", Ceph .*root_squash|: (text: ours "no update|\S+ output: ours "",).*, with root_squash)/,
  },
  { file: 'ceph/map/crush/swap.ts', pattern: /^after osd crush swap-bucket: osd crush dump .choose_args/ },
  {
    file: 'ceph/map/crush/remove.ts',
    pattern:
      /^(after )?osd crush (rm|remove): (code -39, Ceph 0|osd crush dump|text: .*does not appear in that position).*"name":"(?!osd)\w+","ancestor"/,
  },
  {
    file: 'service/mdsmap/fs-variable.ts',
    pattern: /^fs set: code 0, Ceph 1:.*"var":"(balancer|bal_rank_mask)"/,
  },
  {
    file: 'service/mdsmap/command/mds-rm.ts',
    pattern:
      /^after mds rm: (osd dump .(blocklist|\w*full_ratio: .*Ceph 0,)|fs dump \S*last_failure_osd_epoch)/,
  },
  {
    file: 'ceph/auth/cap/mon-cap-profile.ts',
    pattern:
      /^(after )?config rm: (code -?\d+, Ceph -13|config dump).*, release 16 .*"name":"osd_(max_backfills|recovery_max_active|mclock_scheduler).*"client.as-osd"/,
  },
]
