/**
 * Long variants of other tests have the tag `@nightly` in their title. `make ci` runs a share of those in test/ceph
 * (tools/ci/rotation), and all with TIER=nightly.
 */

/** The end of a title. */
export const nightlyIf = (isNightly: boolean): string => (isNightly ? ' @nightly' : '')
