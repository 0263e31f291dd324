/** Lists of names in the output. */

export const NAMES_MAX = 5

/** The first names, and the number of the others. */
export const truncatedList = (names: readonly string[], separator = ', '): string =>
  names.slice(0, NAMES_MAX).join(separator) +
  (names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '')
