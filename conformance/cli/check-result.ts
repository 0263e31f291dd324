/** The exit codes and the progress output of `check-logs` and `check-traces`. */

export const EXIT = { conforms: 0, violates: 1, notChecked: 2 } as const

/** The default of `--clock-error`. Two clocks may then differ by `mon_clock_drift_allowed`. */
export const CLOCK_ERROR_MS = 25

export const countText = (count: number): string => count.toLocaleString('en')

/** Such as `1,200 steps, 1 write`. The keys are plurals that end in s. */
export const countsText = (counts: Readonly<Record<string, number>>): string =>
  Object.entries(counts)
    .map(([name, count]) => `${countText(count)} ${count === 1 ? name.slice(0, -1) : name}`)
    .join(', ')

/** The number of steps between two progress lines. */
const PROGRESS_STEPS = 100_000

/** Returns a callback that takes the number of steps checked so far, and prints a line every PROGRESS_STEPS steps. */
export const progressReporter = (print: (text: string) => void): ((count: number) => void) => {
  let reportedCount = 0
  return (count) => {
    if (count < reportedCount + PROGRESS_STEPS) return
    reportedCount += PROGRESS_STEPS
    print(`${countText(reportedCount)} steps so far`)
  }
}
