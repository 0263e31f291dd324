/** `monclave check-logs` on recorded logs of Ceph's own monitors, and on copies that are truncated or changed. */
import assert from 'node:assert/strict'
import { EXIT } from '#conformance/cli/check-result.ts'
import { checked, checkedFiles } from './checked.ts'
import { recordedFiles, recordedLines, recordedVersions } from './recorded.ts'

type Logs = readonly (readonly string[])[]

const [A, B, C] = [0, 1, 2]

const countOf = (text: string, what: string): number =>
  Number(new RegExp(`([\\d,]+)  ${what}`).exec(text)?.[1]?.replaceAll(',', ''))

/** The index of a line that matches; `skipped` earlier ones also do. */
const find = (lines: readonly string[] | undefined, pattern: RegExp, skipped = 0): number => {
  const at = (lines ?? []).flatMap((line, index) => (pattern.test(line) ? [index] : []))[skipped]
  assert.ok(at !== undefined, `no line has ${pattern.source}`)
  return at
}

const timeOf = (line = ''): string => line.split(' ')[0] ?? ''

/** Which log, the line up to a number that is changed, and how many such lines are skipped. */
const CHANGES: readonly (readonly [title: string, log: number, upToNumber: RegExp, skipped: number])[] = [
  ['a leader proposes under another number', A, / --> .* paxos\(begin lc \d+ fc 0 pn /, 20],
  ['a peon receives another version than was sent', B, /==== paxos\(commit lc /, 20],
  ['a peon stores another version', B, /store_state \[\d+\.\./, 20],
  [
    'a peon reports another accepted value than it has',
    C,
    / --> .* paxos\(last lc \d+ fc \d+ pn \d+ opn /,
    1,
  ],
  ['a leader counts an acceptance that has not come', A, /now 0,(?=\d have)/, 5],
  [
    'a leader proposes a value of another length again',
    B,
    /updating-previous c [\d.]+\) begin for \d\d+ /,
    0,
  ],
  ['a monitor votes for a worse candidate', C, /defer to /, 0],
  ['a candidate proposes in another epoch', A, / --> .* propose rel \d+ e/, 4],
  ['a peon has trimmed other versions', B, /paxos active c (?=\d\d\.\.\d+\) handle_begin)/, 3],
]

describe('check-logs', () => {
  // Recorded with mon_inject_transaction_delay_probability = 1 on mon.a; mon.c was stopped until mon.a wrote its first commit.
  it('accepts a leader whose commit changes the monmap while it begins an election', async () => {
    const run = '16.2.15/interrupted'
    const [lines] = recordedLines(run)
    const during = lines?.slice(find(lines, / flushing pending/), find(lines, / flushed pending/))
    find(during, / bootstrap$/)
    const { code, text } = await checkedFiles(recordedFiles(run))
    assert.equal(code, EXIT.conforms, text)
  })

  for (const version of recordedVersions())
    it(`accepts the logs of ${version}, and has checked nearly all of their messages`, async () => {
      const { code, text } = await checkedFiles(recordedFiles(version))
      assert.equal(code, EXIT.conforms, text)
      const lines = recordedLines(version).flat()
      const received = lines.filter((line) => /==== (?:paxos|election)\(/.test(line)).length
      const commits = lines.filter((line) => line.includes(') commit_start ')).length
      assert.ok(countOf(text, 'steps of Paxos') + countOf(text, 'steps of elections') > received, text)
      assert.ok(countOf(text, 'messages') < received / 100, text)
      assert.ok(commits - Number(/values committed: (\d+)/.exec(text)?.[1]) <= 2, text)
    })

  const logs: Logs = recordedLines(recordedVersions().at(-1) ?? '')
  const edited = (log: number, edit: (lines: readonly string[]) => readonly string[]): Logs =>
    logs.with(log, edit(logs[log] ?? []))
  const replaced = (log: number, at: number, pattern: RegExp, by: (found: string) => string): Logs =>
    edited(log, (lines) => lines.with(at, lines[at]?.replace(pattern, by) ?? ''))
  const refusal = async (changed: Logs, log: number, at: number): Promise<string> => {
    const { code, text } = await checked(changed)
    assert.equal(code, EXIT.violates, text)
    assert.ok(text.includes(`\n${log}.log:${at + 1}: `), `not line ${at + 1} of ${log}.log:\n${text}`)
    return text
  }

  it('reads logs with the line endings of Windows as it reads the originals', async () => {
    const { code, text } = await checked(logs.map((lines) => lines.map((line) => `${line}\r`)))
    assert.equal(code, EXIT.conforms, text)
    assert.equal(countOf(text, 'steps of Paxos'), countOf((await checked(logs)).text, 'steps of Paxos'))
  })

  for (const [title, log, upToNumber, skipped] of CHANGES)
    it(`names the line in which ${title}`, async () => {
      const at = find(logs[log], upToNumber, skipped)
      const number = new RegExp(`(?<=${upToNumber.source})\\d+`)
      await refusal(
        replaced(log, at, number, (old) => String(Number(old) + 2)),
        log,
        at,
      )
    })

  it('names the step in which a leader does not send a message', async () => {
    const end = find(logs[A], /sending begin to mon\.2/, 10)
    const proposal = (logs[A] ?? []).findLastIndex(
      (line, at) => at < end && line.includes(') propose_pending '),
    )
    assert.match(
      await refusal(
        edited(A, (lines) => lines.toSpliced(end, 3)),
        A,
        proposal,
      ),
      /also sends BEGIN to rank 2/,
    )
  })

  it('names the line in which a peon reads while it has accepted a newer value', async () => {
    const begin = find(logs[B], /handle_begin /, 20)
    const at = (logs[B] ?? []).findIndex((line, index) => index > begin && line.includes('paxos(accept')) + 1
    const read = logs[B]?.[begin]?.replace(/handle_begin .*/, 'is_readable = 1 - now=') ?? ''
    assert.match(
      await refusal(
        edited(B, (lines) => lines.toSpliced(at, 0, read)),
        B,
        at,
      ),
      /mayRead/,
    )
  })

  it('names the start of a monitor whose store has lost a version, or a promise', async () => {
    const at = find(logs[C], /\(\?\?\?\).* init last_pn/, 1)
    const last = /last_committed: (\d+)/.exec(logs[C]?.[at] ?? '')?.[1] ?? ''
    const older = replaced(C, at, new RegExp(`(?<=\\.\\.|last_committed: )${last}`, 'g'), () => '2')
    assert.match(await refusal(older, C, at), /its store has lost versions/)
    const forgetful = replaced(C, at, /(?<=accepted_pn: )\d+/, () => '100')
    assert.match(await refusal(forgetful, C, at), /its store has lost proposal numbers/)
  })

  it('names the collect of a leader that has lost its accepted value at a restart', async () => {
    const at = find(logs[A], /learned uncommitted /)
    assert.ok(find(logs[A], /\(\?\?\?\).* init last_pn/, 1) < at)
    const lost = edited(A, (lines) => lines.toSpliced(at, 1))
    assert.match(await refusal(lost, A, at + 1), /valuePn after the step is none, the model has 300/)
  })

  it('names the reply of a peon that has lost its accepted value at a restart', async () => {
    const shares = find(logs[C], /sharing our accepted but uncommitted value/)
    const lines = logs[C] ?? []
    const bootstrap = lines.findLastIndex((line, at) => at < shares && line.endsWith(' bootstrap'))
    const start = lines[bootstrap]?.replace(
      /mon\.c@.*/,
      'mon.c@-1(???).paxos(paxos recovering c 1..30) init last_pn: 0 accepted_pn: 300 last_committed: 30 first_committed: 1',
    )
    const restarted = lines.toSpliced(bootstrap, 0, start ?? '')
    const kept = await checked(logs.with(C, restarted))
    assert.equal(kept.code, EXIT.conforms, kept.text)
    const lost = restarted.toSpliced(shares + 1, 2, lines[shares + 1]?.replace('opn 300', 'opn 0') ?? '')
    assert.match(
      await refusal(logs.with(C, lost), C, shares + 1),
      /uncommittedPn of LAST .* is 0, the model has 300/,
    )
  })

  it('names the commit of a second value for a version, when all stores were emptied', async () => {
    const dayLater = (line: string): string => line.replaceAll('2026-12-26T', '2026-12-27T')
    const twice = logs.map((lines) => [...lines, ...lines.map(dayLater)])
    const { code, text } = await checked(twice)
    assert.equal(code, EXIT.violates, text)
    assert.match(text, /^0\.log:\d+: mon\.a, CommitWritten at 2026-12-27.* another value as version 1$/m)
  })

  it('accepts logs that begin and end at different times', async () => {
    for (const [from, to] of [
      [0.1, 0.9],
      [0.3, 0.7],
      [0.5, 1],
    ] as const) {
      const cut = logs.map((lines, log) =>
        lines.slice(lines.length * from * (log / 2), lines.length * (to - log / 20)),
      )
      const { code, text } = await checked(cut)
      assert.equal(code, EXIT.conforms, text)
      assert.ok(countOf(text, 'messages from a time') > 50, text)
    }
  })

  it('counts the messages of a monitor whose log is not given', async () => {
    const { code, text } = await checked(logs.slice(1))
    assert.equal(code, EXIT.notChecked, text)
    const sent = logs.slice(1).flatMap((lines) => lines.filter((line) => /<== mon\.0 .* paxos\(/.test(line)))
    assert.ok(countOf(text, 'messages whose sending') > sent.length * 0.95, text)
    assert.match(text, /in the logs of 2 of 3 monitors$/)
  })

  it('joins the files of a rotated log in the order of time', async () => {
    const [a = [], ...others] = logs
    const [whole, split] = [await checked(logs), await checked([a.slice(1000), a.slice(0, 1000), ...others])]
    assert.equal(split.text.split('checked:')[1], whole.text.split('checked:')[1])
    assert.match(split.text, /mon\.a, rank 0: 1\.log, 0\.log/)
  })

  it('reads the output of a container, and skips the lines that are repeated after a crash', async () => {
    const repeated = (logs[A] ?? []).slice(400, 500).map((line, at) => `  -${100 - at}> ${line}`)
    const changed = edited(A, (lines) => lines.toSpliced(500, 0, ...repeated).map((line) => `debug ${line}`))
    assert.deepEqual(await checked(changed), await checked(logs))
  })

  it('does not report success across a change of the monmap, but checks the periods before and after it', async () => {
    const at = find(logs[A], /\(leader\).* handle_accept /, 60)
    const changed = replaced(A, at, /@0/, () => '@1')
    const { code, text } = await checked(changed)
    assert.equal(code, EXIT.notChecked, text)
    assert.ok(text.includes(`\n0.log:${at + 1}: `), text)
    const [until, since] = [timeOf(logs[A]?.[at - 100]), timeOf(logs[A]?.[at + 100])]
    assert.equal((await checked(changed, { until })).code, EXIT.conforms)
    assert.equal((await checked(changed, { since })).code, EXIT.conforms)
  })

  it('stops at the first monmap if a monitor that sent messages earlier is not in it', async () => {
    const since = timeOf(logs[B]?.[find(logs[B], /handle_lease on /, 10)])
    const smaller = logs.map((lines) => lines.filter((line) => !line.startsWith('2: ')))
    const { code, text } = await checked(smaller, { since })
    assert.equal(code, EXIT.notChecked, text)
    assert.ok(countOf(text, 'steps of Paxos') > 50, text)
  })

  it('does not report success for elections of another strategy', async () => {
    const { code, text } = await checked(
      replaced(C, find(logs[C], /defer to /), /$/, () => ', disallowed_leaders='),
    )
    assert.equal(code, EXIT.notChecked, text)
    assert.equal(countOf(text, 'steps of elections;'), 0)
  })

  it('reports what is wrong with its input', async () => {
    const [file = ''] = recordedFiles(recordedVersions()[0] ?? '')
    const quiet = edited(B, (lines) => lines.filter((line) => !line.includes('.paxos(')))
    const [a = [], b = []] = logs
    for (const [said, pattern] of [
      [await checked(quiet), /^1\.log: no lines of debug_paxos .*debug_paxos = 10/],
      [await checked([['a text']]), /^0\.log: not the log of a ceph-mon/],
      [await checked([[...a, ...b]]), /^0\.log:\d+: a line of mon\.b in the log of mon\.a/],
      [await checked(logs, { since: 'noon' }), /^--since noon: not a time/],
      [await checkedFiles([file, file]), /the same log as/],
      [await checkedFiles([`${file}.1`]), /\.1: \(2\) No such file/],
    ] as const) {
      assert.equal(said.code, undefined)
      assert.match(said.text, pattern)
    }
  })
})
