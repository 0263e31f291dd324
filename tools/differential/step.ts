/** The steps of a sequence, and the state of the cluster from which the next one is generated. */

export type Value = string | number | boolean | readonly (string | number)[]

/**
 * A command as JSON, or a step of daemon-step.ts, librados-step.ts or timeout-step.ts. `mon toggle` kills monitor
 * `name`, or starts it again; `mon restart` does both for all, with a `tool` of store-tool.ts in between. A prefix that begins with
 * `tell` or `daemon` is a command for the first monitor, by a message or through its admin socket.
 */
export interface Step {
  readonly prefix: string
  /** One of CLIENTS; the default is client.admin. */
  readonly as?: string
  /** The command's input; `crushmap` stands for the current CRUSH map. */
  readonly input?: string
  /** The default is `json`; empty for a command that names no format. */
  readonly format?: string
  readonly [argument: string]: Value | undefined
}

/** Restricted clients, and their monitor capabilities. */
export const CLIENTS: Readonly<Record<string, string>> = {
  'client.r': 'allow r',
  'client.rw': 'allow rw',
  'client.fs': 'allow rw fsname=f0',
  'client.service': 'allow service osd rw, allow service mds r',
  ...Object.fromEntries(
    'osd mds mgr rbd rbd-mirror crash read-only role-definer fs-client simple-rados-client bootstrap-osd cephfs-mirror'
      .split(' ')
      .map((profile) => [`client.as-${profile}`, `profile ${profile}`]),
  ),
}

export interface OsdDump {
  readonly epoch: number
  readonly flags: string
  readonly crush_node_flags: object
  readonly device_class_flags: object
  readonly erasure_code_profiles: object
  readonly pools: readonly {
    readonly pool: number
    readonly pool_name: string
    readonly pg_num: number
    readonly size: number
    readonly crush_rule: number
    readonly type: number
    readonly tier_of: number
    readonly flags_names: string
    readonly application_metadata: object
  }[]
  readonly osds: readonly {
    readonly osd: number
    readonly uuid: string
    readonly up: number
    readonly up_from: number
    readonly public_addr: string
    readonly state: readonly string[]
  }[]
}

export interface CrushDump {
  readonly devices: readonly { readonly class?: string }[]
  readonly buckets: readonly {
    readonly id: number
    readonly name: string
    readonly alg: string
    readonly type_id: number
    readonly items: readonly { readonly id: number }[]
  }[]
  readonly rules: readonly {
    readonly rule_name: string
    readonly rule_id: number
    readonly min_size?: number
  }[]
}

interface MdsDump {
  readonly gid: number
  readonly name: string
  readonly state: string
  readonly compat: { readonly incompat: object }
}

export interface FsDump {
  readonly standbys: readonly MdsDump[]
  readonly filesystems: readonly {
    readonly id: number
    readonly mdsmap: {
      readonly epoch: number
      readonly fs_name: string
      readonly max_mds: number
      readonly in: readonly number[]
      readonly compat: MdsDump['compat']
      readonly info: Readonly<Record<string, MdsDump>>
    }
  }[]
}

export interface MgrDump {
  readonly active_name: string
  readonly active_gid: number
  readonly standbys: readonly { readonly name: string; readonly gid: number }[]
}

export interface Model {
  readonly osdmap: OsdDump
  readonly crush: CrushDump
  readonly fsmap: FsDump
}

export const uuidOf = (n: number): string => `00000000-0000-4000-8000-${String(n + 1).padStart(12, '0')}`
