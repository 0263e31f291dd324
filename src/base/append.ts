/** `list.push(...items)` for any number of items: as arguments, more than about 120,000 overflow the stack. */
export const append = <A>(list: A[], items: Iterable<A>): void => {
  for (const item of items) list.push(item)
}
