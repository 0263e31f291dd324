/**
 * The behaviours that depend on the cluster's release, each with the first release that has it. The commands
 * and arguments of a release are marked in their definitions instead; see service/command/release-range.ts.
 *
 * Each release behaves as its newest tag: 16.2.15, 17.2.9, 18.2.8, 19.2.9, 20.2.6 and 21.2.2. `make differential` checks the entries.
 *
 * Differs (output): release 18 has the commands, fields and checks that 18.2.8 has added, also where its monitors report 18.2.7.
 * Differs (accepts): in release 18, `fs rename` takes a file system that is online, as 18.2.7 does. 18.2.8 refuses it.
 * Differs (output): in release 17, the cluster log file has times and levels as in other releases. Ceph 17.2.9 writes both as numbers.
 */
import { RELEASE } from '../codec/type/release.ts'

export const SINCE = {
  // Quincy
  /** `osd pool rmsnap` makes OSDs trim the snapshot. */
  rmsnapTrims: RELEASE.quincy,
  /** An OSD that is down and in does not keep old osdmaps from being trimmed, once all PGs are clean. */
  trimsPastDownOsds: RELEASE.quincy,
  /** Pools have the flag `eio`. */
  poolEioFlag: RELEASE.quincy,
  /** OSDs and require_osd_release may be at most two releases behind. */
  osdReleaseWindow: RELEASE.quincy,
  /** The osdmap has the flag `noautoscale`. */
  noAutoscaleFlag: RELEASE.quincy,
  /** CRUSH rules have no ruleset and no range of pool sizes. */
  rulesForAnySize: RELEASE.quincy,
  /** The cluster log is stored by channel, and the first line, from mkfs, is in the channel `cluster`. */
  logByChannel: RELEASE.quincy,
  /** The health check OSD_UNREACHABLE exists. */
  unreachableOsdCheck: RELEASE.quincy,
  /** Auth entities can have a pending key. */
  pendingKeys: RELEASE.quincy,
  /** `versions` omits the types of daemon that the cluster lacks. */
  versionsWithoutEmpty: RELEASE.quincy,
  /** The error message for a CRUSH rule that is in use uses the word `rule`, not `ruleset`. */
  ruleInUseText: RELEASE.quincy,
  /** An autoscaled pool starts with one PG. */
  autoscaledFromOnePg: RELEASE.quincy,
  /** mon_max_pg_per_osd counts the OSDs and pools of one CRUSH rule. */
  pgLimitByRule: RELEASE.quincy,
  /** The mgrmap always has flags, and `mgr dump` shows them. */
  mgrFlags: RELEASE.quincy,
  /** `mgr module ls` prints a table. */
  moduleTable: RELEASE.quincy,
  /** `auth` commands print no status message on success. */
  quietAuthCommands: RELEASE.quincy,
  /** The cluster log reports the activation of the standby that replaces an unresponsive manager. */
  loggedPromotion: RELEASE.quincy,
  /** `config dump` does not indent sections. */
  flatConfigDump: RELEASE.quincy,
  /** When a CRUSH rule does not match the pool's type, the error message includes the rule. */
  ruleTypeText: RELEASE.quincy,
  /** The structured output of `health` ends with one line break. */
  healthEndsLine: RELEASE.quincy,
  /** `fs authorize` takes the flag `*`. */
  starFsFlag: RELEASE.quincy,
  /** The dump of a file system names its flags. */
  namedFsFlags: RELEASE.quincy,
  /** A monitor sets the options `host` and `rbd_qos_exclude_ops` at its start. */
  startupValues: RELEASE.quincy,
  /** The mgrmap lists the always-on modules of each release from Octopus on. */
  alwaysOnFromOctopus: RELEASE.quincy,
  /** Command descriptions have JSON booleans, not strings. */
  booleansInSignatures: RELEASE.quincy,
  /** The health check OSD_FILESTORE exists. */
  filestoreCheck: RELEASE.quincy,

  // Reef
  /** A pool name that begins with a dot needs confirmation. */
  reservedPoolNames: RELEASE.reef,
  /** Write access to a namespace or prefix of all pools allows unmanaged snapshots. */
  namespaceSnaps: RELEASE.reef,
  /** MDS capabilities may combine all restrictions. */
  combinedMdsCaps: RELEASE.reef,
  /** `fs set down false` does not change a file system that is already up. */
  upKeepsMaxMds: RELEASE.reef,
  /** `osd dump` shows read balance scores, upmap primaries and `allow_crimson`. */
  readBalance: RELEASE.reef,
  /** A repeated `osd crush rename-bucket` makes no new epoch. */
  quietRepeatedRename: RELEASE.reef,
  /** `osd primary-temp` no longer accepts -1. */
  rmPrimaryTemp: RELEASE.reef,
  /** All commands have the same errors for a bad PG id. */
  uniformPgErrors: RELEASE.reef,
  /** Overriding an erasure code profile needs confirmation. */
  confirmedProfileOverride: RELEASE.reef,
  /** MON_DOWN has the grace periods mon_down_uptime_grace and mon_down_added_grace. */
  monDownGrace: RELEASE.reef,
  /** A pool with the application tag of another file system is refused with EINVAL. */
  exclusiveFsPools: RELEASE.reef,
  /** File systems have `bal_rank_mask`, `max_xattr_size` and further flags. */
  mdsMapExtras: RELEASE.reef,
  /** Failing an MDS that is behind on trimming or has an oversized cache needs confirmation. */
  confirmedMdsFail: RELEASE.reef,
  /** `mon feature set` reports a feature that is set already. */
  repeatedFeatureText: RELEASE.reef,
  /** The tiebreaker ignores election proposals from a site that is down. */
  tiebreakerIgnoresLostSite: RELEASE.reef,
  /** A data directory records which version created it, and when. */
  createdByFiles: RELEASE.reef,
  /** mon_cluster_log_level alone filters the cluster log. */
  oneClusterLogLevel: RELEASE.reef,
  /** The error for an MDS capability with an unparsed grant blames its flags. */
  mdsFlagsError: RELEASE.reef,
  /** The summary of a monmap names the disallowed leaders. */
  disallowedLeadersInSummary: RELEASE.reef,
  /** `config diff` prints null for a number that is not finite. */
  nullInConfigDiff: RELEASE.reef,
  /** `connection scores dump` prints lists as arrays. */
  scoreArrays: RELEASE.reef,
  /** `mon_status` has the uptime. */
  monUptime: RELEASE.reef,
  /** `mon ok-to-stop` names unknown monitors. */
  okToStopNamesUnknown: RELEASE.reef,
  /** osd_pool_default_crimson creates pools for crimson OSDs. */
  crimsonPools: RELEASE.reef,
  /** `mon enable-msgr2` reports that nothing was left to do. */
  repeatedMsgr2Text: RELEASE.reef,

  // Reef, from 18.2.8 on
  /** `fs rm` warns of snapshot schedules. */
  snapScheduleWarning: RELEASE.reef,
  /** `node ls` omits destroyed OSDs. */
  nodesWithoutDestroyed: RELEASE.reef,
  /** Degraded objects do not change STORED and MAX AVAIL in `df`. */
  unscaledPoolUsage: RELEASE.reef,
  /** Always-on modules can be disabled by force. */
  forceDisabledModules: RELEASE.reef,
  /** In stretch mode, a health check reports monitors with an unknown location. */
  monLocationCheck: RELEASE.reef,
  /** Pools show `is_stretch_pool`. */
  stretchPoolField: RELEASE.reef,

  // Squid
  /** `fs rename` needs a file system that is offline and refuses clients. */
  offlineFsRename: RELEASE.squid,
  /** The default MDS compat set has the incompat features `minor log segments` and `quiesce subvolumes`. */
  newerMdsFormats: RELEASE.squid,
  /** Read balance scores have a type. */
  readBalanceTypes: RELEASE.squid,
  /** CRUSH has multi-step retry rules, and erasure code profiles can select them. */
  msrRules: RELEASE.squid,
  /** Changing max_mds during a health warning needs confirmation. */
  confirmedMaxMds: RELEASE.squid,
  /** The FSMap has a birth time, and file systems a quiesce leader. */
  btimeAndQuiesce: RELEASE.squid,
  /** `fs authorize` adds to existing capabilities. */
  mergedFsCaps: RELEASE.squid,
  /** `fs authorize` with the flag `*` lets the client write objects. */
  starWritesObjects: RELEASE.squid,
  /** The health check MON_NETSPLIT exists. */
  netsplitCheck: RELEASE.squid,
  /** The election strategy cannot be changed in stretch mode. */
  fixedStretchStrategy: RELEASE.squid,
  /** Byte sizes in pool settings, quotas and a profile's stripe_unit may have units such as KiB. */
  longSizeUnits: RELEASE.squid,
  /** An epoch removes the upmap primaries that no longer apply. */
  cleanUpmapPrimaries: RELEASE.squid,
  /** The weights of two sites may differ by mon_stretch_max_bucket_weight_delta. */
  stretchWeightDelta: RELEASE.squid,
  /** Removing a snapshot does not increment the pool's snap_seq. */
  snapRemovalKeepsSeq: RELEASE.squid,
  /** Pools have the option `read_ratio`. */
  readRatio: RELEASE.squid,
  /** `auth caps` and `fs authorize` print the capabilities. */
  printedCaps: RELEASE.squid,
  /** `mon feature set` prints features without the name of their type. */
  bareMonFeatures: RELEASE.squid,
  /** The cluster log omits the failures and updates of muted health checks. */
  mutedHealthUnlogged: RELEASE.squid,
  /** The health checks for key types run even without a cipher policy. */
  cipherChecks: RELEASE.squid,
  /** Erasure code profiles store their numbers of failure domains. */
  storedDomainCounts: RELEASE.squid,
  /** A monmap can have a cipher policy, and OSDs can use keys of type aes256k. */
  cipherPolicy: RELEASE.squid,
  /** The health check OSD_FILESTORE is gone. */
  withoutFilestoreCheck: RELEASE.squid,

  // Tentacle
  /** The devices below all `take` steps of a rule have shares of one total. */
  jointRuleWeights: RELEASE.tentacle,
  /** An erasure code profile has at most 127 chunks, and with the plugin isa at most 32 coding chunks. */
  shardLimits: RELEASE.tentacle,
  /** In a clay profile, `d` must be greater than `k`, so the profile needs at least two coding chunks. */
  clayDAboveK: RELEASE.tentacle,
  /** The layers of an lrc profile use the plugin isa by default, so OSDs cannot load a layer beyond its limits. */
  isaLayers: RELEASE.tentacle,
  /** `allow_ec_overwrites false` succeeds while the flag is off. */
  overwritesStayOff: RELEASE.tentacle,
  /** The pg_temp of `pg repeer` has the pool's size. */
  paddedRepeer: RELEASE.tentacle,
  /** A requested pg_temp is compared with the acting set, which lacks the OSDs that are down. */
  pgTempAgainstActing: RELEASE.tentacle,
  /** Pools show `nonprimary_shards`. */
  nonprimaryShardsField: RELEASE.tentacle,
  /** The availability of pools is tracked. */
  poolAvailability: RELEASE.tentacle,
  /** Deleting an erasure-coded pool also removes its CRUSH rule, if no other pool uses the rule. */
  ruleRemovedWithPool: RELEASE.tentacle,
  /** There is a map of NVMe-oF gateways. */
  nvmeofMap: RELEASE.tentacle,
  /** `versions` omits NVMe-oF gateways, whose version is not that of the cluster. */
  versionsWithoutNvmeof: RELEASE.tentacle,
  /** The plugin jerasure has a default technique of its own. */
  jerasureDefaults: RELEASE.tentacle,
  /** `mds fail` and `fs fail` look only at the warnings of the daemons that they fail. */
  failedMdsOnly: RELEASE.tentacle,
  /** A cluster gets a cipher policy without being asked. */
  defaultCipherPolicy: RELEASE.tentacle,
  /** The error for the flags of an MDS capability has other words. */
  rewordedMdsFlagsError: RELEASE.tentacle,
  /** An audit line has no brackets around its command. */
  bareAuditCommand: RELEASE.tentacle,
  /** `status` says that stretch mode is enabled. */
  stretchModeInStatus: RELEASE.tentacle,
  /** `status` names the leader. */
  leaderInStatus: RELEASE.tentacle,
  /** `report` has the versions of the log and of the statistics, and the unavailable PGs. */
  longerReport: RELEASE.tentacle,
  /** A service without health checks stores an empty map of them. */
  emptyHealthStored: RELEASE.tentacle,
  /** `mon add` prints all fields of the new monitor. */
  detailedMonAdd: RELEASE.tentacle,

  // Umbrella
  /** Pools have shard counts, a shard mapping, and the flags `split_reads` and `supports_omap`, once require_osd_release allows it. */
  poolShardFields: RELEASE.umbrella,
  /** A stripe unit of 0 selects one by the plugin. */
  automaticStripeUnit: RELEASE.umbrella,
  /** The PG counts of crimson's pools may rise, and its erasure-coded pools are optimized. */
  crimsonSplits: RELEASE.umbrella,
  /** An isa profile beyond the limits of reed_sol_van gets the technique cauchy. */
  isaSwitchesToCauchy: RELEASE.umbrella,
  /** A blaum_roth profile needs a prime w + 1, and health checks report that and deprecated plugins. */
  profileChecks: RELEASE.umbrella,
  /** The history of a PG has the times of its rebuilds. */
  rebuildTimes: RELEASE.umbrella,
  /** `mon enable_stretch_mode` finds the tiebreaker, and sets the election strategy. */
  automaticTiebreaker: RELEASE.umbrella,
  /** The JSON of `status` names the managers. */
  managerNamesInStatus: RELEASE.umbrella,
  /** The audit line of a finished command has no brackets around it either. */
  bareFinishedCommand: RELEASE.umbrella,
} as const
