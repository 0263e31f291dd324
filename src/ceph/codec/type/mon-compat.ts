/**
 * The on-disk features of a monitor's store, kept under `monitor/feature_set`: a program that opens the store must support all of them.
 * Source: ceph src/mon/Monitor.h CEPH_MON_FEATURE_INCOMPAT_*, Monitor.cc get_initial_supported_features.
 */
import type { CompatSet } from './compat-set.ts'

const INCOMPAT: ReadonlyMap<bigint, string> = new Map([
  [1n, 'initial feature set (~v.18)'],
  [3n, 'single paxos with k/v store (v0.?)'],
  [4n, 'support erasure code pools'],
  [5n, 'new-style osdmap encoding'],
  [6n, 'support isa/lrc erasure code'],
  [7n, 'support shec erasure code'],
  [8n, 'support monmap features'],
  [9n, 'luminous ondisk layout'],
  [10n, 'mimic ondisk layout'],
  [11n, 'nautilus ondisk layout'],
  [12n, 'octopus ondisk layout'],
  [13n, 'pacific ondisk layout'],
  [14n, 'quincy ondisk layout'],
  [15n, 'reef ondisk layout'],
  [16n, 'squid ondisk layout'],
  [17n, 'tentacle ondisk layout'],
  [18n, 'umbrella ondisk layout'],
  [31n, 'cephx auth aes256k'],
  [32n, 'nvmeof beacon diff'],
])

const INITIAL_FEATURE_IDS: ReadonlySet<bigint> = new Set([1n, 3n])

// Store feature → the monmap features that it stands for. Every store with a committed monmap has the other store features.
const REQUIRED_MON_FEATURES: ReadonlyMap<bigint, bigint> = new Map([
  [14n, 1n << 8n],
  [15n, 1n << 9n],
  [16n, 1n << 10n],
  [17n, 1n << 11n],
  [18n, 1n << 12n],
  [31n, 1n << 31n],
  [32n, 1n << 32n],
])

/** The store features that this monitor supports. */
export const SUPPORTED_COMPAT: CompatSet = { compat: new Map(), roCompat: new Map(), incompat: INCOMPAT }

/** The store features that mkfs writes. The others are added according to the features of the first quorum. */
export const INITIAL_COMPAT: CompatSet = {
  ...SUPPORTED_COMPAT,
  incompat: new Map([...INCOMPAT].filter(([id]) => INITIAL_FEATURE_IDS.has(id))),
}

/**
 * Returns the features of a store whose monmap requires `monFeatures`. Older programs refuse to open such a store.
 * Source: ceph src/mon/Monitor.cc Monitor::apply_monmap_to_compatset_features.
 */
export const compatOfMonFeatures = (monFeatures: bigint): CompatSet => ({
  ...SUPPORTED_COMPAT,
  incompat: new Map(
    [...INCOMPAT].filter(([id]) => {
      const needed = REQUIRED_MON_FEATURES.get(id) ?? 0n
      return (monFeatures & needed) === needed
    }),
  ),
})
