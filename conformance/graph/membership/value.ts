/** A value of spec/MonMembership.tla as one number: its term, and a bit for each member. */
const MONITORS = [0, 1, 2, 3, 4]

export const valueNumber = (term: number, members: readonly number[]): number =>
  members.reduce((bits, m) => bits | (1 << m), term << MONITORS.length)

export const valueText = (number: number): string =>
  `${number >> MONITORS.length}{${MONITORS.filter((m) => (number & (1 << m)) !== 0).join()}}`
