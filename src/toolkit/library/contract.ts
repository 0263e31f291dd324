/** The options and the methods of a cluster that `startCluster` starts. */
import type { GatewayOptions } from '../launch/gateway/gateway-options.ts'
import type { SimulationOptions } from '../launch/simulated-kind.ts'
import type { Client } from './client.ts'
import type { ClusterEvent } from './cluster-event.ts'
import type { Quorum } from './quorum.ts'
import type { SimulatedOsds } from './simulation.ts'

/** Which of Ceph's own daemons to start; their programs must be installed, or fetched with `monclave fetch --ceph`. */
export interface DaemonOptions extends SimulationOptions {
  /** The Ceph release of a new cluster, such as `tentacle` or 20; by default that of its daemons. */
  readonly release?: string | number
  /** The type of a new cluster's keys; by default `aes256k` if `release` is `tentacle`. Clients older than 20.2.4 need `aes`. */
  readonly keyType?: 'aes' | 'aes256k'
  /** Number of OSDs. One manager is started with them. */
  readonly osds?: number
  /** How new OSDs store data; by default with BlueStore if the cluster has a `folder`, and otherwise in memory. */
  readonly osdStore?: 'memstore' | 'bluestore'
  /** The size of a new OSD, in bytes or as a text such as `5G`; by default 1G with memstore, and 10G with BlueStore. */
  readonly osdSize?: number | string
  readonly managers?: number
  /** Number of metadata servers. One OSD and a file system called `cephfs` are created with them. */
  readonly metadataServers?: number
  /** Starts an S3 gateway with one user, and one OSD; `Cluster.env` and `Cluster.s3` have its endpoint and keys. */
  readonly rgw?: boolean | GatewayOptions
  /** Pools to create, each as `NAME` or `NAME:APPLICATION`. */
  readonly pools?: readonly string[]
  /** A root file system whose Ceph binaries are used instead of the locally installed ones. */
  readonly cephRoot?: string
  /** Creates the cluster with the release's own `ceph-mon`, as a control. `inProcess`, `partition` and Monclave's options are then refused. */
  readonly cephMon?: boolean
}

export interface BaseClusterOptions extends DaemonOptions {
  /**
   * Whether monitors are threads of this program instead of separate processes. Threads start sooner; `kill` shuts them down
   * cleanly, and a monitor that runs out of memory crashes the program too.
   */
  readonly inProcess?: boolean
}

/** The configuration of an `S3Client`, `STSClient` or `IAMClient` of the AWS SDK for JavaScript. */
export interface S3Config {
  readonly endpoint: string
  readonly region: string
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string }
  readonly requestChecksumCalculation: 'WHEN_REQUIRED'
  /** With TLS, `ca` is the certificate of the cluster's authority. */
  readonly requestHandler: { readonly httpsAgent: { readonly ca?: string } }
}

export interface Cluster extends AsyncDisposable {
  /** Path of the cluster's `ceph.conf`, which is all that clients need. */
  readonly conf: string
  /** Environment variables for the cluster's clients: `CEPH_CONF`, `CEPH_ARGS` and, with `rgw`, `AWS_ENDPOINT_URL` and others. */
  readonly env: Readonly<Record<string, string>>
  /** What the caller may not expect, such as an option of Ceph without effect. Those that begin with `warning:` are also printed, at once. */
  readonly warnings: readonly string[]
  /** How this process reaches the S3 gateway: Node.js reads the variable for certificate authorities only when it starts. */
  readonly s3: () => S3Config
  /**
   * Makes this process's HTTPS clients trust the gateway's certificate, until the cluster stops. Connections to other servers are not
   * affected. It does nothing without TLS.
   */
  readonly trustGateway: () => void
  /** Path of the keyring for `client.admin` and `mon.`. */
  readonly keyring: string
  readonly fsid: string
  /** The monitors' addresses, in the format of the option `mon_host`. */
  readonly monHost: string
  /** Names of the monitors: `a`, `b`, `c`. The methods also take `mon.a`. */
  readonly monitors: readonly string[]
  /** A client that has logged in as `client.admin`. */
  readonly client: Client
  readonly command: Client['command']
  /**
   * Kills a monitor, such as `a`, or a daemon, such as `osd.0` or `rgw`, with SIGKILL. A monitor in a thread and an OSD with memstore
   * shut down cleanly instead.
   */
  readonly kill: (name: string) => Promise<void>
  /**
   * Starts a monitor or daemon that was killed; resolves when it serves. A monitor must be in a quorum for that, unless there is a
   * partition or no majority.
   */
  readonly start: (name: string) => Promise<void>
  /** Pauses a monitor or daemon with SIGSTOP, or blocks its thread; its connections stay open. Throws if it is not running. */
  readonly pause: (name: string) => void
  /** Resolves when a daemon serves again. An OSD must be up for that. */
  readonly resume: (name: string) => Promise<void>
  /** Delays each request of clients to an OSD, by `seconds` on average, until the delay is set to 0 or the OSD restarts. */
  readonly slow: (osd: string, seconds: number) => Promise<void>
  /** Makes the cluster full, or with `false` ends that. Resolves when all OSDs that are up have followed. */
  readonly full: (isFull?: boolean) => Promise<void>
  /** Waits until all PGs are active and clean; rejects after `seconds`, by default 120. */
  readonly waitClean: (seconds?: number) => Promise<void>
  /**
   * Ends all faults, starts what was killed, and deletes all pools, file systems and buckets. Those with which the cluster has started are
   * created again, so handles to them must be opened again. Resolves when their space is free. Users, keys and options stay.
   * Rejects unless a write and a read through each interface then succeed.
   */
  readonly reset: () => Promise<void>
  /** The part of `reset` for S3: deletes all buckets with their objects, and creates those of `rgw.buckets` again. */
  readonly resetS3: () => Promise<void>
  /** Partitions the network: monitors on different sides cannot reach each other. A monitor on no side reaches all others. */
  readonly partition: (...sides: readonly (readonly string[])[]) => Promise<void>
  readonly heal: () => Promise<void>
  /** Waits until exactly these monitors form a quorum, by default all monitors; resolves with the quorum. */
  readonly quorum: (members?: readonly string[]) => Promise<Quorum>
  /** Elections and new maps from now on; begins with the current quorum and maps. */
  readonly events: () => AsyncIterableIterator<ClusterEvent>
  /** Controls the simulated OSDs of a cluster with `simulate` or `like`. */
  readonly simulation: SimulatedOsds
  /** Stops all processes; deletes the directory unless the caller has specified it. */
  readonly stop: () => Promise<void>
}
