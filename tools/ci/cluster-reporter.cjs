/**
 * The counting reporter, with a table at the end: for each test the release of Ceph's daemons, the result, the duration and
 * the title. A suite for other releases than the system's has them in its title. With REWRITE=1 those suites are listed in
 * docs/releases.md.
 */
const { execFileSync } = require('node:child_process')
const { readFileSync, writeFileSync } = require('node:fs')
const CountingReporter = require('./counting-reporter.cjs')

const RELEASE = /\d+\.\d+\.\d+/g
const releasesIn = (text) => text.match(RELEASE)?.join(' + ')

const rowOf = (test, result, own) => {
  const [suite, ...titles] = test.titlePath()
  const release = releasesIn(suite)
  const seconds = ((test.duration ?? 0) / 1000).toFixed(1)
  const point = (release === undefined ? [suite, ...titles] : titles).join(': ')
  return { release: release ?? own, result, seconds, point }
}

const PAGE = 'docs/releases.md'
const RESULTS = /(?<=<!-- results -->\n)[^]*(?=<!-- \/results -->)/

/** The table of docs/releases.md: how many tests of each suite passed. */
const tableOf = (tests) => {
  const suites = new Map()
  for (const { suite, passed } of tests) {
    const { good, all } = suites.get(suite) ?? { good: 0, all: 0 }
    suites.set(suite, { good: good + (passed ? 1 : 0), all: all + 1 })
  }
  const rows = [...suites].map(
    ([suite, { good, all }]) => `| ${releasesIn(suite)} | ${suite} | ${good} of ${all} |`,
  )
  return `\n| Ceph | what | tests passed |\n| --- | --- | --- |\n${rows.join('\n')}\n\n`
}

module.exports = class ClusterReporter extends CountingReporter {
  constructor(runner, options) {
    super(runner, options)
    const own = releasesIn(execFileSync('ceph-mon', ['--version'], { encoding: 'utf8' }))
    const rows = []
    const named = []
    const note = (passed) => (test) => {
      const [suite] = test.titlePath()
      if (releasesIn(suite) !== undefined) named.push({ suite, passed })
    }
    runner.on('pass', note(true))
    runner.on('fail', note(false))
    runner.on('pass', (test) => rows.push(rowOf(test, 'passed', own)))
    runner.on('fail', (test) => rows.push(rowOf(test, 'FAILED', own)))
    runner.on('pending', (test) => rows.push(rowOf(test, 'skipped', own)))
    runner.once('end', () => {
      if (process.env.REWRITE === '1')
        writeFileSync(
          PAGE,
          readFileSync(PAGE, 'utf8').replace(RESULTS, () => tableOf(named)),
        )
      const head = { release: 'release', result: 'result', seconds: 'seconds', point: 'point' }
      for (const { release, result, seconds, point } of [head, ...rows])
        process.stdout.write(`${release.padEnd(16)}  ${result.padEnd(7)}  ${seconds.padStart(7)}  ${point}\n`)
    })
  }
}
