/**
 * Fails a test run whose process does not exit after the last test: something was left open, and `exit: true` would hide it.
 * Loaded by .mocharc.json.
 */
const TIMEOUT_MS = 10_000

export const mochaGlobalTeardown = (): void => {
  // This timer does not keep the process alive, so it fires only when something else does.
  setTimeout(() => {
    console.error(
      `the tests are over, and these are still open: ${process.getActiveResourcesInfo().join(', ')}`,
    )
    // Mocha sets its own code at the end, which is 0 here.
    process.on('exit', () => (process.exitCode = 1))
    process.exit()
  }, TIMEOUT_MS).unref()
}
