/**
 * A monitor that cannot run, because its directory is damaged or in use or its port is taken, must report why and exit with 1,
 * as the real one does. It must leave the directory unchanged, so that an operator can repair it.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { once } from 'node:events'
import { encodeCompatSet } from '#ceph/codec/type/compat-set.ts'
import { SUPPORTED_COMPAT } from '#ceph/codec/type/mon-compat.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { type Implementation, makeQuorum, type QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'
import { readStore } from '../support/store-agreement.ts'

const PORT = firstPort(import.meta.filename)
const IMPLEMENTATIONS: readonly Implementation[] = ['ours', 'real']

/** How much of a table's first block is damaged: it has keys, while the index is at the end. */
const TABLE_DAMAGE_BYTES = 100

interface Damage {
  readonly what: string
  readonly apply: (data: string, cluster: QuorumCluster) => void
  /** What our monitor prints. */
  readonly says: RegExp
}

const files = (directory: string, pattern: RegExp): readonly string[] =>
  readdirSync(directory)
    .filter((name) => pattern.test(name))
    .map((name) => join(directory, name))

const DAMAGES: readonly Damage[] = [
  {
    what: 'no store',
    apply: (data) => rmSync(join(data, 'store.db'), { recursive: true }),
    says: /there is no store at/,
  },
  {
    what: 'no CURRENT',
    apply: (data) => rmSync(join(data, 'store.db', 'CURRENT')),
    says: /error opening mon data directory at .*CURRENT/,
  },
  {
    what: 'a CURRENT that names nothing',
    apply: (data) => writeFileSync(join(data, 'store.db', 'CURRENT'), 'garbage'),
    says: /error opening mon data directory at .*CURRENT file/,
  },
  {
    what: 'no MANIFEST',
    apply: (data) => files(join(data, 'store.db'), /^MANIFEST/).forEach((path) => rmSync(path)),
    says: /error opening mon data directory at .*MANIFEST/,
  },
  {
    what: 'a MANIFEST of garbage',
    apply: (data) =>
      files(join(data, 'store.db'), /^MANIFEST/).forEach((path) => writeFileSync(path, 'garbage')),
    says: /error opening mon data directory at .*Corruption/,
  },
  {
    what: 'the features of a newer release',
    apply: (data, { directory }) => {
      const incompat = new Map([...SUPPORTED_COMPAT.incompat, [19n, 'future ondisk layout'] as const])
      const written = join(directory, 'feature_set')
      writeFileSync(
        written,
        toBytes((w) => encodeCompatSet(w, { ...SUPPORTED_COMPAT, incompat })),
      )
      const set = ['set', 'monitor', 'feature_set', 'in', written]
      execFileSync('ceph-kvstore-tool', ['rocksdb', join(data, 'store.db'), ...set], { stdio: 'ignore' })
    },
    says: /includes unsupported features: compat=\{\},rocompat=\{\},incompat=\{19=future ondisk layout\}/,
  },
  {
    what: 'a keyring of garbage',
    apply: (data) => writeFileSync(join(data, 'keyring'), 'garbage'),
    says: /unable to load initial keyring/,
  },
  {
    what: 'the monmap of another cluster',
    apply: (_, { directory, program }) => {
      const map = join(directory, 'other-monmap')
      const made = ['--create', '--clobber', '--fsid', randomUUID(), '--addv', 'a', `v2:127.0.0.1:${PORT}`]
      execFileSync('monmaptool', [...made, map], { stdio: 'ignore' })
      const [command, args] = program('a', 'real')
      execFileSync(command, [...args, '--inject-monmap', map], { stdio: 'ignore' })
    },
    says: /error: cluster_uuid file exists with value \S+, != our uuid/,
  },
]

describe('a monitor that cannot run', () => {
  let cluster: QuorumCluster

  before(function () {
    if (!haveCeph()) this.skip()
    cluster = makeQuorum(PORT, ['ours'])
    cpSync(cluster.dataDirectory('a'), whole(), { recursive: true })
  })

  after(() => {
    cluster.stop()
  })

  beforeEach(() => {
    rmSync(cluster.dataDirectory('a'), { recursive: true })
    cpSync(whole(), cluster.dataDirectory('a'), { recursive: true })
  })

  const whole = (): string => join(cluster.directory, 'whole')

  /** Runs the monitor; returns its exit code, and its output to the terminal and to the log. */
  const run = (as: Implementation): { readonly code: number | null; readonly text: string } => {
    const log = join(cluster.directory, 'mon.a.log')
    writeFileSync(log, '')
    const [command, args] = cluster.program('a', as)
    const { status, stderr } = spawnSync(command, [...args, '-f', '--ms-bind-retry-delay', '0'], {
      encoding: 'utf8',
      timeout: 50_000,
    })
    return { code: status, text: stderr + readFileSync(log, 'utf8') }
  }

  for (const { what, apply, says } of DAMAGES)
    it(`exits with 1 and reports why if its directory has ${what}`, () => {
      apply(cluster.dataDirectory('a'), cluster)
      const ours = run('ours')
      assert.match(ours.text, says)
      assert.deepEqual([ours.code, run('real').code], [1, 1])
    })

  // The real one treats an unreadable table as a directory that mkfs did not finish.
  it('exits with 1 and reports why if the tables of its store are unreadable', () => {
    const store = join(cluster.dataDirectory('a'), 'store.db')
    execFileSync('ceph-kvstore-tool', ['rocksdb', store, 'compact'], { stdio: 'ignore' })
    for (const path of files(store, /\.sst$/)) {
      const table = readFileSync(path)
      writeFileSync(path, table.fill(0, 0, TABLE_DAMAGE_BYTES))
    }
    const { code, text } = run('ours')
    assert.match(text, /the store at '.*store\.db' failed: Corruption/)
    assert.equal(code, 1)
  })

  it('exits with 1 and reports why if there is no keyring', () => {
    rmSync(join(cluster.dataDirectory('a'), 'keyring'))
    renameSync(join(cluster.directory, 'keyring'), join(cluster.directory, 'no-keyring'))
    try {
      const ours = run('ours')
      assert.match(ours.text, /unable to load initial keyring/)
      assert.deepEqual([ours.code, run('real').code], [1, 1])
    } finally {
      renameSync(join(cluster.directory, 'no-keyring'), join(cluster.directory, 'keyring'))
    }
  })

  it('exits with 1 if another monitor uses its directory, and leaves that one running', () => {
    for (const as of IMPLEMENTATIONS) {
      const [command, args] = cluster.program('a', as)
      execFileSync(command, [...args])
      const pid = Number(readFileSync(join(cluster.directory, 'mon.a.pid'), 'utf8'))
      try {
        for (const second of IMPLEMENTATIONS) {
          const { code, text } = run(second)
          assert.equal(code, 1, `${second} beside ${as}: ${text}`)
          process.kill(pid, 0)
          // When the real one is refused, it deletes the pid file of the first.
          if (second === 'ours')
            assert.equal(Number(readFileSync(join(cluster.directory, 'mon.a.pid'), 'utf8')), pid)
        }
      } finally {
        process.kill(pid, 'SIGKILL')
        rmSync(join(cluster.directory, 'mon.a.pid'), { force: true })
      }
    }
  })

  it('exits with 1 and reports why if its port is in use, and leaves its store unchanged', async () => {
    const before = await readStore(join(cluster.dataDirectory('a'), 'store.db'))
    const listener = createServer().listen(PORT, '127.0.0.1')
    await once(listener, 'listening')
    try {
      const ours = run('ours')
      assert.deepEqual([ours.code, run('real').code], [1, 1])
      assert.match(ours.text, /unable to bind to v2:127\.0\.0\.1:\d+\/0: \(98\) Address already in use/)
    } finally {
      listener.close()
    }
    const after = await readStore(join(cluster.dataDirectory('a'), 'store.db'))
    assert.deepEqual([...after.after(undefined)], [...before.after(undefined)])
  })
})
