/** `monclave fetch --ceph` with the real apt, against a small signed archive on loopback. test/package fetches from Debian. */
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
import { join } from 'node:path'
import { fetchedRoot } from '../../src/launch/fetched-ceph.ts'
import { until } from '../unit/net/loopback.ts'

/** CI fetches the other releases into the machine's cache, where every user finds them. */
const RELEASE = 16
const PROVIDED =
  'ceph-common, ceph-base, ceph-mgr, ceph-mds, radosgw, ceph-mon, ceph-fuse, base-files, coreutils, dash, openssl, cephadm'
const INDEX = /\/Packages$/

const sha256 = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex')

describe('monclave fetch --ceph', () => {
  const directory = mkdtempSync(join(tmpdir(), 'fetch-ceph-'))
  const at = (...names: readonly string[]): string => join(directory, ...names)
  const cache = at('a cache/monclave')
  const root = join(cache, `ceph-pacific-${process.arch}`)
  const gpg = (args: readonly string[], input = ''): Buffer =>
    execFileSync('gpg', ['--homedir', directory, '--batch', '--quiet', ...args], { input, stdio: 'pipe' })
  let files = new Map<string, Buffer>()
  let downloads = 0
  let isStalled = false
  const server = createServer(({ url = '' }, reply) => {
    if (url.endsWith('.deb')) downloads++
    const bytes = files.get(INDEX.test(url) ? 'Packages' : (url.split('/').at(-1) ?? ''))
    if (!(isStalled && url.endsWith('.deb'))) reply.writeHead(bytes === undefined ? 404 : 200).end(bytes)
  })

  /** Serves one package, whose programs print `version`. */
  const publish = (version: string, signer = 'archive'): void => {
    const control = `Package: ceph-osd\nVersion: ${version}-1\nArchitecture: all\nProvides: ${PROVIDED}\nMaintainer: test\nDescription: test\n`
    for (const name of ['DEBIAN', 'usr/bin']) mkdirSync(at('deb', name), { recursive: true, mode: 0o755 })
    writeFileSync(at('deb/DEBIAN/control'), control)
    for (const name of ['ceph-osd', 'ceph-mgr', 'ceph-mds', 'radosgw']) {
      writeFileSync(at('deb/usr/bin', name), `#!/bin/sh\necho ceph version ${version}\n`)
      chmodSync(at('deb/usr/bin', name), 0o4755)
    }
    execFileSync('dpkg-deb', ['--build', at('deb'), at('ceph.deb')], { stdio: 'pipe' })
    const deb = readFileSync(at('ceph.deb'))
    const index = Buffer.from(`${control}Filename: ceph.deb\nSize: ${deb.length}\nSHA256: ${sha256(deb)}\n`)
    const arch = execFileSync('dpkg', ['--print-architecture'], { encoding: 'utf8' }).trim()
    const release = `Codename: bookworm\nDate: Sat, 01 Jan 2022 00:00:00 UTC\nArchitectures: ${arch}\nComponents: main\nSHA256:\n ${sha256(index)} ${index.length} main/binary-${arch}/Packages\n`
    const signed = gpg(['--local-user', signer, '--clearsign'], release)
    files = new Map(Object.entries({ InRelease: signed, Packages: index, 'ceph.deb': deb }))
  }

  const start = (env: NodeJS.ProcessEnv = {}) => {
    const mirror = `http://127.0.0.1:${(server.address() as AddressInfo).port}/debian`
    const args = ['fetch', '--ceph', String(RELEASE), '--mirror', mirror, '--keyring', at('archive.gpg')]
    const child = spawn(process.execPath, ['bin/monclave', ...args], {
      env: { ...process.env, XDG_CACHE_HOME: at('a cache'), no_proxy: '127.0.0.1', ...env },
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
    assert.deepEqual([code, cached()], [1, []])
  }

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
    publish('16.2.15', 'stranger')
    writeFileSync(
      at('lax.conf'),
      'Acquire::AllowInsecureRepositories "true"; APT::Get::AllowUnauthenticated "true";',
    )
    await assertRefused(/is not signed/, { APT_CONFIG: at('lax.conf') })
  })

  it('refuses a suite that has moved to another release, before it downloads a package', async () => {
    publish('17.2.9')
    await assertRefused(/this suite now has Ceph 17\.2\.9/)
    assert.equal(downloads, 0)
  })

  it('refuses a package with another hash', async () => {
    publish('16.2.15')
    files.get('ceph.deb')!.fill(1, 100, 101)
    await assertRefused(/Hash Sum mismatch/)
  })

  it('leaves nothing when it is killed', async () => {
    publish('16.2.15')
    ;[downloads, isStalled] = [0, true]
    const { child } = start()
    await until(() => downloads > 0, 'the download', 120_000)
    child.kill('SIGKILL')
    await until(() => cached().length === 0, 'an empty cache', 120_000)
  })

  it('downloads once for several processes, and unpacks no set-user-ID program', async () => {
    ;[downloads, isStalled] = [0, false]
    for (const { code, output } of await Promise.all([start().ended, start().ended, start().ended]))
      assert.ok(code === 0 && output.includes(`${root}\n`), output)
    assert.deepEqual([downloads, cached().length], [1, 1])
    assert.equal(statSync(join(root, 'usr/bin/ceph-osd')).mode & 0o7777, 0o755)
  })
})
