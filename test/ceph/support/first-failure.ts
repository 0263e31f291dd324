/**
 * Skips the rest of the suite after a failed test, because its results would mean nothing. Mocha's own `bail` would also
 * end the files that run in parallel.
 */
export const skipAfterFailure = (suite: Mocha.Suite): void => {
  let hasFailed = false
  suite.beforeEach(function () {
    if (hasFailed) this.skip()
  })
  suite.afterEach(function () {
    hasFailed ||= this.currentTest?.state === 'failed'
  })
}
