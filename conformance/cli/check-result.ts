/** The exit codes and the progress output of `check-logs` and `check-traces`. */

export const EXIT = { conforms: 0, violates: 1, notChecked: 2 } as const

/** The number of steps between two progress lines. */
const PROGRESS_STEPS = 100_000

/** Returns a callback that takes the number of steps checked so far, and prints a line every PROGRESS_STEPS steps. */
export const progress = (say: (text: string) => void): ((count: number) => void) => {
  let told = 0
  return (count) => {
    if (count < told + PROGRESS_STEPS) return
    told += PROGRESS_STEPS
    say(`${told.toLocaleString('en')} steps so far`)
  }
}
