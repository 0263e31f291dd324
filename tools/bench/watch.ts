/**
 * `make bench ARGS="--rows watch"`: measures how soon the status page shows that the leader was killed.
 *
 *   node tools/bench/watch.ts [--rounds N]
 *
 * The time is from the signal until another monitor's page names a new leader, in Chromium. The old leader restarts
 * before the next round.
 */
import { parseArgs } from 'node:util'
import { median } from '../harness/median.ts'
import { startBrowser } from '../harness/real/browser.ts'
import { startQuorum, waitForQuorum } from '../harness/real/quorum-cluster.ts'

const PORT = 22_700
const PAGE_PORT = PORT + 10
const TARGET_MS = 1000

/** Script for the browser: waits until the headline begins with `text`, and returns the time, ms since 1970. */
const headline = (text: string): string => `new Promise((resolve) => {
  const line = document.querySelector('h1')
  const look = () => {
    if (line.textContent.startsWith('${text}')) resolve(Date.now())
  }
  new MutationObserver(look).observe(line, { childList: true, characterData: true, subtree: true })
  look()
})`

const { values: options } = parseArgs({ options: { rounds: { type: 'string', default: '10' } } })

const settings = ['[mon.c]', `monclave metrics addr = ${PAGE_PORT}`]
const cluster = startQuorum(PORT, ['ours', 'ours', 'ours'], settings)
const browser = await startBrowser()
try {
  await waitForQuorum(cluster)
  const page = await browser.newPage()
  await page.goto(`http://127.0.0.1:${PAGE_PORT}/`)
  const times: number[] = []
  for (let round = 0; round < Number(options.rounds); round++) {
    await page.evaluate(headline('mon.a leads, 3 of 3'))
    const seen = page.evaluate<number>(headline('mon.b leads'))
    const killedMs = Date.now()
    cluster.kill('a')
    times.push((await seen) - killedMs)
    cluster.start('a')
  }
  const longest = Math.max(...times)
  console.log(
    `the page names the new leader after ${median(times)} ms, ${longest} ms at most of ${times.length} times (at most ${TARGET_MS})`,
  )
} finally {
  await browser.close()
  cluster.stop()
}
