/**
 * `make thrash`: monitors, OSDs, metadata servers and whole sites fail, while real clients check their data. It fails on a wrong read, a
 * daemon that exits, a request that hangs, a healthy metadata server that is replaced, or a cluster that does not recover.
 * With `--ceph-mon`, it also fails on a round that is worse than under Ceph's monitors. `--help` lists the options, and round.ts describes a round.
 */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ISOLATED } from '../harness/real/network.ts'
import { makeGuest } from './guest.ts'
import { unmetNeed } from './needs.ts'
import { decode } from './observe.ts'
import { parseOptions } from './options.ts'
import { fetchRadosTest } from './rados-test.ts'
import { compare, Result, type Runner } from './result.ts'

const given = process.argv.slice(2)
const { release, layouts, seed, monitors, cephMon } = parseOptions(given)
const need = unmetNeed(release)
if (need !== undefined) {
  console.error(`make thrash needs ${need}`)
  process.exit(2)
}
makeGuest()
await fetchRadosTest()
const args = [...given, ...(given.includes('--seed') ? [] : ['--seed', String(seed)])]
console.log(`seed ${seed}`)

const quoted = (more: readonly string[]): string => `make thrash ARGS="${[...args, ...more].join(' ')}"`

/** Thrashes one new cluster until a round fails. Later options replace earlier ones. */
const runCluster = (layout: string, more: readonly string[]): readonly Result[] => {
  const directory = mkdtempSync(join(tmpdir(), 'thrash-'))
  const path = join(directory, 'rounds.ndjson')
  writeFileSync(path, '')
  const run = [process.execPath, ...process.execArgv, join(import.meta.dirname, 'run.ts'), layout, path]
  // With the signal, the cluster also ends if this process is killed.
  const { status } = spawnSync(
    'setpriv',
    ['--pdeathsig=KILL', 'unshare', ...ISOLATED, ...run, ...args, ...more],
    {
      stdio: 'inherit',
      env: { ...process.env, TMPDIR: directory },
    },
  )
  const lines = readFileSync(path, 'utf8').split('\n').slice(0, -1)
  const results = lines.map((line) => decode(Result, JSON.parse(line)))
  if (status === 0) {
    rmSync(directory, { recursive: true })
    return results
  }
  console.log(`The logs, recordings and stores are in ${directory}.`)
  const failed = results.find(({ outcome }) => typeof outcome === 'string')
  if (failed === undefined) process.exit(1)
  const again = more.length > 0 ? more : ['--from-round', String(failed.round)]
  console.log(`To repeat ${layout}: ${quoted(again)}`)
  return results
}

/** After a round that has failed, the others get a new cluster. */
const runnerOf =
  (layout: string): Runner =>
  (kind, rounds) => {
    if (rounds.length === 0) return []
    const results = runCluster(layout, [
      '--monitors',
      kind === 'ours' ? monitors : kind,
      '--rounds',
      rounds.join(),
    ])
    return [...results, ...runnerOf(layout)(kind, rounds.slice(results.length))]
  }

for (const layout of layouts) {
  const results = runCluster(layout, [])
  const faults = cephMon ? compare(results, runnerOf(layout), console.log) : []
  for (const fault of faults) console.log(`FAILED with seed ${seed}, ${layout}: ${fault}`)
  if (faults.length > 0 || results.some(({ outcome }) => typeof outcome === 'string')) process.exit(1)
}
