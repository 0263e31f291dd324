/** The total of several files or steps: how many tests passed, failed and were skipped, with the titles of the last two. */
module.exports.sumOf = (parts) => {
  const total = (key) => parts.reduce((sum, part) => sum + part[key], 0)
  return {
    passed: total('passed'),
    failed: total('failed'),
    skipped: total('skipped'),
    failures: parts.flatMap(({ failures }) => failures),
    skips: parts.flatMap(({ skips }) => skips),
  }
}
