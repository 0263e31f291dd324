import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { invariant } from '#base/assert.ts'
import { oncePerPlace, writeCrash } from '#daemon/crash-dump.ts'

const UUID = '59b9cebe-caae-4653-9c65-c861d9e195dd'

it('a crash is written in the form that ceph-crash posts', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'crash-'))
  let error: unknown
  try {
    invariant(false, 'epoch 3: expected 4')
  } catch (thrown) {
    error = thrown
  }
  const timeMs = Date.UTC(2026, 0, 2, 3, 4, 5, 6)
  const facts = { entityName: 'mon.a', cephVersion: 'ceph version 16.2.15', timeMs, uuid: UUID }
  const path = await writeCrash(directory, { error, ...facts, log: 'last line\n' })
  assert.equal(basename(path), `2026-01-02T03:04:05.006000Z_${UUID}`)
  assert.deepEqual(readdirSync(path).sort(), ['done', 'log', 'meta'])
  assert.equal(readFileSync(join(path, 'log'), 'utf8'), 'last line\n')
  const meta = JSON.parse(readFileSync(join(path, 'meta'), 'utf8')) as Readonly<Record<string, unknown>>
  rmSync(directory, { recursive: true })
  assert.equal(meta['crash_id'], basename(path))
  assert.equal(meta['timestamp'], '2026-01-02T03:04:05.006000Z')
  assert.deepEqual(
    [meta['entity_name'], meta['process_name'], meta['assert_condition']],
    ['mon.a', 'ceph-mon', 'epoch 3: expected 4'],
  )
  assert.match((meta['backtrace'] as readonly string[])[0] ?? '', /^\(invariant\) \[.*assert\.ts:\d+:\d+\]$/)
  // The manager's module computes a signature from what this matches.
  assert.match(String(meta['assert_msg']), /^.* thread .* time .*: .*\n/s)
})

it('a caught internal error is reported once for each place, and at most ten times', async () => {
  const reported: string[] = []
  const report = oncePerPlace(({ message }) => Promise.resolve(void reported.push(message)))
  for (let line = 1; line <= 12; line++)
    for (const value of ['first', 'again']) report(`RangeError: ${value}\n    at update (file.ts:${line}:1)`)
  await Promise.resolve()
  assert.deepEqual(reported, Array<string>(10).fill('RangeError: first'))
})
