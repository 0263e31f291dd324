/** Tests the status page of a monitor in a browser, also while the leader of its quorum is killed. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Browser, Page } from 'playwright-core'
import { MONCLAVE_VERSION } from '#io/version.ts'
import { portProblem } from '#toolkit/launch/process/monitor-process.ts'
import { haveBrowser, startBrowser } from '#tools/harness/real/browser.ts'
import { Links, linkSettings } from '#tools/harness/real/links.ts'
import { wholeQuorum } from '#tools/harness/real/mon-status.ts'
import {
  makeQuorum,
  startQuorum,
  waitForQuorum,
  type QuorumCluster,
} from '#tools/harness/real/quorum-cluster.ts'
import { barriers } from '#test/ceph/support/axe.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const PAGE_PORT = PORT + 10
const PAGE = `http://127.0.0.1:${PAGE_PORT}/`
const CHANGE_MS_MAX = 10_000
const PHONE = { width: 360, height: 740 }
const DESK = { width: 1280, height: 900 }

const headline = (page: Page, text: string): Promise<void> =>
  page.locator('h1', { hasText: text }).waitFor({ timeout: CHANGE_MS_MAX })

describe('the status page of a monitor', () => {
  let cluster: QuorumCluster | undefined
  let browser: Browser | undefined

  before(async function () {
    if (!haveCeph() || !haveBrowser()) this.skip()
    const settings = ['[mon.c]', `monclave metrics addr = ${PAGE_PORT}`]
    cluster = startQuorum(PORT, ['ours', 'ours', 'ours'], settings)
    await waitForQuorum(cluster)
    browser = await startBrowser()
  })
  after(async () => {
    await browser?.close()
    cluster?.stop()
  })

  it('fits phone and desktop screens, light and dark, is usable by keyboard, and passes the axe checks', async () => {
    for (const viewport of [PHONE, DESK])
      for (const colorScheme of ['light', 'dark'] as const) {
        const page = await browser!.newPage({ viewport, colorScheme })
        await page.goto(PAGE)
        await headline(page, 'mon.a leads, 3 of 3 in quorum')
        const width = await page.evaluate('document.documentElement.scrollWidth')
        assert.equal(width, viewport.width)
        const listCount = await page.locator('[role=region]').count()
        const reached = new Set<unknown>()
        for (let i = 0; i < listCount + 2; i++) {
          await page.keyboard.press('Tab')
          reached.add(await page.evaluate("document.activeElement.getAttribute('aria-labelledby')"))
        }
        reached.delete(null)
        assert.equal(reached.size, listCount)
        assert.deepEqual(await barriers(page), [])
        await page.close()
      }
  })

  it('shows the proposals of the leader even on a peon, and the OSDs in their CRUSH buckets', async () => {
    const page = await browser!.newPage({ viewport: DESK })
    await page.goto(PAGE)
    await headline(page, 'mon.a leads')
    for (const args of [
      ['osd', 'crush', 'add-bucket', 'h1', 'host'],
      ['osd', 'crush', 'move', 'h1', 'root=default'],
      ['osd', 'create'],
      ['osd', 'crush', 'add', 'osd.0', '2.5', 'host=h1'],
    ])
      cluster!.ok(args)
    const osd = page.locator('#osds details', { hasText: 'h1' }).locator('li', { hasText: 'osd.0' }).last()
    await osd.getByText('down, in').waitFor({ timeout: CHANGE_MS_MAX })
    await page.getByText('0 of 1 up, 1 in').first().waitFor()
    await page.locator('header').getByText('Down: osd.0 on h1').waitFor()
    await page.locator('header').getByRole('link', { name: 'osd.0' }).click()
    assert.match(await page.locator('#osds :target').innerText(), /^osd\.0/)
    assert.match(await page.locator('#osd-summary').innerText(), /^OSDs\s+0 of 1 up/)
    const proposal = page.locator('#proposals tr', { hasText: 'osdmap' }).first()
    await proposal.getByRole('img', { name: /disk \d.*, peers \d/ }).waitFor({ timeout: CHANGE_MS_MAX })
    const rows = await page.locator('#monitors tr').allInnerTexts()
    for (const row of rows) assert.match(row, /\d ms/)
    for (const row of rows) assert.ok(row.includes(`Monclave ${MONCLAVE_VERSION.split('+')[0]}\n`), row)
    const counts: unknown = JSON.parse(cluster!.ok(['mon', 'count-metadata', 'monclave_version']))
    assert.deepEqual(counts, { [MONCLAVE_VERSION]: 3 })
    assert.deepEqual(await barriers(page), [])
    await page.close()
  })

  it('keeps a selection in the log when a line arrives, and shows a mute with its text and end', async () => {
    const page = await browser!.newPage({ viewport: DESK })
    await page.goto(PAGE)
    cluster!.ok(['log', 'selected line'])
    await page.locator('#lines td', { hasText: 'selected line' }).selectText()
    cluster!.ok(['log', 'next line'])
    await page.locator('#lines td', { hasText: 'next line' }).waitFor()
    assert.equal(await page.evaluate('getSelection().toString()'), '[INF] selected line')
    cluster!.ok(['osd', 'pause'])
    await page.locator('#health', { hasText: 'pauserd,pausewr' }).waitFor()
    cluster!.ok(['health', 'mute', 'OSDMAP_FLAGS', '1h'])
    await page.locator('#health', { hasText: /muted: OSDMAP_FLAGS until .*\d: pauserd,pausewr/ }).waitFor()
    await page.close()
  })

  it('shows the new leader without a reload when the old one is killed', async () => {
    const page = await browser!.newPage({ viewport: DESK })
    const errors: string[] = []
    page.on('pageerror', ({ message }) => errors.push(message))
    page.on('console', (message) => {
      if (message.type() === 'error') errors.push(message.text())
    })
    await page.goto(PAGE)
    await headline(page, 'mon.a leads, 3 of 3 in quorum')
    await page.evaluate("document.body.dataset.loaded = 'once'")
    cluster!.kill('a')
    await headline(page, 'mon.b leads, 2 of 3 in quorum')
    // The monitor may notice only later that the old leader is gone, because it already follows the new one.
    const picture = page.getByRole('img', { name: /^mon\.b leads.* Not connected: a and b; a and c$/ })
    await picture.waitFor({ timeout: CHANGE_MS_MAX })
    assert.equal(await picture.locator('.node.leader').count(), 1)
    assert.match(await page.locator('#gaps tr').first().innerText(), /mon\.b \(leader\), mon\.c/)
    assert.equal(await page.evaluate('document.body.dataset.loaded'), 'once')
    assert.deepEqual(errors, [])
  })

  it('shows the health as unknown while its monitor is stopped, and without a quorum', async () => {
    const page = await browser!.newPage({ viewport: PHONE })
    await page.goto(PAGE)
    await headline(page, 'in quorum')
    cluster!.kill('c', 'SIGSTOP')
    try {
      await page.locator('h1', { hasText: 'mon.c does not reply' }).waitFor()
      assert.match(await page.locator('#health').innerText(), /^Health is unknown/)
      assert.equal(await page.locator('section:not([data-old])').count(), 0)
      assert.doesNotMatch(await page.title(), /leads/)
    } finally {
      cluster!.kill('c', 'SIGCONT')
    }
    await page.locator('#health', { hasText: 'HEALTH_' }).waitFor()
    cluster!.kill('b')
    await page.getByText('Start 1 of them').waitFor()
    assert.match(await page.locator('header').innerText(), /^No quorum[^]*Health is unknown since/)
    assert.equal(await page.evaluate('document.documentElement.scrollWidth'), PHONE.width)
    assert.deepEqual(await barriers(page), [])
    await page.close()
  })

  it('shows when its own monitor does not reply', async () => {
    const page = await browser!.newPage()
    await page.goto(PAGE)
    await headline(page, 'quorum')
    cluster!.kill('c')
    await page.getByRole('alert').filter({ hasText: 'mon.c does not reply' }).waitFor()
  })
})

describe('the status pages on both sides of a partition', () => {
  it('show who leads, and that the former leader knows no health until the links are mended, and link to each other', async function () {
    if (!haveCeph() || !haveBrowser()) this.skip()
    const names = ['a', 'b', 'c']
    const pagePorts = names.flatMap((name, i) => [
      `[mon.${name}]`,
      `monclave metrics addr = ${PAGE_PORT + i}`,
    ])
    const cluster = makeQuorum(PORT, ['ours', 'ours', 'ours'], [...linkSettings(PORT, names), ...pagePorts])
    const [browser, links] = await Promise.all([startBrowser(), Links.open(cluster)])
    const open = async (rank: number): Promise<Page> => {
      const page = await browser.newPage({ viewport: PHONE })
      await page.goto(`http://127.0.0.1:${PAGE_PORT + rank}/`)
      await page.locator('h1', { hasText: '3 of 3 in quorum' }).waitFor()
      return page
    }
    try {
      for (const name of names) cluster.start(name)
      await wholeQuorum(cluster.adminSocket, names, 60_000)
      const [minority, majority] = [await open(0), await open(1)]
      links.cutOff('a', false)
      await majority.locator('h1', { hasText: '2 of 3 in quorum' }).waitFor()
      await minority.getByText('mon.a cannot reach mon.b, mon.c').waitFor()
      assert.match(await minority.locator('header').innerText(), /^No quorum[^]*Health is unknown since/)
      links.mend()
      await minority.locator('#health', { hasText: 'HEALTH_' }).waitFor()
      cluster.kill('a')
      await minority
        .getByRole('alert')
        .getByRole('link', { name: `mon.c at 127.0.0.1:${PAGE_PORT + 2}` })
        .click()
      await minority.getByText('Reported by mon.c').waitFor()
    } finally {
      await browser.close()
      links.close()
      cluster.stop()
    }
  })
})

describe('the status page of a monitor with a token', () => {
  for (const way of ['in its address', 'as a password'])
    it(`sends nothing of use to the next programs on the ports, and recovers, with the token ${way}`, async function () {
      if (!haveCeph() || !haveBrowser()) this.skip()
      const [names, token] = [['a', 'b', 'c'], 'secret']
      const urlOf = (rank: number): string => `http://127.0.0.1:${PAGE_PORT + rank}`
      const pages = names.flatMap((name, i) => [`[mon.${name}]`, `monclave metrics addr = ${PAGE_PORT + i}`])
      const cluster = startQuorum(
        PORT,
        ['ours', 'ours', 'ours'],
        [`monclave metrics token = ${token}`, ...pages],
      )
      const browser = await startBrowser()
      const received: { readonly url: string; readonly authorization: string }[] = []
      // It offers the nonce of a monitor that runs, and then asks for a password.
      const mocks = [0, 1].map(() =>
        createServer(({ url = '', headers: { authorization = '' } }, response) => {
          received.push({ url, authorization })
          if (url === '/nonce')
            void fetch(`${urlOf(2)}/nonce`).then(async (reply) => response.end(await reply.text()))
          else
            response
              .writeHead(url.startsWith('/events') ? 401 : 200, { 'WWW-Authenticate': 'Basic realm="r"' })
              .end()
        }),
      )
      const closeMocks = () => mocks.forEach((mock) => mock.close().closeAllConnections())
      try {
        await waitForQuorum(cluster)
        const isPassword = way === 'as a password'
        const page = await browser.newPage(
          isPassword ? { httpCredentials: { username: 'u', password: token, origin: urlOf(0) } } : {},
        )
        await page.goto(`${urlOf(0)}/${isPassword ? '' : `?token=${token}`}`)
        await page.locator('#monitors tr', { hasText: /\d ms/ }).nth(2).waitFor()
        assert.doesNotMatch(page.url(), /secret/)
        await page.reload()
        await page.locator('#monitors tr', { hasText: /\d ms/ }).nth(2).waitFor()
        cluster.kill(['a', 'b'])
        const linkTo = async (name: string) =>
          (await page.getByRole('alert').getByRole('link', { name }).getAttribute('href'))!
        assert.equal((await fetch(await linkTo('mon.c'))).status, 200)
        for (const [i, mock] of mocks.entries()) {
          while ((await portProblem(PAGE_PORT + i)) !== undefined) await sleep(50)
          await once(mock.listen(PAGE_PORT + i, '127.0.0.1'), 'listening')
        }
        await fetch(await linkTo('mon.b'))
        await page.getByText('refuses this page’s token').first().waitFor()
        closeMocks()
        for (const name of ['a', 'b']) cluster.start(name)
        await page.locator('h1', { hasText: '3 of 3 in quorum' }).waitFor()
        assert.ok(received.filter(({ url }) => url.includes('token=')).length >= 2)
        for (const { url, authorization } of received.filter((request) => request.url !== '/nonce'))
          for (const rank of [0, 1, 2])
            assert.equal((await fetch(urlOf(rank) + url, { headers: { authorization } })).status, 401)
        assert.deepEqual(
          received.filter(({ authorization }) => authorization !== ''),
          [],
        )
      } finally {
        closeMocks()
        await browser.close()
        cluster.stop()
      }
    })
})

describe('the status page of a monitor in a quorum with Ceph’s monitors', () => {
  it('shows their quorum, and an unknown health when they are killed', async function () {
    if (!haveCeph() || !haveBrowser()) this.skip()
    const browser = await startBrowser()
    const cluster = startQuorum(
      PORT,
      ['real', 'real', 'ours'],
      ['[mon.c]', `monclave metrics addr = ${PAGE_PORT}`],
    )
    try {
      await waitForQuorum(cluster)
      const page = await browser.newPage({ viewport: PHONE })
      await page.goto(PAGE)
      await page.locator('h1', { hasText: 'mon.a leads, 3 of 3 in quorum' }).waitFor()
      await page.locator('#health', { hasText: 'HEALTH_' }).waitFor()
      assert.equal(await page.locator('#monitors tr', { hasText: 'Ceph’s monitor' }).count(), 2)
      cluster.kill(['a', 'b'])
      await page.getByText('mon.c cannot reach mon.a, mon.b').waitFor()
      assert.match(await page.locator('header').innerText(), /^No quorum[^]*Health is unknown since/)
    } finally {
      await browser.close()
      cluster.stop()
    }
  })
})
