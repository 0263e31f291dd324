/**
 * A test in test/standalone/monitor that repeats another with a further seed or fault has the tag `@variant` in its title. `make test` leaves
 * it to `make ci`.
 */

/** The end of a title. */
export const variantIf = (isVariant: boolean): string => (isVariant ? ' @variant' : '')
