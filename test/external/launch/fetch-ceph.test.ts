/** `monclave fetch --ceph` with the real apt, against a small signed archive on loopback. test/external/package fetches from Debian. */
import assert from 'node:assert/strict'
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { until } from '#test/standalone/io/net/loopback.ts'
import { proxyRoutes, SNAPSHOT } from '#toolkit/launch/ceph/debian-archive.ts'
import keys from '#toolkit/launch/ceph/debian-keys.json' with { type: 'json' }
import { fetchedRoot } from '#toolkit/launch/ceph/fetched-ceph.ts'

/** CI fetches the other releases into the machine's cache, where every user finds them. */
const RELEASE = 16
const PROVIDED =
  'ceph-common, ceph-base, ceph-mgr, ceph-mds, radosgw, ceph-mon, ceph-fuse, base-files, coreutils, dash, cephadm'
/** Nothing listens there: the test's server is the proxy for all addresses, and forwards nothing. */
const MIRROR = 'http://127.0.0.1:1/debian'

const sha256 = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex')

describe('monclave fetch --ceph', () => {
  const directory = mkdtempSync(join(tmpdir(), 'fetch-ceph-'))
  const at = (...names: readonly string[]): string => join(directory, ...names)
  const cache = at('a cache/monclave')
  const root = join(cache, `ceph-pacific-${process.arch}`)
  const gpg = (args: readonly string[], input = ''): Buffer =>
    execFileSync('gpg', ['--homedir', directory, '--batch', '--quiet', ...args], { input, stdio: 'pipe' })
  /** The files of each archive, by its address. */
  const archives = new Map<string, Map<string, Buffer>>()
  let downloads = 0
  let isStalled = false
  /** The statuses of the next replies for openssl.deb. */
  let failures: number[] = []
  const server = createServer(({ url = '' }, reply) => {
    if (url.endsWith('ceph-osd.deb')) downloads++
    const bytes = [...archives].find(([address]) => url.startsWith(address))?.[1].get(url.split('/').at(-1)!)
    const failure = bytes === undefined ? 404 : url.endsWith('openssl.deb') ? failures.shift() : undefined
    if (failure !== undefined) reply.writeHead(failure, { 'content-length': 0 }).end()
    else if (!(isStalled && url.endsWith('.deb'))) reply.end(bytes)
  })
  const proxy = (): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}`

  const build = (name: string, version: string, programs: readonly string[], more = '') => {
    const control = `Package: ${name}\nVersion: ${version}-1\nArchitecture: all\n${more}Maintainer: test\nDescription: test\n`
    for (const part of ['DEBIAN', 'usr/bin']) mkdirSync(at(name, part), { recursive: true, mode: 0o755 })
    writeFileSync(at(name, 'DEBIAN/control'), control)
    for (const program of programs) {
      writeFileSync(at(name, 'usr/bin', program), `#!/bin/sh\necho ceph version ${version}\n`)
      chmodSync(at(name, 'usr/bin', program), 0o4755)
    }
    execFileSync('dpkg-deb', ['--build', at(name)], { stdio: 'pipe' })
    const deb = readFileSync(at(`${name}.deb`))
    return { deb, entry: `${control}Filename: ${name}.deb\nSize: ${deb.length}\nSHA256: ${sha256(deb)}\n\n` }
  }

  /** Serves two packages, whose programs print `version`, with an index that has expired. */
  const publish = (version: string, { signer = 'archive', address = MIRROR, more = '' } = {}) => {
    const ceph = build(
      'ceph-osd',
      version,
      ['ceph-osd', 'ceph-mgr', 'ceph-mds', 'radosgw'],
      `Provides: ${PROVIDED}\n${more}`,
    )
    const openssl = build('openssl', '3', [])
    const index = Buffer.from(ceph.entry + openssl.entry)
    const arch = execFileSync('dpkg', ['--print-architecture'], { encoding: 'utf8' }).trim()
    const dates = 'Date: Sat, 01 Jan 2022 00:00:00 UTC\nValid-Until: Sat, 08 Jan 2022 00:00:00 UTC'
    const release = `Codename: bookworm\n${dates}\nArchitectures: ${arch}\nComponents: main\nSHA256:\n ${sha256(index)} ${index.length} main/binary-${arch}/Packages\n`
    const signed = gpg(['--local-user', signer, '--clearsign'], release)
    const files = { InRelease: signed, Packages: index, 'ceph-osd.deb': ceph.deb, 'openssl.deb': openssl.deb }
    archives.set(address, new Map(Object.entries(files)))
    return files
  }

  /** Replaces the machine's configuration of apt, which may name a proxy. Its only source is a vendor's. */
  const configureApt = (more = ''): void => {
    mkdirSync(at('none'), { recursive: true })
    writeFileSync(at('sources.list'), 'deb http://127.0.0.1:1/vendor/debian/ stable main\n')
    const empty = ['Etc::parts', 'Etc::sourceparts', 'State::lists', 'Cache'].map(
      (name) => `Dir::${name} "${at('none')}";`,
    )
    const files = `Dir::Etc::main "/dev/null"; Dir::Etc::sourcelist "${at('sources.list')}";`
    writeFileSync(at('apt.conf'), [...empty, files, more].join('\n'))
  }

  const start = (env: NodeJS.ProcessEnv = {}, mirror: readonly string[] = ['--mirror', MIRROR]) => {
    const args = ['fetch', '--ceph', String(RELEASE), ...mirror, '--keyring', at('archive.gpg')]
    const inherited = Object.fromEntries(
      Object.entries(process.env).filter(([name]) => !/_proxy$/i.test(name)),
    )
    const child = spawn(process.execPath, ['bin/monclave', ...args], {
      env: {
        ...inherited,
        XDG_CACHE_HOME: at('a cache'),
        APT_CONFIG: at('apt.conf'),
        http_proxy: proxy(),
        ...env,
      },
    })
    let output = ''
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk: Buffer) => (output += String(chunk)))
    return { child, ended: once(child, 'close').then(() => ({ code: child.exitCode, output })) }
  }

  const cached = (): readonly string[] =>
    existsSync(cache) ? readdirSync(cache).filter((name) => name.startsWith('ceph-')) : []

  const assertRefused = async (reason: RegExp, env?: NodeJS.ProcessEnv): Promise<void> => {
    const { code, output } = await start(env).ended
    assert.match(output, reason)
    assert.deepEqual([code, cached().filter((name) => !name.endsWith('.downloads'))], [1, []])
  }

  const assertFetched = async (...args: Parameters<typeof start>): Promise<string> => {
    const { code, output } = await start(...args).ended
    assert.deepEqual([code, cached()], [0, [basename(root)]], output)
    return output
  }

  beforeEach(() => {
    for (const name of cached()) rmSync(join(cache, name), { recursive: true })
    archives.clear()
    configureApt()
    ;[downloads, isStalled, failures] = [0, false, []]
  })

  before(async function () {
    const hasTools =
      spawnSync('sh', ['-c', 'type apt-get dpkg-deb && type gpg && type gpg-agent']).status === 0
    if (!hasTools || fetchedRoot(RELEASE) !== undefined) {
      console.log(`      needs apt and gpg, and a cache without Ceph ${RELEASE}`)
      this.skip()
    }
    for (const name of ['archive', 'stranger'])
      gpg(['--passphrase', '', '--quick-generate-key', name, 'ed25519', 'sign', 'never'])
    writeFileSync(at('archive.gpg'), gpg(['--export', 'archive']))
    // The proxy does not have RocksDB's library.
    execFileSync(process.execPath, ['bin/monclave', 'fetch'], {
      env: { ...process.env, XDG_CACHE_HOME: at('a cache') },
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
  })

  after(() => {
    server.closeAllConnections()
    server.close()
    spawnSync('gpgconf', ['--homedir', directory, '--kill', 'gpg-agent'])
    rmSync(directory, { recursive: true, force: true })
  })

  it('names --ceph-root on a system without apt', () =>
    assertRefused(/lacks apt-get.*--ceph-root/, { PATH: directory }))

  it('refuses an archive that another key has signed, even if the machine’s apt would not', async () => {
    publish('16.2.15', { signer: 'stranger' })
    publish('16.2.15', { address: SNAPSHOT })
    configureApt('Acquire::AllowInsecureRepositories "true"; APT::Get::AllowUnauthenticated "true";')
    await assertRefused(/is not signed[^]*--keyring/)
  })

  it('refuses a suite that has moved to another release, before it downloads a package', async () => {
    publish('17.2.9')
    await assertRefused(/this suite now has Ceph 17\.2\.9/)
    assert.equal(downloads, 0)
  })

  for (const [what, change] of Object.entries<() => unknown>({
    'has another release': () => publish('17.2.9'),
    'lacks a dependency': () => publish('16.2.15', { more: 'Depends: removed\n' }),
    'is gone': () => undefined,
  }))
    it(`takes the snapshot when the suite ${what}`, async () => {
      change()
      publish('16.2.14', { address: SNAPSHOT })
      assert.match(await assertFetched(), /downloading Ceph 16\.2\.14/)
    })

  it('goes on to Debian’s own mirror when the machine’s source is a vendor’s', async () => {
    publish('16.2.15', { address: 'http://deb.debian.org/debian' })
    assert.match(await assertFetched({}, []), /vendor\/debian/)
  })

  it('uses a proxy whatever the spelling of its variable, except for the hosts in NO_PROXY', async () => {
    publish('16.2.15')
    await assertFetched({ http_proxy: undefined, HTTP_PROXY: proxy() })
    for (const name of ['http_proxy', 'HTTP_PROXY', 'https_proxy', 'HTTPS_PROXY', 'all_proxy', 'ALL_PROXY']) {
      const [first = {}, ...others] = proxyRoutes({ [name]: 'proxy:3128', NO_PROXY: 'localhost' })
      assert.deepEqual(
        [first['http_proxy'], first['no_proxy'], others],
        ['http://proxy:3128', 'localhost', [{}]],
      )
    }
  })

  it('has Debian’s keys with the fingerprints that it names', () => {
    for (const { key, fingerprint } of keys) {
      writeFileSync(at('key.gpg'), Buffer.from(key, 'base64'))
      assert.equal(
        /^fpr:+(\w+)/m.exec(String(gpg(['--with-colons', '--show-keys', at('key.gpg')])))?.[1],
        fingerprint,
      )
    }
  })

  it('asks three times for a package, and keeps the others for the next fetch', async () => {
    publish('16.2.15')
    failures = [404, 404, 404, 404, 503]
    await assertRefused(/404[^]*The next fetch continues/)
    await assertFetched()
    assert.deepEqual([downloads, failures], [1, []])
  })

  it('refuses a package with another hash, also among those that it has kept', async () => {
    const deb = publish('16.2.15')['ceph-osd.deb']
    const kept = join(`${root}.downloads`, sha256(deb))
    mkdirSync(`${root}.downloads`, { recursive: true, mode: 0o755 })
    writeFileSync(kept, deb.fill(1, 100, 101))
    await assertRefused(/Hash Sum mismatch/)
  })

  it('leaves nothing when it is killed', async () => {
    publish('16.2.15')
    isStalled = true
    const { child } = start()
    await until(() => downloads > 0, 'the download', 120_000)
    child.kill('SIGKILL')
    await until(() => cached().length === 0, 'an empty cache', 120_000)
  })

  it('downloads once for several processes, and unpacks no set-user-ID program', async () => {
    publish('16.2.15')
    for (const { code, output } of await Promise.all([start().ended, start().ended, start().ended]))
      assert.ok(code === 0 && output.includes(`${root}\n`), output)
    assert.deepEqual([downloads, cached().length], [1, 1])
    assert.equal(statSync(join(root, 'usr/bin/ceph-osd')).mode & 0o7777, 0o755)
  })
})
