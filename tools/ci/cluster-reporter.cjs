/**
 * The counting reporter, with a table at the end: for each test the release of Ceph's daemons, the result, the duration and
 * the title. A suite for other releases than the system's has them in its title.
 */
const { execFileSync } = require('node:child_process')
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

module.exports = class ClusterReporter extends CountingReporter {
  constructor(runner, options) {
    super(runner, options)
    const own = releasesIn(execFileSync('ceph-mon', ['--version'], { encoding: 'utf8' }))
    const rows = []
    runner.on('pass', (test) => rows.push(rowOf(test, 'passed', own)))
    runner.on('fail', (test) => rows.push(rowOf(test, 'FAILED', own)))
    runner.on('pending', (test) => rows.push(rowOf(test, 'skipped', own)))
    runner.once('end', () => {
      const head = { release: 'release', result: 'result', seconds: 'seconds', point: 'point' }
      for (const { release, result, seconds, point } of [head, ...rows])
        process.stdout.write(`${release.padEnd(16)}  ${result.padEnd(7)}  ${seconds.padStart(7)}  ${point}\n`)
    })
  }
}
