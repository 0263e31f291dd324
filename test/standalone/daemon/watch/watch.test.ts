import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import * as E from 'fp-ts/lib/Either.js'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { get, request, type IncomingHttpHeaders, type Server } from 'node:http'
import { connect } from 'node:net'
import { isLocalName, parseWatchAddress, peerPageUrl } from '#daemon/watch/access.ts'
import { Watch } from '#daemon/watch/watch.ts'
import { MONCLAVE_VERSION } from '#io/version.ts'
import { WatchedQuorum } from './watched-quorum.ts'

interface Reply {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly text: string
}

const ask = (
  port: number,
  path: string,
  headers: Readonly<Record<string, string>> = {},
  method = 'GET',
): Promise<Reply> =>
  new Promise((resolve, reject) => {
    request({ port, path, headers, method, agent: false }, (response) => {
      const chunks: Buffer[] = []
      response.on('data', (chunk: Buffer) => chunks.push(chunk))
      response.on('end', () => {
        const text = Buffer.concat(chunks).toString()
        resolve({ status: response.statusCode ?? 0, headers: response.headers, text })
      })
    })
      .on('error', reject)
      .end()
  })

/** `name{labels}` → value, as Prometheus reads it. */
const valuesOf = (text: string): ReadonlyMap<string, number> =>
  new Map(
    text
      .split('\n')
      .filter((line) => line !== '' && !line.startsWith('#'))
      .map((line) => {
        const [, key = '', value = ''] = /^([a-z_]+(?:\{.*\})?) (\S+)$/.exec(line) ?? []
        assert.notEqual(key, '', `not a sample: ${line}`)
        return [key, Number(value)]
      }),
  )

describe('the HTTP server of a monitor', () => {
  let quorum: WatchedQuorum
  before(() => {
    quorum = new WatchedQuorum()
  })

  const open = (address: string, token = ''): Promise<E.Either<string, Watch>> =>
    Watch.open({
      address,
      token,
      state: () => quorum.mon(0).state,
      clocks: () => quorum.clocks,
      stepClocks: { awakeMs: () => stepMs, threadCpuMs: () => stepMs },
      poller: quorum.poller(0),
      storeReads: { memory: 7, disk: 3 },
      droppedLines: () => 5,
      load: () => undefined,
      warn: (text) => warnings.push(text),
    })()
  const warnings: string[] = []
  let stepMs = 0
  let watch: Watch
  const start = async (address: string, token = ''): Promise<void> => {
    const opened = await open(address, token)
    assert.ok(E.isRight(opened), E.isLeft(opened) ? opened.left : '')
    watch = opened.right
  }

  afterEach(() => watch.close())

  it('serves metrics that Prometheus understands', async () => {
    await start('0')
    const { status, text } = await ask(watch.port, '/metrics')
    assert.equal(status, 200)
    const values = valuesOf(text)
    assert.equal(values.get('monclave_role{role="leader"}'), 1)
    assert.equal(values.get('monclave_role{role="peon"}'), 0)
    assert.equal(values.get('monclave_quorum_monitors'), 3)
    assert.ok(/^monclave_info\{.*/m.exec(text)?.[0].includes(`monclave_version="${MONCLAVE_VERSION}"`))
    assert.equal(
      values.get('monclave_paxos_committed_version'),
      Number(quorum.mon(0).state.paxos.stored.lastCommitted),
    )
    assert.ok((values.get('monclave_elections_total{event="won"}') ?? 0) > 0)
    assert.ok((values.get('monclave_memory_bytes{kind="resident"}') ?? 0) > 1e6)
    assert.equal(values.get('monclave_store_reads_total{from="memory"}'), 7)
    assert.equal(values.get('monclave_log_dropped_lines_total'), 5)
    const names = new Set([...text.matchAll(/^# TYPE (\S+)/gm)].map(([, name = '']) => name))
    for (const name of names) assert.match(text, new RegExp(`^# HELP ${name} \\S`, 'm'))
  })

  it('serves OpenMetrics to a client that accepts it', async () => {
    await start('0')
    const accept = 'application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5'
    for (let i = 0; i < 2; i++) {
      const { headers, text } = await ask(watch.port, '/metrics', { accept })
      assert.match(headers['content-type'] ?? '', /^application\/openmetrics-text; version=1\.0\.0/)
      assert.match(text, /^# TYPE monclave_elections counter$/m)
      assert.match(text, /^monclave_elections_total\{event="won"\} \d+$/m)
      assert.match(text, /\n# EOF\n$/)
      const plain = await ask(watch.port, '/metrics')
      assert.match(plain.text, /^# TYPE monclave_elections_total counter$/m)
    }
  })

  it('gives every OpenMetrics metric a unique name', async () => {
    await start('0')
    const { text } = await ask(watch.port, '/metrics', { accept: 'application/openmetrics-text' })
    const suffixes: Readonly<Record<string, readonly string[]>> = {
      counter: ['', '_total', '_created'],
      histogram: ['', '_bucket', '_count', '_sum', '_created'],
    }
    const names = [...text.matchAll(/^# TYPE (\S+) (\S+)$/gm)].flatMap(([, name = '', kind = '']) =>
      (suffixes[kind] ?? ['']).map((suffix) => name + suffix),
    )
    assert.deepEqual(
      names.filter((name, i) => names.indexOf(name) < i),
      [],
    )
  })

  it('serves every metric that the Grafana dashboard queries', async () => {
    await start('0')
    const { text } = await ask(watch.port, '/metrics')
    const dashboard = readFileSync('docs/grafana-dashboard.json', 'utf8')
    const asked = new Set(
      [...dashboard.matchAll(/monclave_\w+/g)].map(([name]) => name.replace(/_(?:bucket|sum|count)$/, '')),
    )
    assert.ok(asked.size > 10)
    for (const name of asked) assert.match(text, new RegExp(`^# TYPE ${name} `, 'm'))
  })

  it('counts messages by their type', async () => {
    await start('0')
    const front = Buffer.alloc(10)
    const raw = { seq: 0n, tid: 0n, type: 66, priority: 127, version: 1, compat: 1 }
    const message = { ...raw, front, middle: Buffer.alloc(0), data: front }
    for (let i = 0; i < 3; i++) watch.count('sent', 'MMonPaxos', message)
    const values = valuesOf((await ask(watch.port, '/metrics')).text)
    assert.equal(values.get('monclave_messages_total{direction="sent",type="MMonPaxos"}'), 3)
    assert.equal(values.get('monclave_message_bytes_total{direction="sent",type="MMonPaxos"}'), 60)
  })

  it('reports the longest steps since the last scrape', async () => {
    await start('0')
    watch.longSteps.measure({ _tag: 'TimerFired', timer: 'tick' }, () => (stepMs += 250))
    const scraped = async (): Promise<number | undefined> =>
      valuesOf((await ask(watch.port, '/metrics')).text).get(
        'monclave_step_processor_seconds{event="timer tick"}',
      )
    assert.equal(await scraped(), 0.25)
    assert.equal(await scraped(), undefined)
  })

  it('serves a page that cannot load or run anything from outside', async () => {
    await start('0')
    const { text, headers } = await ask(watch.port, '/')
    const policy = String(headers['content-security-policy'])
    assert.match(policy, /^default-src 'none'; script-src 'sha256-[^']+'; style-src 'sha256-[^']+'; /)
    assert.doesNotMatch(policy, /unsafe/)
    assert.doesNotMatch(text, /(?:src|href)="(?!data:|\/metrics)/)
  })

  it('streams the state of the monitor to its clients', async () => {
    await start('0')
    const data = await new Promise<string>((resolve, reject) => {
      const asked = get({ port: watch.port, path: '/events', agent: false }, (response) => {
        response.once('data', (chunk: Buffer) => {
          resolve(chunk.toString())
          asked.destroy()
        })
      }).on('error', reject)
    })
    assert.match(
      data,
      /^event: osds\ndata: \{"counts":.*\}\n\ndata: \{"self":\{"name":"a","phase":"leader".*\}\n\n$/,
    )
  })

  it('refuses POST requests and unknown paths', async () => {
    await start('0')
    assert.equal((await ask(watch.port, '/metrics', {}, 'POST')).status, 405)
    assert.equal((await ask(watch.port, '/../package.json')).status, 404)
  })

  it('refuses requests by pages of other sites, unless the user follows a link', async () => {
    await start('0')
    const from = (mode: string): Readonly<Record<string, string>> => ({
      'sec-fetch-site': 'cross-site',
      'sec-fetch-mode': mode,
    })
    assert.equal((await ask(watch.port, '/events', from('cors'))).status, 403)
    assert.equal((await ask(watch.port, '/metrics', from('no-cors'))).status, 403)
    assert.equal((await ask(watch.port, '/', from('navigate'))).status, 200)
  })

  it('closes a connection whose request is never completed', async () => {
    await start('0')
    const socket = connect(watch.port, '127.0.0.1')
    socket.write('GET / HTTP/1.1\r\n')
    await once(socket.resume(), 'close')
  })

  it('keeps serving after it could not accept a connection for lack of file descriptors', async () => {
    await start('0')
    const servers: Server[] = []
    const note = (message: unknown): void => void servers.push((message as { server: Server }).server)
    subscribe('http.server.request.start', note)
    await ask(watch.port, '/metrics')
    unsubscribe('http.server.request.start', note)
    servers[0]?.emit('error', new Error('accept EMFILE'))
    assert.deepEqual(warnings.splice(0), ['accept EMFILE'])
    assert.equal((await ask(watch.port, '/metrics')).status, 200)
  })

  it('serves only requests for a local host name when no token is set', async () => {
    await start('0')
    assert.equal((await ask(watch.port, '/metrics', { host: 'elsewhere.example' })).status, 403)
    assert.equal((await ask(watch.port, '/metrics', { host: 'localhost:1234' })).status, 200)
  })

  it('requires its token, as a bearer token or as a password', async () => {
    await start('0', 'open sesame')
    const statusWith = async (authorization?: string): Promise<number> =>
      (await ask(watch.port, '/', authorization === undefined ? {} : { authorization })).status
    const basic = (text: string): string => `Basic ${Buffer.from(text).toString('base64')}`
    assert.equal(await statusWith(), 401)
    assert.equal(await statusWith('Bearer open'), 401)
    assert.equal(await statusWith(basic('me:open')), 401)
    assert.equal(await statusWith(basic('me:open sesame')), 200)
    await watch.close()
    await start('0', 'sesame')
    assert.equal(await statusWith('Bearer sesame'), 200)
  })

  it('listens on external addresses only with a token', async () => {
    const refused = await open('0.0.0.0:0')
    assert.ok(E.isLeft(refused))
    assert.match(refused.left, /set monclave_metrics_token/)
    await start('0.0.0.0:0', 'sesame')
  })

  it('reports when it cannot listen', async () => {
    await start('0')
    const second = await open(String(watch.port))
    assert.ok(E.isLeft(second))
    assert.match(second.left, /EADDRINUSE/)
  })
})

describe('monclave_metrics_addr', () => {
  it('is a port on loopback, or an address with its port', () => {
    assert.deepEqual(parseWatchAddress('9283'), E.right({ host: '127.0.0.1', port: 9283 }))
    assert.deepEqual(parseWatchAddress('[::1]:80'), E.right({ host: '::1', port: 80 }))
    for (const text of ['host:80', '1.2.3.4', '1.2.3.4:', '99999', ':80', '-1'])
      assert.ok(E.isLeft(parseWatchAddress(text)), text)
  })

  it('of a peer becomes a link only if the reader can reach it', () => {
    const [here, there] = ['192.0.2.1:3300', '192.0.2.2:3300']
    for (const [page, peer, url] of [
      ['192.0.2.9:9284', there, 'http://192.0.2.9:9284/'],
      ['0.0.0.0:9284', there, 'http://192.0.2.2:9284/'],
      ['[::]:9284', '[2001:db8::2]:3300', 'http://[2001:db8::2]:9284/'],
      ['127.0.0.1:9285', '192.0.2.1:3301', 'http://127.0.0.1:9285/'],
      ['127.0.0.1:9284', there, undefined],
      ['example.org/:80', there, undefined],
      ['', there, undefined],
    ] as const)
      assert.equal(peerPageUrl(page, peer, here), url, page)
  })

  it('treats localhost and the loopback addresses as names of this machine', () => {
    for (const host of ['localhost', 'localhost:80', '127.0.0.1:80', '[::1]:80', '[::1]'])
      assert.ok(isLocalName(host), host)
    for (const host of ['', '127.0.0.1.example', 'localhost.example:80']) assert.ok(!isLocalName(host), host)
  })
})
