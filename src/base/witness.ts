/**
 * Results that a step computes from secrets or from its random bytes. A recording has neither (replay/stand-in.ts), so it keeps
 * these results, and a replay takes them from there. Without a recorder or a replay they are only computed.
 */

/** Gives the result of `compute`, or the one that it had in a recording. */
export type Witness = <A>(label: string, compute: () => A) => A

let witness: Witness | undefined

/** Set for the duration of one step. */
export const setWitness = (next: Witness | undefined): void => {
  witness = next
}

/**
 * The result of `compute`, which must be plain data. It is recorded, with stand-ins for the keys in it; what `compute` reads is
 * not. Within a step, results with the same label are told apart by their order.
 */
export const witnessed: Witness = (label, compute) =>
  witness === undefined ? compute() : witness(label, compute)
