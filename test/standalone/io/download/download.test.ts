/** Downloads through proxies and from mirrors, all of them on this machine. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createSecureServer, get } from 'node:https'
import { connect, type AddressInfo, type Server, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { cacheDirectories } from '#io/download/cache-directory.ts'
import { fetchJar, fetchUrl, saveInCache } from '#io/download/download.ts'
import { progressReporter } from '#io/download/fetch-rocksdb.ts'
import { TunnelAgent } from '#io/download/tunnel-agent.ts'

const ARTIFACT = { group: 'org.example', name: 'thing', version: '1.2' }
const JAR = '/org/example/thing/1.2/thing-1.2.jar'
const CERTIFICATE = 'test/fixture/tls/localhost.crt'
const SECRET = 'p@ss/w:rd'
const LOGIN = `user:${encodeURIComponent(SECRET)}`
const HEADER = `Basic ${Buffer.from(`user:${SECRET}`).toString('base64')}`
const VARIABLES = [
  'HTTP_PROXY',
  'HTTPS_PROXY',
  'ALL_PROXY',
  'NO_PROXY',
  'MVNW_REPOURL',
  'MVNW_USERNAME',
  'MVNW_PASSWORD',
]

describe('a download', () => {
  const before = { ...process.env }
  const servers: Server[] = []

  const listen = async (server: Server): Promise<number> => {
    servers.push(server)
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    return (server.address() as AddressInfo).port
  }
  const serve = (reply: RequestListener): Promise<number> => listen(createServer(reply))

  beforeEach(() => {
    for (const name of VARIABLES.flatMap((one) => [one, one.toLowerCase()]))
      Reflect.deleteProperty(process.env, name)
  })
  afterEach(() => {
    process.env = { ...before }
    for (const server of servers.splice(0)) server.close()
  })

  it('uses the proxy of HTTP_PROXY, with its password, unless NO_PROXY names the host', async () => {
    const asked: unknown[] = []
    const proxy = await serve(({ url, headers }, response) => {
      asked.push([url, headers['proxy-authorization'], headers.host])
      response.end('from the proxy')
    })
    const direct = await serve((_request, response) => response.end('direct'))
    process.env['HTTP_PROXY'] = `http://${LOGIN}@127.0.0.1:${proxy}`
    assert.deepEqual(await fetchUrl('http://mirror.test/a?b'), E.right(Buffer.from('from the proxy')))
    assert.deepEqual(asked, [['http://mirror.test/a?b', HEADER, 'mirror.test']])
    process.env['NO_PROXY'] = 'localhost, 127.0.0.1'
    assert.deepEqual(await fetchUrl(`http://127.0.0.1:${direct}/`), E.right(Buffer.from('direct')))
  })

  it('has a User-Agent', async () => {
    const port = await serve(({ headers }, response) => response.end(headers['user-agent']))
    assert.deepEqual(await fetchUrl(`http://127.0.0.1:${port}/`), E.right(Buffer.from('monclave')))
  })

  it('over HTTPS goes through a tunnel of the proxy, and checks the certificate of the server', async () => {
    const tls = { key: readFileSync('test/fixture/tls/localhost.key'), cert: readFileSync(CERTIFICATE) }
    const mirror = await listen(createSecureServer(tls, (_request, response) => response.end('over TLS')))
    const asked: unknown[] = []
    const server = createServer()
    server.on('connect', ({ url, headers }, socket: Socket) => {
      asked.push([url, headers['proxy-authorization']])
      const onward = connect(mirror, '127.0.0.1', () => {
        socket.write('HTTP/1.1 200 OK\r\n\r\n')
        onward.pipe(socket).pipe(onward)
      })
      // The client closes the connection when it does not accept the certificate.
      for (const one of [onward, socket]) one.on('error', () => onward.destroy())
    })
    const proxy = await listen(server)
    const fetched = async (env: NodeJS.ProcessEnv, host = 'mirror.test', times = 1): Promise<string> => {
      const args = [
        'test/standalone/io/download/fetch-one.ts',
        ...Array<string>(times).fill(`https://${host}/thing`),
      ]
      const proxied = { ...process.env, https_proxy: `${LOGIN}@127.0.0.1:${proxy}`, ...env }
      return (await promisify(execFile)(process.execPath, args, { env: proxied })).stdout
    }
    assert.equal(await fetched({ NODE_EXTRA_CA_CERTS: CERTIFICATE }), 'over TLS')
    assert.match(await fetched({ NODE_EXTRA_CA_CERTS: '' }), /^https:\/\/mirror\.test\/thing: self-signed/)
    assert.deepEqual(asked, [
      ['mirror.test:443', HEADER],
      ['mirror.test:443', HEADER],
    ])
    // The certificate has the name localhost, and no address.
    assert.match(
      await fetched({ NODE_EXTRA_CA_CERTS: CERTIFICATE }, `127.0.0.1:${mirror}`),
      /IP: 127.0.0.1 is not in/,
    )
    // Some of the server's first replies arrive before the request has its socket.
    assert.equal(
      await fetched({ NODE_EXTRA_CA_CERTS: CERTIFICATE }, 'mirror.test', 100),
      'over TLS'.repeat(100),
    )
  })

  it('gives up on a tunnel in which the server does not reply', async () => {
    const proxy = createServer()
    proxy.on('connect', (_request, socket) =>
      socket
        .resume()
        .on('end', () => socket.end())
        .write('HTTP/1.1 200 OK\r\n\r\n'),
    )
    const agent = new TunnelAgent(`http://127.0.0.1:${await listen(proxy)}`, { timeout: 1000 })
    await assert.rejects(once(get('https://mirror.test/', { agent }), 'response'), /no TLS handshake/)
  })

  it('that a proxy refuses is reported without its password', async () => {
    const proxy = createServer()
    proxy.on('connect', (_request, socket) => socket.end('HTTP/1.1 407 Login\r\n\r\n'))
    const port = await listen(proxy)
    process.env['HTTPS_PROXY'] = `http://${LOGIN}@127.0.0.1:${port}`
    assert.deepEqual(
      await fetchUrl('https://mirror.test/'),
      E.left('https://mirror.test/: HTTP 407, from the proxy'),
    )
    process.env['HTTPS_PROXY'] = `socks5://${LOGIN}@127.0.0.1:${port}`
    const refused = await fetchUrl('https://mirror.test/')
    assert.ok(
      E.isLeft(refused) &&
        refused.left.includes('HTTPS_PROXY or ALL_PROXY is not the address of an HTTP proxy'),
    )
    assert.ok(!refused.left.includes('user'))
  })

  it('logs in to a mirror with the password of its URL or of MVNW_PASSWORD, and no message contains the password', async () => {
    let status = 200
    const seen: unknown[] = []
    const port = await serve(({ url, headers }, response) => {
      seen.push([url, headers.authorization])
      response.writeHead(status).end('the jar')
    })
    process.env['MVNW_REPOURL'] = `http://${LOGIN}@127.0.0.1:${port}/`
    assert.deepEqual(await fetchJar(ARTIFACT), E.right(Buffer.from('the jar')))
    process.env['MVNW_REPOURL'] = `http://127.0.0.1:${port}`
    Object.assign(process.env, { MVNW_USERNAME: 'user', MVNW_PASSWORD: SECRET })
    assert.deepEqual(await fetchJar(ARTIFACT), E.right(Buffer.from('the jar')))
    assert.deepEqual(seen, [
      [JAR, HEADER],
      [JAR, HEADER],
    ])
    status = 403
    assert.deepEqual(await fetchJar(ARTIFACT), E.left(`http://127.0.0.1:${port}${JAR}: HTTP 403`))
    process.env['MVNW_REPOURL'] = `htp://user:${SECRET}@mirror`
    const refused = await fetchJar(ARTIFACT)
    assert.ok(E.isLeft(refused) && !refused.left.includes('rd'), JSON.stringify(refused))
  })

  it('follows redirects, but sends the password to no other server', async () => {
    const seen: unknown[] = []
    const other = await serve(({ headers }, response) => {
      seen.push(headers.authorization)
      response.end('moved')
    })
    const port = await serve(({ url }, response) => {
      response.writeHead(302, { location: url === '/a' ? '/b' : `http://127.0.0.1:${other}/` }).end()
    })
    assert.deepEqual(await fetchUrl(`http://${LOGIN}@127.0.0.1:${port}/a`), E.right(Buffer.from('moved')))
    assert.deepEqual(seen, [undefined])
  })

  it('chooses the proxy again after a redirect', async () => {
    const proxy = await serve(({ url }, response) => response.end(url))
    const port = await serve((_request, response) => {
      response.writeHead(302, { location: 'http://mirror.test:81/moved' }).end()
    })
    Object.assign(process.env, { ALL_PROXY: `127.0.0.1:${proxy}`, NO_PROXY: '127.0.0.1' })
    assert.deepEqual(
      await fetchUrl(`http://127.0.0.1:${port}/`),
      E.right(Buffer.from('http://mirror.test:81/moved')),
    )
  })

  it('reads a repository in a directory, such as that of Maven', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'repository-'))
    mkdirSync(join(directory, JAR, '..'), { recursive: true })
    writeFileSync(join(directory, JAR), 'before the part after')
    process.env['MVNW_REPOURL'] = pathToFileURL(directory).href
    assert.deepEqual(await fetchJar(ARTIFACT, { offset: 7, length: 8 }), E.right(Buffer.from('the part')))
    rmSync(directory, { recursive: true })
  })

  it('shows its progress also where there is no terminal, in a few lines', () => {
    const said: string[] = []
    const write = (text: string): boolean => said.push(text) > 0
    const progress = progressReporter({ write })
    for (let bytes = 0; bytes <= 4e6; bytes += 1e5) progress(bytes, 4e6)
    assert.deepEqual(said, [
      '  1.0 of 4.0 MB\n',
      '  2.0 of 4.0 MB\n',
      '  3.0 of 4.0 MB\n',
      '  4.0 of 4.0 MB\n',
    ])
  })
})

describe('the cache', () => {
  const home = '/home/one'

  it('is shared by all projects of a user, and the machine-wide cache is searched too', () => {
    const own = cacheDirectories('thing', { xdgCacheHome: undefined, home, isRoot: false })
    assert.deepEqual(own.slice(0, 2), ['/home/one/.cache/monclave', '/var/cache/monclave'])
    const named = cacheDirectories('thing', { xdgCacheHome: '/fast', home, isRoot: false })
    assert.deepEqual(named, ['/fast/monclave', ...own])
    assert.deepEqual(cacheDirectories('thing', { xdgCacheHome: 'relative', home, isRoot: false }), own)
  })

  it('of root is the one that all users search, also a daemon without a home', () => {
    const [first] = cacheDirectories('thing', { xdgCacheHome: undefined, home: '/root', isRoot: true })
    const daemon = cacheDirectories('thing', { xdgCacheHome: undefined, home: undefined, isRoot: false })
    assert.equal(first, daemon[0])
  })

  it('can be read by every user, whatever the umask', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'cache-'))
    const umask = process.umask(0o077)
    await saveInCache([join(directory, 'new', 'monclave')], 'thing', Buffer.from('x'))
    process.umask(umask)
    const modes = ['new', 'new/monclave', 'new/monclave/thing'].map(
      (name) => statSync(join(directory, name)).mode & 0o777,
    )
    assert.deepEqual(modes, [0o755, 0o755, 0o644])
    rmSync(directory, { recursive: true })
  })
})
