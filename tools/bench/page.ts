/**
 * `make bench ARGS="--rows page"`: measures how fast the page of a long trace is.
 *
 *   node tools/bench/page.ts [--events N] [--frames N]
 *
 * First paint is measured from the request and includes reading and unpacking the page. A frame is measured from one to
 * the next, while each frame scrolls the chart by half a window. On a busy machine both include waiting for a processor.
 * So the CPU time of the page's own thread is measured too: scripts, style, layout and paint.
 */
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'
import { writeLongTrace } from '../harness/long-trace.ts'
import { startBrowser } from '../harness/real/browser.ts'

const MONCLAVE = join(import.meta.dirname, '..', '..', 'bin', 'monclave')

/** Script for the browser: scrolls by half a window in each frame, and returns the duration of each frame in ms. */
const scrolling = (frameCount: number): string => `new Promise((resolve) => {
  const list = document.querySelector('[role=listbox]')
  const times = []
  let last = performance.now()
  const next = () => {
    const now = performance.now()
    times.push(now - last)
    last = now
    list.scrollTop += list.clientHeight / 2
    if (times.length < ${frameCount}) requestAnimationFrame(next)
    else resolve(times)
  }
  requestAnimationFrame(next)
})`

const { values: options } = parseArgs({
  options: { events: { type: 'string', default: '100000' }, frames: { type: 'string', default: '300' } },
})

const directory = mkdtempSync(join(tmpdir(), 'bench-page-'))
const browser = await startBrowser()
try {
  const traces = join(directory, 'long')
  mkdirSync(traces)
  const count = writeLongTrace(traces, Number(options.events))
  const file = join(directory, 'page.html')
  const startedMs = performance.now()
  execFileSync(process.execPath, [MONCLAVE, 'report', traces, '--out', file])
  const madeMs = performance.now() - startedMs
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } })
  const session = await page.context().newCDPSession(page)
  await session.send('Performance.enable', { timeDomain: 'threadTicks' })
  /** Processor time of the page's thread until now, in ms: the total, then the parts for scripts, style and layout. */
  const workedMs = async (): Promise<readonly number[]> => {
    const { metrics } = await session.send('Performance.getMetrics')
    return ['Task', 'Script', 'RecalcStyle', 'Layout'].map(
      (kind) => 1000 * (metrics.find(({ name }) => name === `${kind}Duration`)?.value ?? NaN),
    )
  }
  await page.goto(pathToFileURL(file).href)
  await page.getByRole('listbox').getByRole('option').first().waitFor()
  const paintMs = await page.evaluate<number>(
    "performance.getEntriesByName('first-contentful-paint')[0].startTime",
  )
  const before = await workedMs()
  const frames = await page.evaluate<readonly number[]>(scrolling(Number(options.frames)))
  const after = await workedMs()
  const [work = NaN, script = NaN, style = NaN, layout = NaN] = after.map(
    (ms, part) => (ms - (before[part] ?? NaN)) / frames.length,
  )
  const sorted = [...frames].sort((a, b) => a - b)
  const at = (part: number): string =>
    `${(sorted[Math.floor(part * (sorted.length - 1))] ?? NaN).toFixed(0)} ms`
  console.log(
    `${count} events, a page of ${(statSync(file).size / 1e6).toFixed(1)} MB, made in ${(madeMs / 1000).toFixed(1)} s`,
  )
  console.log(`first paint   ${paintMs.toFixed(0)} ms (at most 2000), ${before[0]?.toFixed(0)} ms of work`)
  console.log(`scroll frame  median ${at(0.5)}, 99 % ${at(0.99)}, longest ${at(1)} (at most 50)`)
  console.log(
    `              ${work.toFixed(1)} ms of work (at most 15): scripts ${script.toFixed(1)}, style ${style.toFixed(1)}, layout ${layout.toFixed(1)}, the rest paint`,
  )
} finally {
  await browser.close()
  rmSync(directory, { recursive: true })
}
