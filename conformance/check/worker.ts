/** A child process of main.ts: it receives the index of a check in CHECKS, runs the check, and sends its result. */
import { expectDefined } from '#base/assert.ts'
import { CHECKS } from './checks.ts'
import type { CheckResult } from './contract.ts'

const runCheck = async (index: number): Promise<CheckResult> => {
  try {
    return await expectDefined(CHECKS[index], `check ${index}`).run()
  } catch (error) {
    return { summary: 'could not run', failure: error instanceof Error ? error.message : String(error) }
  }
}

process.on('message', (index) => {
  void runCheck(Number(index)).then((result) => process.send?.(result))
})

// A failed test may have left something open.
process.on('disconnect', () => process.exit())
