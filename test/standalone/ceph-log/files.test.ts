/** `monclave check-logs` on files as operators have them. */
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { type Checked, checkedFiles } from './checked.ts'
import { recordedLines } from './recorded.ts'

/** More than the 64 KiB that are read at once. */
const LINE_COUNT = 600
const ROTATED_AT = 300

const textOf = (lines: readonly string[]): string => `${lines.join('\n')}\n`
const wide = (text: string): Buffer => Buffer.from(text, 'utf16le')

const asJson = (text: string, field: string): string =>
  text.replace(
    /.*\n/g,
    (line) => `${JSON.stringify({ [field]: line, stream: 'stderr' }).replaceAll('>', '\\u003e')}\n`,
  )

const FORMS: Readonly<Record<string, (text: string) => Buffer>> = {
  'UTF-8 with a byte order mark': (text) => Buffer.from(`\ufeff${text}`),
  'UTF-16 as PowerShell writes it': (text) => wide(`\ufeff${text.replaceAll('\n', '\r\n')}`),
  'UTF-16, big-endian': (text) => wide(`\ufeff${text}`).swap16(),
  'UTF-16 without a byte order mark': wide,
  'UTF-16, big-endian, without a byte order mark': (text) => wide(text).swap16(),
  'gzip under a name without .gz': (text) => gzipSync(text),
  'lines that end in blanks': (text) => Buffer.from(text.replaceAll('\n', ' \t\n')),
  'the JSON of Docker': (text) => Buffer.from(asJson(text, 'log')),
  'the JSON of journalctl': (text) => Buffer.from(asJson(text, 'MESSAGE')),
  'the log of a Kubernetes container': (text) =>
    Buffer.from(text.replace(/^(?=.)/gm, '2026-01-01T00:00:00.1Z stderr F ')),
  'UTF-16 in gzip': (text) => gzipSync(wide(`\ufeff${text}`)),
}

describe('the files of check-logs', () => {
  const [a = [], b = []] = recordedLines('20.2.4').map((lines) => lines.slice(0, LINE_COUNT))
  let directory: string
  let counts: string | undefined

  const written = (files: Readonly<Record<string, string | Buffer>>): readonly string[] =>
    Object.entries(files).map(([name, content]) => {
      writeFileSync(join(directory, name), content)
      return join(directory, name)
    })

  const countsIn = ({ code, text }: Checked): string | undefined => {
    // The recorded cluster has a third monitor.
    assert.match(text, /no violation in the logs of 2 of 3 monitors/)
    assert.equal(code, 2)
    return text.split('checked:\n')[1]
  }

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'check-logs-'))
    const plain = written({ a: textOf(a), b: textOf(b) })
    counts ??= countsIn(await checkedFiles(plain))
    for (const file of plain) rmSync(file)
  })
  afterEach(() => rmSync(directory, { recursive: true }))

  for (const [title, encode] of Object.entries(FORMS))
    it(`may be ${title}`, async () => {
      const files = written({ 'a.log': encode(textOf(a)), 'b.log': encode(textOf(b)) })
      assert.equal(countsIn(await checkedFiles(files)), counts)
    })

  it('are refused if they are JSON of an unknown form', async () => {
    const { code, text } = await checkedFiles(
      written({ 'a.log': asJson(textOf(a), 'line'), 'b.log': textOf(b) }),
    )
    assert.equal(code, undefined)
    assert.match(text, /a\.log: .*line 1 is not JSON with a field "log"/)
  })

  const rotated = (): readonly string[] =>
    written({
      'ceph-mon.a.log': '',
      'ceph-mon.a.log.1.gz': gzipSync(textOf(a.slice(ROTATED_AT))),
      'ceph-mon.a.log.2.gz': gzipSync(textOf(a.slice(0, ROTATED_AT))),
      'ceph-mon.b.log': textOf(b.slice(ROTATED_AT)),
      'ceph-mon.b.log-20261226': textOf(b.slice(0, ROTATED_AT)),
    })

  it('may be rotated, the newest still empty', async () => {
    const said = await checkedFiles(rotated())
    assert.equal(countsIn(said), counts)
    assert.match(said.text, /ceph-mon\.a\.log: empty, left out/)
  })

  it('are found in a directory, beside the logs of other daemons', async () => {
    rotated()
    written({ 'ceph.audit.log': 'a line\n', 'ceph-osd.0.log.1.xz': Buffer.from('fd377a585a00', 'hex') })
    mkdirSync(join(directory, 'mon.a'))
    assert.equal(countsIn(await checkedFiles([directory])), counts)
  })

  it('are found in a directory by their lines, if they have other names', async () => {
    written({ 'first.txt': textOf(a), 'second.txt': textOf(b), notes: 'a line\n' })
    const said = await checkedFiles([directory])
    assert.equal(countsIn(said), counts)
    assert.match(said.text, /notes: no lines of a ceph-mon, left out/)
  })

  it('are refused with a message that names the remedy', async () => {
    const packed = gzipSync(textOf(a))
    for (const [said, pattern] of [
      [await checkedFiles([directory]), /has no log of a ceph-mon; specify the files/],
      [await checkedFiles(written({ empty: '' })), /empty: empty; the monitors must log to files/],
      [await checkedFiles(written({ 'cut.gz': packed.subarray(0, -100) })), /cut\.gz: .* truncated .* zcat/],
      [await checkedFiles(written({ 'a.zst': Buffer.from('28b52ffd00', 'hex') })), /a\.zst: .* use unzstd/],
      [await checkedFiles(['/dev/null']), /not a file.* save it to a file/],
    ] as const) {
      assert.equal(said.code, undefined)
      assert.match(said.text, pattern)
    }
  })
})
