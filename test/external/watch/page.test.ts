/** The status page in a browser, with the views of a simulated quorum, which arrive as the test says. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import * as E from 'fp-ts/lib/Either.js'
import type { Browser, Page } from 'playwright-core'
import { type HttpServer, listenHttp, type StreamEvent } from '#daemon/watch/http.ts'
import type { OsdTree, View } from '#daemon/watch/page-data.ts'
import { WatchedQuorum } from '#test/standalone/daemon/watch/watched-quorum.ts'
import { haveBrowser, startBrowser } from '#tools/harness/real/browser.ts'

const [HOSTS, OSDS_OF_HOST] = [10, 20]

/** A root with ten hosts of twenty OSDs. */
const treeWith = (isDown: (id: number) => boolean): StreamEvent => {
  const idsOf = (count: number, first = 0): number[] => Array.from({ length: count }, (_, i) => first + i)
  const countsOf = (ids: readonly number[]) => ({
    osds: ids.length,
    up: ids.filter((id) => !isDown(id)).length,
    in: ids.length,
  })
  const counts = countsOf(idsOf(HOSTS * OSDS_OF_HOST))
  const osd = { depth: 2, weight: 1, deviceClass: 'hdd', isIn: true, reweight: 1 }
  const hosts = idsOf(HOSTS).flatMap((host): OsdTree['rows'] => {
    const ids = idsOf(OSDS_OF_HOST, host * OSDS_OF_HOST)
    return [
      { depth: 1, name: `host${host}`, type: 'host', weight: ids.length, counts: countsOf(ids) },
      ...ids.map((id) => ({ ...osd, name: `osd.${id}`, state: isDown(id) ? 'down' : 'up' }) as const),
    ]
  })
  const root = { depth: 0, name: 'default', type: 'root', weight: counts.osds, counts }
  return {
    name: 'osds',
    data: JSON.stringify({ counts, rows: [root, ...hosts], hiddenCount: 0 } satisfies OsdTree),
  }
}

describe('the status page', () => {
  let browser: Browser | undefined
  let base: View
  let server: HttpServer
  let page: Page
  let tree: StreamEvent

  const viewWith = (changes: Partial<View> = {}): StreamEvent => ({
    data: JSON.stringify({ ...base, nowMs: Date.now(), ...changes }),
  })
  const open = async (hash = ''): Promise<void> => {
    await page.goto(`http://127.0.0.1:${server.port}/${hash}`)
    await page.locator('h1', { hasText: 'mon.b leads' }).waitFor()
  }
  /** The texts that an element has from now on. */
  const watchTexts = async (id: string): Promise<() => Promise<readonly string[]>> => {
    await page.evaluate(`{
      const element = document.getElementById('${id}')
      globalThis.texts = []
      new MutationObserver(() => texts.push(element.textContent)).observe(element, { childList: true })
    }`)
    return () => page.evaluate('texts')
  }

  before(async function () {
    if (!haveBrowser()) this.skip()
    const quorum = new WatchedQuorum()
    quorum.poller(2).page = { address: '127.0.0.1:9286', nonce: '' }
    quorum.poller(0).page = { address: '127.0.0.1:9284', nonce: '' }
    quorum.poller(1).poll()
    quorum.crash(0)
    quorum.until(() => quorum.isQuorum(1, 2))
    quorum.poller(1).poll()
    base = quorum.view(1)
    browser = await startBrowser()
  })
  beforeEach(async () => {
    tree = treeWith(() => false)
    const html = {
      type: 'text/html; charset=utf-8',
      text: readFileSync('dist/watch/page.html', 'utf8'),
      policy: '',
    }
    const listening = await listenHttp({
      ...{ address: { host: '127.0.0.1', port: 0 }, token: '', nonce: '', pass: '' },
      documents: new Map([['/', () => Promise.resolve(html)]]),
      stream: { path: '/events', first: () => [tree, viewWith()] },
      onError: assert.ifError,
    })()
    assert.ok(E.isRight(listening))
    server = listening.right
    page = await browser!.newPage({ viewport: { width: 1000, height: 700 } })
  })
  afterEach(async () => {
    await page.close()
    await server.close()
  })
  after(() => browser?.close())

  it('draws only the newest of the views that have piled up', async () => {
    await open()
    const texts = await watchTexts('proposals-note')
    for (let i = 1; i <= 100; i++) server.publish(viewWith({ lastCommitted: 1000 + i }))
    await page.getByText('The last committed version is 1100.').waitFor()
    assert.ok((await texts()).length < 50, String(await texts()))
  })

  it('does not show a view that is late by its own time, and connects again', async () => {
    await open()
    const texts = await watchTexts('headline')
    server.publish(viewWith({ nowMs: Date.now() - 26_000, quorum: { leader: 'late' } }))
    await page.waitForFunction("texts.length > 1 && texts.at(-1).startsWith('mon.b leads')")
    assert.match(String(await texts()), /its updates arrive too late/)
    assert.doesNotMatch(String(await texts()), /mon\.late/)
  })

  it('is current although the clock of the browser is an hour ahead', async () => {
    await page.clock.setSystemTime(Date.now() + 3_600_000)
    await open()
    server.publish(viewWith({ lastCommitted: 1100 }))
    await page.getByText('The last committed version is 1100.').waitFor()
  })

  it('names a host that is down once, beside the other OSDs that are down', async () => {
    tree = treeWith((id) => Math.floor(id / OSDS_OF_HOST) === 2 || id === 171)
    await open()
    assert.match(await page.locator('#broken').innerText(), /Down: host2 \(all 20 OSDs\), osd\.171 on host8$/)
    await page.locator('header').getByRole('link', { name: 'host2' }).click()
    await page.locator('#tree-host2.linked').waitFor()
  })

  it('scrolls to the OSD in its address, and keeps its outline when the tree changes', async () => {
    await open('#tree-osd.171')
    const linked = page.locator('#osds .linked > .place')
    const { y = -1 } = (await linked.boundingBox()) ?? {}
    assert.ok(y >= 0 && y < 700, `at ${y}`)
    server.publish(treeWith((id) => id === 171))
    await linked.getByText('down, in').waitFor()
    assert.equal(
      await page.evaluate("getComputedStyle(document.querySelector('.linked > .place')).outlineStyle"),
      'solid',
    )
  })

  it('links only to monitors that replied, and says where to find new addresses, when its own is gone', async () => {
    await open()
    await server.close()
    const banner = page.getByRole('alert')
    await banner.getByText('“monclave status” prints the current addresses').waitFor()
    assert.ok(base.monitors[0]?.pageUrl)
    assert.deepEqual(await banner.getByRole('link').allInnerTexts(), ['mon.c at 127.0.0.1:9286'])
  })

  it('breaks no name or address across lines, and lists the gaps as those of its own monitor', async () => {
    await open()
    await page.getByRole('heading', { name: 'When mon.b was without its quorum' }).waitFor()
    assert.match(await page.locator('#gaps tr').last().innerText(), /^–\s[^]*\s–\s+mon\.b has started/)
    for (const width of [360, 1000]) {
      await page.setViewportSize({ width, height: 700 })
      const lineCounts: readonly number[] = await page.evaluate(
        "[...document.querySelectorAll('#monitors span, #gaps span')].map((word) => word.getClientRects().length)",
      )
      assert.equal(Math.max(...lineCounts), 1, `at ${width} px`)
    }
  })
})
