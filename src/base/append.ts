/** Appends any number of items to `list`. `list.push(...items)` overflows the stack above about 120,000 items. */
export const append = <A>(list: A[], items: Iterable<A>): void => {
  for (const item of items) list.push(item)
}
