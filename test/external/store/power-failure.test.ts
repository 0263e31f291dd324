/**
 * Simulates a power failure for the real store: strace records what a writer has written and fsynced when it acknowledges a
 * commit, and the store is opened with only that much of its log, and with a torn end.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import { entriesAfter } from '#test/standalone/io/rocksdb/crash-key.ts'
import { Random } from '#tools/harness/random.ts'
import { entriesOf } from '#tools/harness/store/entries.ts'
import { right } from '#tools/harness/store/right.ts'

const TRANSACTIONS = 60

/** An acknowledgement, and how much of the log was fsynced by then. */
interface Moment {
  readonly acknowledged: number
  readonly syncedBytes: number
}

const CALL = /^(\d+) +(\w+)\((\d+)<([^>]*)>(?:, "([^"]*)")?/
const RESUMED = /^(\d+) +<\.\.\. \w+ resumed>/

/** An fsync covers the writes that had ended when it began, and counts when it has ended. */
const momentsIn = (trace: string): { readonly log: string; readonly moments: readonly Moment[] } => {
  const moments: Moment[] = []
  const logs = new Set<string>()
  /** Thread → what to do when its call ends. */
  const running = new Map<string, (result: number) => void>()
  let [written, syncedBytes] = [0, 0]
  for (const line of trace.split('\n')) {
    const [, thread = RESUMED.exec(line)?.[1] ?? '', call = '', fd, path = '', text = ''] =
      CALL.exec(line) ?? []
    if (path.endsWith('.log')) {
      logs.add(basename(path))
      const covered = written
      running.set(thread, (result) => (call.includes('sync') ? (syncedBytes = covered) : (written += result)))
    } else if (fd === '1' && /^\d+\\n$/.test(text))
      moments.push({ acknowledged: parseInt(text), syncedBytes })
    const result = / = (\d+)$/.exec(line)?.[1]
    if (result === undefined) continue
    running.get(thread)?.(Number(result))
    running.delete(thread)
  }
  assert.equal(logs.size, 1, 'the transactions fit into one log')
  return { log: expectDefined([...logs][0], 'a log'), moments }
}

describe('a store after a power failure', () => {
  const directory = mkdtempSync(join(tmpdir(), 'power-failure-'))
  const [path, copy, trace] = ['store.db', 'copy.db', 'trace'].map((name) => join(directory, name)) as [
    string,
    string,
    string,
  ]
  let recorded: ReturnType<typeof momentsIn>

  before(function () {
    if (spawnSync('strace', ['-V']).status !== 0) this.skip()
    const writer = [
      process.execPath,
      'test/standalone/io/rocksdb/crash-writer.ts',
      path,
      '1',
      String(TRANSACTIONS),
    ]
    const calls = 'trace=write,pwrite64,fsync,fdatasync'
    const { signal, stderr } = spawnSync('strace', [
      '-f',
      '-y',
      '-qq',
      '--seccomp-bpf',
      '-e',
      calls,
      '-o',
      trace,
      ...writer,
    ])
    assert.equal(signal, 'SIGKILL', stderr.toString())
    recorded = momentsIn(readFileSync(trace, 'utf8'))
    assert.equal(recorded.moments.length, (2 * TRANSACTIONS) / 3)
  })

  after(() => rmSync(directory, { recursive: true }))

  /** What follows the fsynced part: nothing, a part of the next writes, or that and a block which the disk has not written. */
  const ends: Readonly<Record<string, (unsynced: Buffer, random: Random) => Buffer>> = {
    'all that was not fsynced is lost': () => Buffer.alloc(0),
    'the last write is cut off': (unsynced, random) => unsynced.subarray(0, random.below(2000)),
    'a block of zeros comes before later writes': (unsynced, random) => {
      const from = random.below(2000)
      return Buffer.concat([unsynced.subarray(0, from), Buffer.alloc(512), unsynced.subarray(from + 512)])
    },
    'the log ends with other bytes': (unsynced, random) =>
      Buffer.concat([unsynced.subarray(0, random.below(2000)), random.bytes(512)]),
  }

  for (const [title, endOf] of Object.entries(ends))
    it(`has every acknowledged transaction, and no partial one, when ${title}`, async () => {
      const random = new Random(1)
      const log = readFileSync(join(path, recorded.log))
      // For each fsync, the acknowledgement that promises most.
      const promised = new Map(
        recorded.moments
          .toSorted((a, b) => a.acknowledged - b.acknowledged)
          .map((one) => [one.syncedBytes, one]),
      )
      for (const { acknowledged, syncedBytes } of promised.values()) {
        rmSync(copy, { recursive: true, force: true })
        cpSync(path, copy, { recursive: true })
        writeFileSync(
          join(copy, recorded.log),
          Buffer.concat([log.subarray(0, syncedBytes), endOf(log.subarray(syncedBytes), random)]),
        )
        const kv = await right(openKv(copy, { create: false }))
        const entries = new Map([...entriesOf(kv)].map(([key, value]) => [key, value.toString()]))
        await right(kv.close)
        const last = Number(entries.get('p\0last') ?? 0)
        assert.ok(last >= acknowledged, `acknowledged ${acknowledged}, found ${last}`)
        assert.deepEqual(entries, entriesAfter(last))
      }
    })
})
