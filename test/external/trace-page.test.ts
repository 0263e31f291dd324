/** The page as users see it: made by the program, opened in a browser from a file. */
import { deepEqual, equal, match, ok } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import * as E from 'fp-ts/lib/Either.js'
import type { Browser, Page } from 'playwright-core'
import { electionAdapter, electionLines } from '../../conformance/election/adapter.ts'
import { paxosAdapter } from '../../conformance/paxos/adapter.ts'
import { trimsOf } from '../../conformance/paxos/trims.ts'
import { checkOf, leavePage } from '../../conformance/trace/verdict.ts'
import { walk } from '../../conformance/trace/walk.ts'
import { readTrace } from '../../src/cli/read-trace.ts'
import type { TraceLine } from '../../src/trace/line.ts'
import { barriers } from '../interop/axe.ts'
import { haveBrowser, startBrowser } from '../../tools/harness/real/browser.ts'
import { writeLongTrace } from '../../tools/harness/long-trace.ts'

const EVENTS = 100_000
/** The rows that fit into the window, and some more. */
const ROWS_MAX = 80

const ROOT = join(import.meta.dirname, '../..')
const RECORDED = join(ROOT, 'traces', 'leader-and-peon-killed')
const NAMES = ['a', 'b', 'c']

type PerNode = readonly (readonly TraceLine[])[]

const recorded = async (): Promise<PerNode> => {
  const perNode: (readonly TraceLine[])[] = []
  for (const name of NAMES) {
    const lines = await readTrace(join(RECORDED, `${name}.trace.ndjson`))
    ok(E.isRight(lines))
    perNode.push(lines.right)
  }
  return perNode
}

/** The traces with the first line that `isMeant` changed. */
const changed = (
  perNode: PerNode,
  isMeant: (line: TraceLine) => boolean,
  after: TraceLine['after'],
): PerNode => {
  const node = perNode.findIndex((lines) => lines.some(isMeant))
  const at = perNode[node]?.findIndex(isMeant)
  return perNode.map((lines, i) =>
    lines.map((line, j) => (i === node && j === at ? { ...line, after: { ...line.after, ...after } } : line)),
  )
}

/** Makes the page as `make conformance` does when it fails. */
const checkedPage = async (title: string, perNode: PerNode, file: string): Promise<void> => {
  const rankOf = new Map(NAMES.map((name, rank) => [name, rank]))
  const election = walk(
    electionAdapter(rankOf),
    perNode.map((lines) => electionLines(lines, rankOf)),
  )
  const paxos = walk(paxosAdapter(rankOf, trimsOf(perNode)), perNode)
  const checks = [checkOf('election', election, perNode), checkOf('paxos', paxos, perNode)]
  await leavePage({ title, names: NAMES, perNode, checks }, file)
}

/** The properties of a browser's element; the project does not include the types of the DOM. */
interface Scrolled {
  scrollTop: number
  readonly scrollHeight: number
  readonly clientHeight: number
}

/** Runs in the page: scrolls to `part` of the way, and returns which part of the content is then above the window. */
const scroll = (list: Scrolled, part: number): number => {
  list.scrollTop = part * (list.scrollHeight - list.clientHeight)
  return list.scrollTop / list.scrollHeight
}

describe('the page of a trace, in a browser', () => {
  const folder = mkdtempSync(join(tmpdir(), 'report-page-'))
  let browser: Browser | undefined
  const asked: string[] = []

  before(async function () {
    if (!haveBrowser()) this.skip()
    browser = await startBrowser()
  })

  after(async () => {
    await browser?.close()
    rmSync(folder, { recursive: true })
  })

  const open = async (file: string): Promise<Page> => {
    ok(browser !== undefined)
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 } })
    page.on('request', (request) => asked.push(request.url()))
    page.on('pageerror', (error) => asked.push(String(error)))
    await page.goto(pathToFileURL(file).href)
    await page.getByRole('listbox').waitFor()
    return page
  }
  /** Checks the accessibility in light and dark mode, and once more with the selected event out of sight. */
  const noBarriers = async (page: Page): Promise<void> => {
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme })
      deepEqual(await barriers(page), [])
    }
    await page.getByRole('listbox').evaluate(scroll, 1)
    await page.locator('[role=listbox]:not([aria-activedescendant])').waitFor()
    deepEqual(await barriers(page), [])
  }
  const rowsIn = (page: Page): Promise<number> => page.getByRole('listbox').getByRole('option').count()

  it(`renders only a few rows of ${EVENTS} events at a time, and can scroll to all of them`, async () => {
    const traces = join(folder, 'long')
    mkdirSync(traces)
    const count = writeLongTrace(traces, EVENTS)
    const file = join(folder, 'long.html')
    execFileSync(process.execPath, [join(ROOT, 'bin', 'monclave'), 'report', traces, '--out', file])
    ok(statSync(file).size < count * 100)
    const page = await open(file)
    const total = count.toLocaleString('en')
    equal(await page.getByRole('status').textContent(), `${total} of ${total} events`)
    for (const part of [0, 0.3, 0.7, 1]) {
      const top = await page.getByRole('listbox').evaluate(scroll, part)
      await page.locator(`#event-${Math.floor(top * count) + 1}`).waitFor()
      ok((await rowsIn(page)) < ROWS_MAX, `${await rowsIn(page)} rows`)
    }
    await page.getByRole('listbox').press('End')
    await page.locator(`#event-${count - 1}[aria-selected=true]`).waitFor()
    await page.close()
  })

  it('shows a conforming trace, follows a message by keyboard, and filters events', async () => {
    const file = join(folder, 'good.html')
    await checkedPage('good', await recorded(), file)
    const page = await open(file)
    equal(await page.getByRole('heading', { name: 'This trace follows the specification' }).count(), 1)
    await page.getByLabel('Show').selectOption('paxos HandleAccept')
    match((await page.getByRole('status').textContent()) ?? '', /^\d+ of 774 events/)
    const list = page.getByRole('listbox')
    await list.press('Home')
    await page.getByRole('heading', { name: 'HandleAccept on mon.a' }).waitFor()
    await list.press('ArrowLeft')
    await page.getByRole('heading', { name: /^HandleBegin on mon\.[bc]/ }).waitFor()
    await page.getByText('Paxos::handle_begin').waitFor()
    await page.getByText('OnBegin', { exact: true }).click()
    match((await page.locator('.spec pre').textContent()) ?? '', /OnBegin\(m, s, from, msg\) ==/)
    await noBarriers(page)
    await page.close()
  })

  it('follows links to events, and returns to the previous event with the back button', async () => {
    const page = await open(join(folder, 'good.html'))
    const before = page.getByRole('heading', { name: 'StartElection on mon.a' })
    for (let row = 0; row < 3; row++) await page.getByRole('listbox').press('ArrowDown')
    await before.waitFor()
    await page.getByRole('button', { name: 'Covered' }).click()
    await page.getByRole('dialog').getByRole('link', { name: 'leader.active → leader.updating' }).click()
    await page.getByRole('heading', { name: 'Propose on mon.a' }).waitFor()
    equal(await page.getByRole('dialog').count(), 0)
    await page.goBack()
    await before.waitFor()
    await page.getByLabel('Show').selectOption('paxos HandleAccept')
    await page.getByText('of 774 events, without the chosen one').waitFor()
    await page.close()
  })

  it('starts at the event that violates the specification, and lists the allowed actions', async () => {
    const file = join(folder, 'bad.html')
    const early = changed(
      await recorded(),
      ({ action, after }) => action === 'HandleAccept' && after['mode'] === 'leader.updating',
      { mode: 'leader.writing' },
    )
    await checkedPage('bad', early, file)
    const page = await open(file)
    equal(
      await page.getByRole('heading', { name: 'This trace does not follow the specification' }).count(),
      1,
    )
    await page.getByRole('heading', { name: /^HandleAccept on mon\.a/ }).waitFor()
    const rejection = page.locator('.rejection')
    match(
      (await rejection.textContent()) ?? '',
      /after\.mode is "leader\.writing", the model has "leader\.updating"/,
    )
    const allowed = await rejection.locator('summary b').allTextContents()
    equal(allowed[0], 'HandleAccept')
    ok(allowed.includes('AcceptTimeout'), allowed.join())
    await noBarriers(page)
    await page.close()
  })

  it('says where a trace leaves the model', async () => {
    const file = join(folder, 'beyond.html')
    const isElection = ({ action }: TraceLine): boolean => action === 'ReceiveAck'
    await checkedPage('beyond', changed(await recorded(), isElection, { size: 4 }), file)
    const page = await open(file)
    await page.getByRole('heading', { name: 'The specification does not cover this trace' }).waitFor()
    await page.getByText('the monmap has 4 monitors, the model 3').waitFor()
    await noBarriers(page)
    await page.close()
  })

  it('requests nothing but local files, and throws no error', () => {
    deepEqual(
      asked.filter((url) => !url.startsWith('file:')),
      [],
    )
  })
})
