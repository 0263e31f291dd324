import assert from 'node:assert/strict'
import {
  chownSync,
  lstatSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { CLOG, type LogEntry } from '#ceph/codec/type/log-entry.ts'
import { put, putU64, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { LogPosition } from '#daemon/log/log-position.ts'
import { logValueBytes } from '#service/log/value.ts'
import { until } from '#test/standalone/io/net/loopback.ts'

/** The only line of a version. */
const lineOf = (version: bigint): LogEntry => ({
  name: { type: 1, id: 'a' },
  rank: { type: 1, num: 0n },
  addrs: [],
  stamp: { sec: 1_700_000_000, nsec: 0 },
  seq: version,
  prio: CLOG.info,
  msg: `line ${version}`,
  channel: 'cluster',
})

const STORED = [1n, 2n, 3n]
const STORE = StoreView.empty.apply(
  transactionOf([
    ...STORED.map((version) => put('logm', String(version), logValueBytes({ entries: [lineOf(version)] }))),
    putU64('logm', 'last_committed', 3n),
  ]),
)

describe('the position in the cluster log', () => {
  let directory: string
  const file = (): string => join(directory, 'external_log_to')

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'position-'))
  })
  afterEach(() => {
    rmSync(directory, { recursive: true })
  })

  for (const [what, saved, written] of [
    ['no line after a shutdown', '3\n', []],
    ['the lines after the saved version after a crash', '1\n', [2n, 3n]],
    ['no line if the store has gone back', '9\n', []],
    ['all lines if the file is empty', '', STORED],
    ['all lines if there is no file', undefined, STORED],
  ] as const)
    it(`lets a starting monitor write ${what}, and then each new line`, async () => {
      if (saved !== undefined) writeFileSync(file(), saved)
      const position = new LogPosition(directory, STORE)
      assert.deepEqual(
        STORED.filter((version) => position.admit(lineOf(version), 3n)),
        written,
      )
      assert.ok(position.admit(lineOf(4n), 4n))
      await position.close()
      assert.equal(readFileSync(file(), 'utf8'), '4\n')
    })

  // A kill leaves the file as a reader would find it, and ceph-mon aborts on an empty one.
  it('is a whole number at every moment of a save, also when it becomes longer or shorter', async () => {
    writeFileSync(file(), '3\n')
    const position = new LogPosition(directory, STORE)
    const versions = [4n, 5n, 9n, 10n, 11n, 100n, 7n, 8n]
    const seen = new Set([readFileSync(file(), 'utf8')])
    for (const version of versions) {
      position.admit(lineOf(version), version)
      const saved = position.close().then(() => true)
      // Each system call of the save is a separate job in libuv's pool, so this reads between any two of them.
      do seen.add(readFileSync(file(), 'utf8'))
      while (!(await Promise.race([saved, nextTurn(false)])))
      seen.add(readFileSync(file(), 'utf8'))
    }
    assert.deepEqual(
      [...seen],
      [3n, ...versions].map((version) => `${version}\n`),
    )
  })

  it('is saved through a symbolic link, and keeps the owner of its file', async () => {
    const target = join(directory, 'elsewhere')
    writeFileSync(target, '3\n')
    if (process.geteuid?.() === 0) chownSync(target, 1234, 1235)
    const { uid, gid } = statSync(target)
    symlinkSync(target, file())
    const position = new LogPosition(directory, STORE)
    position.admit(lineOf(10n), 10n)
    await position.close()
    assert.deepEqual(
      [
        readFileSync(target, 'utf8'),
        statSync(target).uid,
        statSync(target).gid,
        lstatSync(file()).isSymbolicLink(),
      ],
      ['10\n', uid, gid, true],
    )
  })

  it('is saved while the monitor runs', async () => {
    writeFileSync(file(), '3\n')
    const position = new LogPosition(directory, STORE)
    for (const version of [4n, 5n]) position.admit(lineOf(version), version)
    await until(() => readFileSync(file(), 'utf8') === '5\n', 'the last version in the file')
    await position.close()
  })
})
