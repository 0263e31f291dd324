/** What the comparison of replies ignores, each with its reason. feed.ts has the masks of what subscribers receive. */

export const anyOf = (...patterns: readonly RegExp[]): string =>
  patterns.map(({ source }) => source).join('|')

/**
 * Epochs in a dump, of which only zero is told from other values. Their numbers depend on how a monitor groups changes into commits.
 * The same fields of the subscribers' maps are compared by step; see timeline.ts.
 */
export const EPOCH_FIELD =
  /^(.*epoch|last_epoch_.*|e|crush_version|last_change|up_from|up_thru|down_at|lost_at|last_clean_.*|incarnation|last_failure|last_force_op_resend.*)$/

/** Fields of a dump whose values are not compared. */
export const VOLATILE_FIELD = new RegExp(
  `^(${anyOf(
    // They count commits, including those that timers cause.
    /.*_last_committed|version/,
    // Durations, by the clock.
    /laggy_interval|.*uptime|quorum_age|.*_since|last-seen/,
    // It describes only the newest epoch, and a step may have several. Subscribers see all of them.
    /new_removed_snaps/,
    // Random keys, which a timer replaces.
    /rotating_.*/,
  )})$`,
)

export const VOLATILE_TEXT = new RegExp(
  anyOf(
    // Times. Those in the subscribers' maps are compared by step.
    /\d{4}-\d\d-\d\dT[\d:.]+(\+0000|Z)?/,
    // Ours reports an earlier point release of 19, and each build has its own type.
    /(?<=ceph version 19\.2\.)\d+ \(\w+\)|(?<=\(stable - )\w+/,
    // Keys are random.
    /A[Qg][\w+/]{36,}=*/,
    // Both clusters run on one machine, so their monitors have different ports and directories. Daemons' ports have four digits.
    /127\.0\.0\.1:\d{5}|quorum-\w{6}/,
    // The fsid and the ids of mirror peers are random. The UUIDs that steps give begin with zeros.
    /(?!0{8})[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/,
  ),
  'g',
)

/** What 18.2.8 has added to the dumps of every cluster, as JSON or XML, while it has its default value. Tests have the programs of 18.2.7. */
export const BACKPORTED_FIELD =
  /"(is_stretch_pool|force_disabled_modules)": ?(false|\[\]|\{\}),\s*|<(is_stretch_pool|force_disabled_modules)>(false)?<\/\3>\s*/g

/** The commands that 18.2.8 has added. */
export const BACKPORTED_COMMANDS = [
  'auth rotate',
  'dump_historic_ops_by_duration',
  'dump_ops_in_flight',
  'mgr module force disable',
  'mon disable_stretch_mode',
]
