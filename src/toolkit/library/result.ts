/** The replies to the most common commands. The types have the fields that all releases share; the values have all fields. */
import * as t from 'io-ts'

export interface Health {
  /** `HEALTH_OK`, `HEALTH_WARN` or `HEALTH_ERR`. */
  readonly status: string
  readonly checks: Readonly<
    Record<string, { readonly severity: string; readonly summary: { readonly message: string } }>
  >
}

/** Reply types by command prefix; the reply to any other command is a string. */
export interface Results {
  readonly status: {
    readonly fsid: string
    readonly health: Health
    readonly quorum_names: readonly string[]
    readonly osdmap: {
      readonly epoch: number
      readonly num_osds: number
      readonly num_up_osds: number
      readonly num_in_osds: number
    }
    readonly mgrmap: { readonly available: boolean; readonly num_standbys: number }
    readonly pgmap: {
      readonly num_pgs: number
      readonly num_objects: number
      readonly pgs_by_state: readonly { readonly state_name: string; readonly count: number }[]
    }
  }
  readonly health: Health
  readonly quorum_status: {
    readonly election_epoch: number
    readonly quorum_names: readonly string[]
    readonly quorum_leader_name: string
  }
  readonly 'osd dump': {
    readonly epoch: number
    readonly fsid: string
    readonly pools: readonly {
      readonly pool: number
      readonly pool_name: string
      readonly size: number
      readonly pg_num: number
    }[]
    readonly osds: readonly { readonly osd: number; readonly up: number; readonly in: number }[]
  }
  readonly 'osd pool ls': readonly string[]
  /** Roots first, each node before its children. */
  readonly 'osd tree': {
    readonly nodes: readonly {
      readonly id: number
      readonly name: string
      /** The node's CRUSH type, such as `host` or `osd`. */
      readonly type: string
      /** `up` or `down`; set only for an OSD. */
      readonly status?: string
    }[]
  }
  /** The result of `osd pool ls` with the argument `detail`. */
  readonly 'osd pool ls detail': readonly {
    readonly pool_name: string
    readonly size: number
    readonly pg_num: number
  }[]
  readonly 'mon dump': {
    readonly epoch: number
    readonly fsid: string
    /** Ranks of the quorum's members. */
    readonly quorum: readonly number[]
    readonly mons: readonly { readonly rank: number; readonly name: string; readonly addr: string }[]
  }
  readonly 'fs ls': readonly {
    readonly name: string
    readonly metadata_pool: string
    readonly data_pools: readonly string[]
  }[]
  readonly df: {
    readonly stats: {
      readonly total_bytes: number
      readonly total_used_bytes: number
      readonly total_avail_bytes: number
    }
    readonly pools: readonly {
      readonly id: number
      readonly name: string
      readonly stats: { readonly objects: number; readonly stored: number; readonly max_avail: number }
    }[]
  }
}

export type ResultOf<P extends string> = P extends keyof Results ? Results[P] : string

/** The key in `Results`: one argument changes the form of a reply. */
export type ResultKey<P extends string, A> = [P, A] extends ['osd pool ls', { readonly detail: infer D }]
  ? [D] extends [never]
    ? P
    : 'osd pool ls detail'
  : P

export const resultKeyOf = <P extends string, A extends object>(
  prefix: P,
  args: A | undefined,
): ResultKey<P, A> =>
  // The cast is safe: the type has the same condition.
  (prefix === 'osd pool ls' && args !== undefined && 'detail' in args && Boolean(args.detail)
    ? 'osd pool ls detail'
    : prefix) as ResultKey<P, A>

const HealthReply = t.type({
  status: t.string,
  checks: t.record(t.string, t.type({ severity: t.string, summary: t.type({ message: t.string }) })),
})

export const RESULTS: { readonly [P in keyof Results]: t.Decoder<unknown, Results[P]> } = {
  status: t.type({
    fsid: t.string,
    health: HealthReply,
    quorum_names: t.readonlyArray(t.string),
    osdmap: t.type({
      epoch: t.number,
      num_osds: t.number,
      num_up_osds: t.number,
      num_in_osds: t.number,
    }),
    mgrmap: t.type({ available: t.boolean, num_standbys: t.number }),
    pgmap: t.type({
      num_pgs: t.number,
      num_objects: t.number,
      pgs_by_state: t.readonlyArray(t.type({ state_name: t.string, count: t.number })),
    }),
  }),
  health: HealthReply,
  quorum_status: t.type({
    election_epoch: t.number,
    quorum_names: t.readonlyArray(t.string),
    quorum_leader_name: t.string,
  }),
  'osd dump': t.type({
    epoch: t.number,
    fsid: t.string,
    pools: t.readonlyArray(t.type({ pool: t.number, pool_name: t.string, size: t.number, pg_num: t.number })),
    osds: t.readonlyArray(t.type({ osd: t.number, up: t.number, in: t.number })),
  }),
  'osd pool ls': t.readonlyArray(t.string),
  'osd pool ls detail': t.readonlyArray(t.type({ pool_name: t.string, size: t.number, pg_num: t.number })),
  'osd tree': t.type({
    nodes: t.readonlyArray(
      t.intersection([
        t.type({ id: t.number, name: t.string, type: t.string }),
        t.partial({ status: t.string }),
      ]),
    ),
  }),
  'mon dump': t.type({
    epoch: t.number,
    fsid: t.string,
    quorum: t.readonlyArray(t.number),
    mons: t.readonlyArray(t.type({ rank: t.number, name: t.string, addr: t.string })),
  }),
  'fs ls': t.readonlyArray(
    t.type({ name: t.string, metadata_pool: t.string, data_pools: t.readonlyArray(t.string) }),
  ),
  df: t.type({
    stats: t.type({ total_bytes: t.number, total_used_bytes: t.number, total_avail_bytes: t.number }),
    pools: t.readonlyArray(
      t.type({
        id: t.number,
        name: t.string,
        stats: t.type({ objects: t.number, stored: t.number, max_avail: t.number }),
      }),
    ),
  }),
}
