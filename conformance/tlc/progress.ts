/** Shows that TLC is still running, in the programs that ask for it. */
import { parseTlcOutput } from './tlc-output.ts'

const INTERVAL_MS = 20_000

let isShown = false

/** From now on, each long run of TLC prints its progress to stderr. */
export const showTlcProgress = (): void => {
  isShown = true
}

/** Follows one run, whose output so far is `output()`. Returns the function that ends this. */
export const followProgress = (name: string, output: () => string): (() => void) => {
  const startedMs = performance.now()
  const print = (): void => {
    const seconds = Math.round((performance.now() - startedMs) / 1000)
    const count = parseTlcOutput(output()).distinctCount
    const states = count === 0 ? '' : `; ${count.toLocaleString('en')} states in its last report`
    process.stderr.write(`     ${name}: TLC has run for ${seconds} s${states}\n`)
  }
  const timer = isShown ? setInterval(print, INTERVAL_MS) : undefined
  return () => clearInterval(timer)
}
