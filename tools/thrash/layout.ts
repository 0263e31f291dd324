/** The clusters that are thrashed. There are two, because stretch mode allows no erasure-coded pool. */

export interface Site {
  readonly name: string
  readonly monitors: readonly string[]
  readonly osds: readonly number[]
  readonly mds: string
}

export interface Layout {
  readonly name: string
  readonly monitors: readonly string[]
  /** The pools of objects and images. The first is replicated. */
  readonly pools: readonly [string, ...string[]]
  /** The number of PGs of the first pool, by default INITIAL_PGS. */
  readonly pgs?: number
  /** Empty without stretch mode. */
  readonly sites: readonly Site[]
  /** Whether the rule of stretch mode names a device class, and a pool is created while a site is lost. Ceph's monitor fails both. */
  readonly hasClassAndLatePool?: boolean
  /** Whether each daemon has a host of its own, so that it can be cut off. Otherwise they are on the clients' host. */
  readonly hasDaemonHosts?: boolean
}

export const OSDS = [0, 1, 2, 3]
export const METADATA_SERVERS = ['m', 'n']
/** It is at no site. With it, a file system of two ranks has a standby. */
export const SPARE_MDS = 'o'
export const MANAGERS = ['x', 'y'] as const
export const DAEMONS = [
  ...OSDS.map((osd) => `osd.${osd}`),
  ...[...METADATA_SERVERS, SPARE_MDS].map((mds) => `mds.${mds}`),
  ...MANAGERS.map((manager) => `mgr.${manager}`),
]
export const TIEBREAKER = 'e'
export const ERASURE_POOL = 'erasure'
/** The data of CephFS, which has a pool of its own because its pools allow no snapshots by other clients. */
export const FILE_POOL = 'files'
export const INITIAL_PGS = 4
/** The pool whose PGs the autoscaler splits and merges. It has 1 PG, or INITIAL_PGS with the flag `bulk`. */
export const SCALED_POOL = 'scaled'

export const STRETCH: Layout = {
  name: 'stretch',
  monitors: ['a', 'b', 'c', 'd', TIEBREAKER],
  pools: ['stretched'],
  sites: [
    { name: 'east', monitors: ['a', 'b'], osds: [0, 1], mds: 'm' },
    { name: 'west', monitors: ['c', 'd'], osds: [2, 3], mds: 'n' },
  ],
}
export const LOCAL: Layout = {
  name: 'local',
  monitors: ['a', 'b', 'c'],
  pools: ['replicated', ERASURE_POOL],
  sites: [],
}
export const LAYOUTS = [STRETCH, LOCAL]

/** The host of a monitor in the test network. Lower addresses are left to the Linux guest. */
export const hostOf = ({ monitors }: Layout, monitor: string): number => 10 + monitors.indexOf(monitor)

export const hostOfDaemon = (name: string): number => 20 + DAEMONS.indexOf(name)
