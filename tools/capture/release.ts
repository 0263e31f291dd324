/**
 * Records what the monitor of a release after 16 answers and encodes, so that tests can check it without that program.
 *
 *   node tools/capture/release.ts 21      needs root, and a root directory with that release in .cache/ceph-root/
 *
 * - src/ceph/config/newer-options.json gets the changes of its options. The lists `later`, of 18.2.8 and 20.2.6, are not recorded: they
 *   come from Ceph's src/common/options/*.yaml.in.
 * - test/fixture/release/N.json gets its commands without their help, a digest of its reply to each command of the osdmap transcripts, and
 *   the maps in its store after one of them. The whole replies go to .cache/release-N.json.
 */
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Option } from '#ceph/config/option.ts'
import { openKv } from '#daemon/store/open-kv.ts'
import { digestOf } from '../differential/digest.ts'
import { NO_REPLY } from '../differential/session.ts'
import { Side } from '../differential/side.ts'
import type { Step } from '../differential/step.ts'
import { type CephRelease, requireRelease } from '../harness/real/ceph-release.ts'
import { inputOf, outcome, readTranscript, transcriptNames } from '../harness/service/transcript.ts'
import { copyOf } from '../harness/store/entries.ts'
import { right } from '../harness/store/right.ts'

const PORT = 19_900
const OPTIONS_FILE = 'src/ceph/config/newer-options.json'
/** Restores the defaults that a quorum of the tests changes, except that pools may be deleted. */
const SETTINGS = [
  'osd pool default size = 3',
  'osd pool default min size = 0',
  'osd crush chooseleaf type = 1',
  'mon allow pool size one = false',
  'mon warn on pool no redundancy = true',
  'paxos propose interval = 0',
  'paxos min wait = 0',
  'osd erasure code plugins = jerasure lrc isa shec clay',
]

const withMonitor = async <A>(ceph: CephRelease, use: (side: Side) => Promise<A>): Promise<A> => {
  const side = new Side(PORT, ceph, [ceph.programs], SETTINGS)
  try {
    if (!(await side.hasQuorum())) throw new Error(`no quorum:\n${side.logs()}`)
    return await use(side)
  } finally {
    await side.stop()
  }
}

/** Ends before a command at which Ceph's monitor aborts. */
const play = async (side: Side, name: string): Promise<readonly string[]> => {
  const outcomes: string[] = []
  for (const exchange of readTranscript(name)) {
    // The cast is safe: each command of a transcript has a prefix.
    const step = { format: '', ...exchange.command } as Step
    const { code, text, data } = await side.run(step, Buffer.from(inputOf(exchange) ?? '', 'latin1'))
    if (code === NO_REPLY) break
    outcomes.push(outcome(code, text, data))
  }
  return outcomes
}

/** The newest values, in base64, after a transcript that creates pools of each kind, and after a new file system. */
const storedMaps = async (side: Side): Promise<Readonly<Record<string, string | undefined>>> => {
  await play(side, 'erasure')
  for (const pool of ['metadata', 'data']) await side.run({ prefix: 'osd pool create', pool, pg_num: 1 })
  await side.run({ prefix: 'fs new', fs_name: 'fs', metadata: 'metadata', data: 'data' })
  await side.run({ prefix: 'config-key set', key: 'barrier', val: '' })
  side.cluster.kill('a', 'SIGTERM')
  const kv = await right(openKv(join(side.cluster.dataDirectory('a'), 'store.db'), { create: false }))
  const store = copyOf(kv)
  await right(kv.close)
  const newest = (prefix: string, before = ''): string | undefined =>
    store.get(prefix, `${before}${store.u64(prefix, 'last_committed')}`)?.toString('base64')
  return {
    osdmap: newest('osdmap', 'full_'),
    monmap: newest('monmap'),
    mgrmap: newest('mgr'),
    fsmap: newest('mdsmap'),
    creatingPgs: store.get('osd_pg_creating', 'creating')?.toString('base64'),
  }
}

interface Change {
  readonly gone: readonly string[]
  readonly rows: readonly Option[]
  readonly later?: readonly Option[]
}

/** The row as JSON, without the fields that do not define the option and would only fill the table. */
const facts = ({ tags: _tags, seeAlso: _seeAlso, observed: _observed, ...row }: Option): string =>
  JSON.stringify(row)

/** Replaces the options of one release. The file has changes, so those of the next release are written anew too. */
const writeOptions = (release: string, captured: readonly Option[]): void => {
  // The casts are safe: test/standalone/ceph/config/option.test.ts checks both files.
  const first = JSON.parse(readFileSync('src/ceph/config/options.json', 'utf8')) as readonly Option[]
  const changes = JSON.parse(readFileSync(OPTIONS_FILE, 'utf8')) as Readonly<Record<string, Change>>
  const tableOf = (rows: readonly Option[]) => new Map(rows.map((row) => [row.name, facts(row)]))
  const known = tableOf(first)
  let before = new Map(known)
  const entries = Object.entries({ [release]: { gone: [], rows: [] }, ...changes }).map(
    ([number, change]: [string, Change]) => {
      for (const name of change.gone) known.delete(name)
      for (const [name, row] of tableOf(change.rows)) known.set(name, row)
      const now = number === release ? tableOf(captured) : new Map(known)
      const changed = [...now].flatMap(([name, row]) => (before.get(name) === row ? [] : [row]))
      const gone = [...before.keys()].filter((name) => !now.has(name))
      before = now
      const later = change.later === undefined ? '' : `,"later":[\n${change.later.map(facts).join(',\n')}\n]`
      return `"${number}":{"gone":${JSON.stringify(gone)},"rows":[\n${changed.join(',\n')}\n]${later}}`
    },
  )
  writeFileSync(OPTIONS_FILE, `{\n${entries.join(',\n')}\n}\n`)
}

const [release = ''] = process.argv.slice(2)
const ceph = requireRelease(release)
const commands = await withMonitor(ceph, async (side) => {
  const described = await side.json<Record<string, { readonly help: string }>>('get_command_descriptions')
  const script = join(import.meta.dirname, 'option-table.ts')
  const rows = execFileSync(process.execPath, [script, side.cluster.adminSocket('a')], { encoding: 'utf8' })
  writeOptions(release, JSON.parse(rows) as readonly Option[])
  return Object.values(described).map(({ help: _help, ...row }) => JSON.stringify(row))
})
const replies = await Array.fromAsync(
  transcriptNames(),
  async (name) => [name, await withMonitor(ceph, (side) => play(side, name))] as const,
)
const digests = replies.map(([name, outcomes]) => `"${name}":${JSON.stringify(outcomes.map(digestOf))}`)
const maps = JSON.stringify(await withMonitor(ceph, storedMaps))
mkdirSync('test/fixture/release', { recursive: true })
writeFileSync(`.cache/release-${release}.json`, JSON.stringify(Object.fromEntries(replies)))
writeFileSync(
  `test/fixture/release/${release}.json`,
  `{"version":"${ceph.version}",\n"commands":[\n${commands.join(',\n')}\n],\n"replies":{\n${digests.join(',\n')}\n},\n"maps":${maps}}\n`,
)
