import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { nodeOptions } from '#toolkit/launch/process/reused-process.ts'

const TRIED = 26
const UNTRIED = 28

describe('the start of Node.js', () => {
  const directory = mkdtempSync(join(tmpdir(), 'node-options-'))
  const node = join(directory, 'node')

  before(() => {
    mkdirSync(join(directory, 'bin'))
    // The script reads the test's files instead of the kernel's.
    const script = readFileSync('bin/ceph-mon', 'utf8').replace(/\/(proc|sys)\//g, `${directory}$&`)
    writeFileSync(join(directory, 'bin/ceph-mon'), script, { mode: 0o755 })
    mkdirSync(join(directory, 'dist/cli'), { recursive: true })
    writeFileSync(join(directory, 'dist/cli/ceph-mon-main.cjs'), '')
  })

  afterEach(() => {
    for (const name of ['proc', 'sys']) rmSync(join(directory, name), { recursive: true, force: true })
  })

  after(() => {
    rmSync(directory, { recursive: true })
  })

  const startWith = (release: string, variables: NodeJS.ProcessEnv = {}) => {
    const script = `#!/bin/sh\nif [ "$1" = --version ]; then echo v${release}; else echo "$@"; fi\n`
    writeFileSync(node, script, { mode: 0o755 })
    const env = { ...process.env, MONCLAVE_NODE: node, ...variables }
    return spawnSync(join(directory, 'bin/ceph-mon'), ['--help'], { env, encoding: 'utf8' })
  }

  /** What `bin/ceph-mon` passes to a Node.js of this release, before the program. */
  const optionsOf = (major: number, heap = 'normal', NODE_OPTIONS = ''): readonly string[] => {
    const { stdout } = startWith(`${major}.15.0`, { MONCLAVE_HEAP: heap, NODE_OPTIONS })
    const words = stdout.trim().split(' ')
    assert.equal(words.at(-1), '--help')
    return words.slice(0, -2)
  }

  it('selects a small heap only with MONCLAVE_HEAP=small', () => {
    const sizes = optionsOf(TRIED, 'small').filter((option) => /(for|space)-size|heap-growing/.test(option))
    assert.deepEqual(sizes, ['--optimize-for-size', '--max-semi-space-size=1'])
    assert.ok(!optionsOf(TRIED).includes('--optimize-for-size'))
  })

  const GIB = 2 ** 30
  for (const [version, line, hardFile, softFile, none] of [
    [
      1,
      '4:memory:/mon\n0::/',
      'memory/mon/memory.limit_in_bytes',
      'memory/mon/memory.soft_limit_in_bytes',
      '9223372036854771712',
    ],
    [2, '0::/mon', 'mon/memory.max', 'mon/memory.high', 'max'],
  ] as const)
    it(`lets the heap use the hard limit of a cgroup of version ${version}, unless NODE_OPTIONS has a size`, () => {
      const heapWith = (hard: string | number, soft: string | number, given = ''): string | undefined => {
        for (const [path, text] of [
          ['proc/meminfo', 'MemTotal:  8388608 kB'],
          ['proc/self/cgroup', line],
          [`sys/fs/cgroup/${hardFile}`, hard],
          [`sys/fs/cgroup/${softFile}`, soft],
        ] as const) {
          mkdirSync(dirname(join(directory, path)), { recursive: true })
          writeFileSync(join(directory, path), `${text}\n`)
        }
        return /--max-old-space-size=(\d+)/.exec(optionsOf(TRIED, 'normal', given).join(' '))?.[1]
      }
      assert.deepEqual(
        [
          heapWith(GIB, GIB / 4),
          heapWith(none, GIB / 4),
          heapWith(none, none),
          heapWith(GIB, none, '--max-old-space-size=99'),
        ],
        ['1024', '8192', undefined, undefined],
      )
    })

  it('passes options only to the releases of Node.js with which they were tested', () => {
    assert.ok(optionsOf(TRIED).length > 0)
    assert.ok(nodeOptions(TRIED).length > 0)
    assert.deepEqual([optionsOf(UNTRIED), nodeOptions(UNTRIED)], [[], []])
  })

  for (const [release, isRefused] of [
    ['20.19.0', true],
    ['24.21.0', true],
    ['26.4.0', true],
    ['26.14.1', true],
    ['26.15.0', false],
    ['26.30.0', false],
    ['28.0.0', false],
  ] as const)
    it(`both programs and the library ${isRefused ? 'refuse' : 'accept'} release ${release}`, () => {
      const pretend = `--import=data:text/javascript,Object.defineProperty(process.versions,'node',{value:'${release}'})`
      const run = (...args: readonly string[]) =>
        spawnSync(process.execPath, [pretend, ...args], { encoding: 'utf8' })
      const results = [startWith(release), run('bin/monclave', '--version'), run('dist/library/monclave.js')]
      for (const { status, stderr } of results)
        assert.deepEqual(
          [status, stderr.includes('Monclave needs Node.js 26.15 or newer')],
          [Number(isRefused), isRefused],
        )
    })
})
