/** Long tests have the tag `@nightly` in their title. `make ci` runs a share of them (tools/ci/rotation), and all with TIER=nightly. */

/** The end of a title. */
export const nightlyIf = (isNightly: boolean): string => (isNightly ? ' @nightly' : '')
