/**
 * The feature bits that two peers negotiate for a connection. Ceph reuses retired bits, and calls each use an incarnation.
 * A feature of the second incarnation also requires bit 57, and one of the third requires bits 57 and 28.
 * Source: ceph src/include/ceph_features.h.
 */
import { RELEASE } from './release.ts'

const bit = (n: number): bigint => 1n << BigInt(n)
const INCARNATION_2 = bit(57)
const INCARNATION_3 = bit(57) | bit(28)
const secondIncarnation = (n: number): bigint => bit(n) | INCARNATION_2
const thirdIncarnation = (n: number): bigint => bit(n) | INCARNATION_3

/** Masks: a peer has the feature when all bits of the mask are set. */
export const FEATURE = {
  UID: bit(0),
  NOSRCADDR: bit(1),
  SERVER_NAUTILUS: thirdIncarnation(2),
  FLOCK: bit(3),
  SUBSCRIBE2: bit(4),
  MONNAMES: bit(5),
  RECONNECT_SEQ: bit(6),
  DIRLAYOUTHASH: bit(7),
  OBJECTLOCATOR: bit(8),
  PGID64: bit(9),
  INCSUBOSDMAP: bit(10),
  PGPOOL3: bit(11),
  OSDREPLYMUX: bit(12),
  OSDENC: bit(13),
  SERVER_KRAKEN: secondIncarnation(14),
  MONENC: bit(15),
  SERVER_OCTOPUS: thirdIncarnation(16),
  OS_PERF_STAT_NS: thirdIncarnation(17),
  CRUSH_TUNABLES: bit(18),
  OSD_PGLOG_HARDLIMIT: secondIncarnation(19),
  SERVER_PACIFIC: thirdIncarnation(20),
  SERVER_LUMINOUS: secondIncarnation(21),
  OSDMAP_PG_UPMAP: secondIncarnation(21),
  CRUSH_CHOOSE_ARGS: secondIncarnation(21),
  OSD_FIXED_COLLECTION_LIST: secondIncarnation(22),
  MSG_AUTH: bit(23),
  RECOVERY_RESERVATION_2: secondIncarnation(24),
  CRUSH_TUNABLES2: bit(25),
  CREATEPOOLID: bit(26),
  REPLY_CREATE_INODE: bit(27),
  SERVER_MIMIC: secondIncarnation(28),
  MDSENC: bit(29),
  OSDHASHPSPOOL: bit(30),
  SERVER_REEF: thirdIncarnation(31),
  STRETCH_MODE: thirdIncarnation(32),
  SERVER_QUINCY: thirdIncarnation(33),
  CRUSH_MSR: secondIncarnation(38),
  RANGE_BLOCKLIST: thirdIncarnation(34),
  OSD_CACHEPOOL: bit(35),
  CRUSH_V2: bit(36),
  EXPORT_PEER: bit(37),
  OSDMAP_ENC: bit(39),
  MDS_INLINE_DATA: bit(40),
  CRUSH_TUNABLES3: bit(41),
  OSD_PRIMARY_AFFINITY: bit(41),
  MSGR_KEEPALIVE2: bit(42),
  OSD_POOLRESEND: bit(43),
  OSD_FADVISE_FLAGS: bit(46),
  MDS_QUOTA: bit(47),
  CRUSH_V4: bit(48),
  SERVER_SQUID: secondIncarnation(49),
  SERVER_TENTACLE: secondIncarnation(50),
  SERVER_UMBRELLA: secondIncarnation(52),
  NEW_OSDOP_ENCODING: bit(56),
  SERVER_JEWEL: bit(57),
  CRUSH_TUNABLES5: bit(58),
  FS_FILE_LAYOUT_V2: bit(58),
  FS_BTIME: bit(59),
  MSG_ADDR2: bit(59),
  OSD_RECOVERY_DELETES: bit(60),
  CEPHX_V2: bit(61),
} as const

export type FeatureName = keyof typeof FEATURE

/** All features that Ceph 16.2.15 advertises, including retired bits that old peers check. */
export const FEATURES_16 = 0x3f01cfbdfffdffffn
/** The features that Ceph 18.2.7 and 20.2.4 advertise. */
export const FEATURES_18 = 0x3f01cfbffffdffffn
export const FEATURES_20 = 0x3f07fffffffdffffn
/** The features of releases 17, 19 and 21, according to their source code; 17 no longer advertises the retired meaning of bit 31. */
export const FEATURES_17 = 0x3f01cfbf7ffdffffn
export const FEATURES_19 = 0x3f03cffffffdffffn
export const FEATURES_21 = 0x3f17fffffffdffffn

/**
 * The features that a monitor requires of its peer monitors once the monmap has every feature.
 * Source: ceph src/mon/Monitor.cc calc_quorum_requirements.
 */
export const monRequiredFeatures = (release: number): bigint =>
  FEATURE.OSDMAP_ENC |
  FEATURE.SERVER_KRAKEN |
  FEATURE.SERVER_LUMINOUS |
  FEATURE.SERVER_MIMIC |
  FEATURE.SERVER_NAUTILUS |
  FEATURE.SERVER_OCTOPUS |
  FEATURE.SERVER_PACIFIC |
  FEATURE.CEPHX_V2 |
  LATER_SERVER_FEATURES.slice(0, Math.max(0, release - RELEASE.pacific)).reduce((all, one) => all | one, 0n)

const LATER_SERVER_FEATURES = [
  FEATURE.SERVER_QUINCY,
  FEATURE.SERVER_REEF,
  FEATURE.SERVER_SQUID,
  FEATURE.SERVER_TENTACLE,
  FEATURE.SERVER_UMBRELLA,
]

/** Returns whether `features` contains all bits of `mask`. */
export const hasFeature = (features: bigint, mask: bigint): boolean => (features & mask) === mask

/**
 * Returns whether a peer needs maps in the encoding from before Nautilus, as the kernel client before Linux 5.11 does. Other clients
 * that old are not supported.
 */
export const needsPreNautilusMaps = (features: bigint): boolean =>
  !hasFeature(features, FEATURE.SERVER_NAUTILUS)

/**
 * The features on which the encoding of an OSDMap depends: maps are encoded with these features only, so that all
 * monitors and OSDs write the same bytes.
 * Source: ceph src/osd/OSDMap.h OSDMap::SIGNIFICANT_FEATURES.
 */
export const OSDMAP_FEATURES =
  FEATURE.PGID64 |
  FEATURE.PGPOOL3 |
  FEATURE.OSDENC |
  FEATURE.OSDMAP_ENC |
  FEATURE.OSD_POOLRESEND |
  FEATURE.NEW_OSDOP_ENCODING |
  FEATURE.MSG_ADDR2 |
  FEATURE.CRUSH_TUNABLES5 |
  FEATURE.CRUSH_CHOOSE_ARGS |
  FEATURE.SERVER_LUMINOUS |
  FEATURE.SERVER_MIMIC |
  FEATURE.SERVER_NAUTILUS |
  FEATURE.SERVER_OCTOPUS

// The client features that each release introduced, newest first; releases that add none are left out.
const CLIENT_FEATURES_BY_RELEASE: readonly (readonly [release: number, adds: bigint])[] = [
  [RELEASE.squid, FEATURE.CRUSH_MSR],
  [RELEASE.reef, FEATURE.SERVER_REEF],
  [RELEASE.luminous, FEATURE.CRUSH_CHOOSE_ARGS],
  [RELEASE.kraken, FEATURE.MSG_ADDR2],
  [RELEASE.jewel, FEATURE.CRUSH_TUNABLES5],
  [RELEASE.hammer, FEATURE.CRUSH_V4],
  [RELEASE.firefly, FEATURE.CRUSH_TUNABLES3 | FEATURE.OSD_PRIMARY_AFFINITY | FEATURE.OSD_CACHEPOOL],
  [RELEASE.dumpling, FEATURE.CRUSH_TUNABLES2 | FEATURE.OSDHASHPSPOOL],
  [RELEASE.argonaut, FEATURE.CRUSH_TUNABLES],
]

/**
 * Returns the newest release whose features a client has in full, as `ceph features` shows it; RELEASE.unknown if the client lacks the
 * features of the oldest release. Releases newer than the cluster's own are not considered.
 * Source: ceph src/common/ceph_strings.cc ceph_release_from_features.
 */
export const releaseOfFeatures = (features: bigint, clusterRelease: number): number => {
  const candidates = CLIENT_FEATURES_BY_RELEASE.filter(([release]) => release <= clusterRelease)
  const oldestUnsupportedIndex = candidates.findLastIndex(([, adds]) => !hasFeature(features, adds))
  return candidates[oldestUnsupportedIndex + 1]?.[0] ?? RELEASE.unknown
}

/** Returns the features that a client must have to count as `release`. Source: ceph src/common/ceph_strings.cc ceph_release_features. */
export const featuresOfRelease = (release: number): bigint =>
  CLIENT_FEATURES_BY_RELEASE.reduce(
    (mask, [since, adds]) => (since <= Math.max(release, RELEASE.argonaut) ? mask | adds : mask),
    0n,
  )
