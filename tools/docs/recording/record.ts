/**
 * `make recording`: generates the README's picture, docs/terminal.svg. One terminal starts a whole cluster; the other, which the
 * picture shows, stops its leader and times the next command. Needs what `make run OSD=3` needs, and ports 3300 to 3305 or
 * those from PORT on.
 */
import * as t from 'io-ts'
import * as E from 'fp-ts/lib/Either.js'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { COLUMNS, recordingSvg } from './svg.ts'

const PICTURE = 'docs/terminal.svg'
const DESCRIPTION =
  'A terminal beside a running cluster, which is healthy. The leading monitor is stopped, and the next command is answered ' +
  'all the same, by the two that are left.'

const PROMPT = '\\n\\$ $'
const STEPS = [
  { terminal: 0, type: 'make run OSD=3 MGR=2 MDS=2', until: 'Ctrl-C stops the cluster' },
  { terminal: 1, type: 'export CEPH_CONF=cluster/ceph.conf', until: PROMPT },
  { terminal: 1, type: 'ceph health', until: PROMPT },
  { terminal: 1, type: 'kill -STOP $(cat cluster/mon.a.pid)   # the leader hangs', until: PROMPT },
  { terminal: 1, type: 'time ceph osd pool create photos', until: PROMPT },
  { terminal: 1, type: 'ceph -s | grep mon:', until: PROMPT },
]

/** The directory that the picture shows in place of the temporary one. */
const HOME = '/home/you/monclave'

const Output = t.array(t.tuple([t.number, t.number, t.string]))

const record = (directory: string): t.TypeOf<typeof Output> => {
  const plan = { columns: COLUMNS, directories: [resolve('.'), directory], steps: STEPS }
  const { status, stdout, stderr } = spawnSync(
    '/usr/bin/python3',
    [join(import.meta.dirname, 'terminals.py')],
    {
      input: JSON.stringify(plan),
      env: { ...process.env, DIR: join(directory, 'cluster') },
      encoding: 'utf8',
      maxBuffer: 64 << 20,
    },
  )
  if (status !== 0) throw new Error(stderr)
  const output = Output.decode(JSON.parse(`[${stdout.trim().replaceAll('\n', ',')}]`))
  if (E.isLeft(output)) throw new Error('terminals.py says something else')
  return output.right
}

const directory = mkdtempSync(join(tmpdir(), 'recording-'))
try {
  const output = record(directory)
  const shown = output.filter(([, terminal]) => terminal === 1)
  // After the prompt, this terminal waits for the cluster.
  const begin = shown[1]?.[0] ?? 0
  const pieces = shown.map(([at, , text]) => ({
    at: Math.max(0, at - begin),
    text: text.replaceAll(directory, HOME),
  }))
  writeFileSync(PICTURE, recordingSvg(DESCRIPTION, [{ title: '~/monclave', height: 11, pieces }]))
} finally {
  rmSync(directory, { recursive: true, force: true })
}
