/**
 * A persistent queue: adding and removing an item take constant time, amortised, and older versions do not change.
 *
 * `List` of Immutable.js does the same, but is several times slower.
 */
interface Cell<A> {
  readonly head: A
  readonly tail: Cell<A> | undefined
}

export interface Fifo<A> {
  readonly length: number
  /** Oldest first. */
  readonly front: Cell<A> | undefined
  /** Newest first. Empty whenever `front` is empty, so that the oldest item is always the head of `front`. */
  readonly back: Cell<A> | undefined
}

export const EMPTY_FIFO: Fifo<never> = { length: 0, front: undefined, back: undefined }

export const fifoPush = <A>({ length, front, back }: Fifo<A>, item: A): Fifo<A> =>
  front === undefined
    ? { length: 1, front: { head: item, tail: undefined }, back: undefined }
    : { length: length + 1, front, back: { head: item, tail: back } }

/** Returns the oldest item; undefined when there is none. */
export const fifoPeek = <A>({ front }: Fifo<A>): A | undefined => front?.head

/** Returns the queue without its oldest item; an empty queue stays empty. */
export const fifoShift = <A>({ length, front, back }: Fifo<A>): Fifo<A> => {
  if (front === undefined) return EMPTY_FIFO
  if (front.tail !== undefined || back === undefined) return { length: length - 1, front: front.tail, back }
  return { length: length - 1, front: reverseCells(back), back: undefined }
}

/** Dequeues up to `max` items; returns them and the remaining queue. */
export const fifoTake = <A>(queue: Fifo<A>, max: number): readonly [readonly A[], Fifo<A>] => {
  const items: A[] = []
  let rest = queue
  while (items.length < max && rest.front !== undefined) {
    items.push(rest.front.head)
    rest = fifoShift(rest)
  }
  return [items, rest]
}

/** All items, oldest first. */
export const fifoItems = <A>({ front, back }: Fifo<A>): readonly A[] => [
  ...cellItems(front),
  ...cellItems(back).reverse(),
]

const cellItems = <A>(cell: Cell<A> | undefined): A[] => {
  const items: A[] = []
  for (let at = cell; at !== undefined; at = at.tail) items.push(at.head)
  return items
}

const reverseCells = <A>(cell: Cell<A> | undefined): Cell<A> | undefined => {
  let out: Cell<A> | undefined
  for (let at = cell; at !== undefined; at = at.tail) out = { head: at.head, tail: out }
  return out
}
