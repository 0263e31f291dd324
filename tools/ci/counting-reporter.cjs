/**
 * Mocha's spec reporter, which also writes its counts to the file RESULTS_FILE. For each test file and in total: how many
 * tests passed, failed and were skipped, the title and the first error line of each failed test, and the titles of skipped
 * tests. For each file also `ms`, the time of its tests and hooks.
 */
const { writeFileSync } = require('node:fs')
const { reporters } = require('mocha')
const { sumOf } = require('./counts.cjs')

/** The first line of an error. After one that ends in a colon, as in "Expected values to be strictly equal:", the values follow. */
const errorLine = ({ name, message, stack }) => {
  const text = String(message ?? stack ?? name ?? 'no error')
  const [first = name, ...rest] = text.split('\n').filter((line) => line.trim() !== '')
  return /equal:$/.test(first) ? [first, ...rest].join(' ').replace(/\s+/g, ' ') : first
}

module.exports = class CountingReporter extends reporters.Spec {
  constructor(runner, options) {
    super(runner, options)
    const results = process.env.RESULTS_FILE
    if (results === undefined) return
    const files = {}
    const countsOf = ({ file = '' }) => (files[file] ??= { ...sumOf([]), ms: 0 })
    const titleOf = (test) => test.titlePath().join(' > ')
    // In parallel mode the events of a file arrive together, so the reporter's own clock is of no use.
    for (const event of ['test end', 'hook end'])
      runner.on(event, (runnable) => {
        countsOf(runnable).ms += runnable.duration ?? 0
      })
    runner.on('pass', (test) => {
      countsOf(test).passed++
    })
    runner.on('fail', (test, error) => {
      const counts = countsOf(test)
      counts.failed++
      counts.failures.push(`${titleOf(test)}: ${errorLine(error)}`)
    })
    runner.on('pending', (test) => {
      const counts = countsOf(test)
      counts.skipped++
      counts.skips.push(titleOf(test))
    })
    // A failure counts also if the deadline then cuts the file off. In parallel mode, mocha emits `end` again after each file that has
    // failed to load.
    for (const event of ['fail', 'end'])
      runner.on(event, () => {
        writeFileSync(results, JSON.stringify({ ...sumOf(Object.values(files)), files }))
      })
  }
}
