/** What the commands that check logs and traces tell while they work, and when they end. */

export const EXIT = { conforms: 0, violates: 1, notChecked: 2 } as const

/** Steps between two lines of progress. */
const PROGRESS_STEPS = 100_000

/** A function that is told the number of steps so far, and sometimes prints it. */
export const progress = (say: (text: string) => void): ((count: number) => void) => {
  let told = 0
  return (count) => {
    if (count < told + PROGRESS_STEPS) return
    told += PROGRESS_STEPS
    say(`${told.toLocaleString('en')} steps so far`)
  }
}
