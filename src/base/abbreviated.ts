/** Lists in messages, which must stay short in a large cluster. */

export const LISTED_MAX = 20

/** Returns `a, b, c`, or the first LISTED_MAX items followed by ` and 7 more`. */
export const abbreviated = <A>(items: readonly A[], print: (item: A) => string): string =>
  items.slice(0, LISTED_MAX).map(print).join(', ') +
  (items.length > LISTED_MAX ? ` and ${items.length - LISTED_MAX} more` : '')
