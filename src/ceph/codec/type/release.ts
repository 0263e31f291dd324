/** Ceph's release numbers (ceph_release_t, u8 on the wire). Source: ceph src/common/ceph_releases.h. */

const NAMES = [
  'unknown',
  'argonaut',
  'bobtail',
  'cuttlefish',
  'dumpling',
  'emperor',
  'firefly',
  'giant',
  'hammer',
  'infernalis',
  'jewel',
  'kraken',
  'luminous',
  'mimic',
  'nautilus',
  'octopus',
  'pacific',
  'quincy',
  'reef',
  'squid',
  'tentacle',
  'umbrella',
] as const

export const RELEASE = {
  unknown: 0,
  argonaut: 1,
  dumpling: 4,
  firefly: 6,
  hammer: 8,
  jewel: 10,
  kraken: 11,
  luminous: 12,
  mimic: 13,
  nautilus: 14,
  octopus: 15,
  pacific: 16,
  quincy: 17,
  reef: 18,
  squid: 19,
  tentacle: 20,
  umbrella: 21,
  /** In an OSDMap incremental: leave the map's value alone. */
  unchanged: 0xff,
} as const

/** Returns the name of a release, such as `pacific` for 16; `unknown` for a number that has no name. */
export const releaseName = (release: number): string => NAMES[release] ?? 'unknown'

/** Inverse of `releaseName`; undefined for an unknown name, or for a release newer than `newest`. */
export const releaseOfName = (name: string, newest: number = RELEASE.umbrella): number | undefined => {
  const release = (NAMES as readonly string[]).indexOf(name)
  return release < 1 || release > newest ? undefined : release
}
