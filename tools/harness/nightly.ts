/** Long variants of other tests have the tag `@nightly` in their title. `make ci` leaves them out, unless TIER=nightly. */

/** The end of a title. */
export const nightlyIf = (isNightly: boolean): string => (isNightly ? ' @nightly' : '')
