/** Long tests have the tag `@nightly` in their title. `make ci` runs those of a file as a step of their own. */

/** The end of a title. */
export const nightlyIf = (isNightly: boolean): string => (isNightly ? ' @nightly' : '')
