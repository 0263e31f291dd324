/** Tests docs/deploy as far as possible without Docker: its files must agree with the project and with each other. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { MON_PORT } from '#ceph/map/mon-map/mon-map.ts'
import { NEWEST_TESTED_RELEASE } from '#ceph/map/release.ts'

const textOf = (name: string): string => readFileSync(join('docs/deploy', name), 'utf8')
const found = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].map(([, one = '']) => one)

describe('the container', () => {
  const dockerfile = textOf('Dockerfile')

  it('is built from files that exist and that .dockerignore does not exclude', () => {
    const given = found(textOf('Dockerfile.dockerignore'), /^!(.+)$/gm)
    const copied = found(dockerfile, /^COPY (?!--from)(.+) \S+$/gm).flatMap((paths) => paths.split(' '))
    assert.deepEqual(
      [...given, ...copied].filter((path) => !existsSync(path)),
      [],
    )
    const isGiven = (path: string): boolean => given.some((one) => path === one || path.startsWith(`${one}/`))
    assert.deepEqual(
      copied.filter((path) => path !== '.' && !isGiven(path)),
      [],
    )
  })

  for (const [status, exitCode] of [
    [{ state: 'leader' }, 0],
    [{ state: 'peon' }, 0],
    [{ state: 'peon', catching_up: true }, 1],
    [{ state: 'probing' }, 1],
  ] as const)
    it(`is ${exitCode === 0 ? 'healthy' : 'not healthy'} if mon_status has ${JSON.stringify(status)}`, () => {
      const script = `monclave() { echo '${JSON.stringify(status, undefined, 4)}'; }\n${textOf('in-quorum')}`
      assert.equal(spawnSync('sh', ['-c', script]).status, exitCode)
    })

  for (const [version, isSupported] of [
    ['15.2.17', false],
    ['16.2.15', true],
    [`${NEWEST_TESTED_RELEASE}.2.5`, true],
    [`${NEWEST_TESTED_RELEASE}.3.0-17-gabc`, false],
    [`${NEWEST_TESTED_RELEASE + 1}.2.0`, false],
  ] as const)
    it(`${isSupported ? 'replaces' : 'refuses to replace'} the monitor of Ceph ${version}`, () => {
      const directory = mkdtempSync(join(tmpdir(), 'replace-'))
      const [path, script] = [
        join(directory, 'ceph-mon'),
        `#!/bin/sh\necho 'ceph version ${version} (0) x (y)'\n`,
      ]
      writeFileSync(path, script, { mode: 0o755 })
      const { status, stderr } = spawnSync('docs/deploy/replace-ceph-mon', ['monclave', path])
      const isReplaced = readFileSync(path, 'utf8') !== script
      rmSync(directory, { recursive: true })
      assert.deepEqual([status === 0, isReplaced, !stderr.includes(version)], Array(3).fill(isSupported))
    })

  it('is built with the exact version of Node.js that the package contains', () => {
    const packaged = found(readFileSync('tools/package/build.sh', 'utf8'), /^NODE_VERSION=(\d+\.\d+\.\d+)$/gm)
    assert.equal(packaged.length, 1)
    assert.deepEqual(found(dockerfile, /^FROM node:([^-]+)-/gm), packaged)
  })

  it('is built and started in the manual with the files, the tag and the argument that it needs', () => {
    const page = readFileSync('docs/deploying.md', 'utf8')
    const files = new Set(found(page, /^docker .*docs\/deploy\/(\S+)/gm))
    assert.deepEqual([...files], ['compose.yml', 'Dockerfile', 'Dockerfile.ceph'])
    const withCeph = textOf('Dockerfile.ceph')
    const needed = [...found(withCeph, /^FROM (\w+) AS/gm), ...found(page, /^docker push (\S+)/gm)]
    assert.deepEqual(found(page, /^docker build --tag (\S+)/gm), needed)
    assert.deepEqual(found(page, /--build-arg (\w+)=/g), found(withCeph, /^ARG (\w+)$/gm))
  })

  it('exposes the ports on which monitors listen', () => {
    assert.deepEqual(found(dockerfile, /^EXPOSE (.*)$/gm), [`${MON_PORT.msgr2} ${MON_PORT.legacy}`])
  })

  it('is built by one service only, as compose builds the images of all services in parallel', () => {
    assert.equal(found(textOf('compose.yml'), /^ *(build):$/gm).length, 1)
  })

  it('has all files that the package is built from', () => {
    const given = found(textOf('Dockerfile.dockerignore'), /^!(.+)$/gm)
    const lists = found(
      readFileSync('tools/build/prepare.mjs', 'utf8'),
      /(?:sources:|COMMON =) \[([^\]]*)\]/g,
    )
    const sources = found(lists.join(), /'([^']+)'/g)
    assert.ok(sources.includes('src') && sources.includes('spec'))
    assert.deepEqual(
      sources.filter((path) => !given.some((one) => `${path}/`.startsWith(`${one}/`))),
      [],
    )
  })

  it('has all files of the package', () => {
    const given = found(textOf('Dockerfile.dockerignore'), /^!(.+)$/gm)
    const isGiven = (path: string): boolean => given.some((one) => path === one || path.startsWith(`${one}/`))
    const { files } = JSON.parse(readFileSync('package.json', 'utf8')) as {
      readonly files: readonly string[]
    }
    const wanted = files.filter((path) => !path.startsWith('!') && path !== 'dist')
    assert.deepEqual(
      wanted.filter((path) => !isGiven(path)),
      [],
    )
  })

  it('of each monitor has the address that the monmap gives it', () => {
    const compose = textOf('compose.yml')
    const services = /command: monitor (\w)$.*?ipv4_address: ([\d.]+)/gms
    const placed = [...compose.matchAll(services)].map(
      ([, name, address]) => `${name ?? ''}=${address ?? ''}`,
    )
    assert.deepEqual(placed, found(compose, /monclave new --dir \S+ (.*)$/gm)[0]?.split(' '))
  })
})
