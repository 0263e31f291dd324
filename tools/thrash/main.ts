/**
 * `make thrash`: monitors, OSDs, metadata servers and whole sites fail, while real clients check their data. It fails on a wrong read, a
 * daemon that exits, a request that hangs, a healthy metadata server that is replaced, or a cluster that does not recover.
 * `--help` lists the options, and run.ts describes a round.
 */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ISOLATED } from '../harness/real/network.ts'
import { makeGuest } from './guest.ts'
import { unmetNeed } from './needs.ts'
import { parseOptions } from './options.ts'
import { fetchRadosTest } from './rados-test.ts'

const given = process.argv.slice(2)
const { release, layouts, seed } = parseOptions(given)
const need = unmetNeed(release)
if (need !== undefined) {
  console.error(`make thrash needs ${need}`)
  process.exit(2)
}
makeGuest()
await fetchRadosTest()
const args = [...given, ...(given.includes('--seed') ? [] : ['--seed', String(seed)])]
console.log(`seed ${seed}`)
for (const layout of layouts) {
  const directory = mkdtempSync(join(tmpdir(), 'thrash-'))
  const run = [process.execPath, ...process.execArgv, join(import.meta.dirname, 'run.ts'), layout, ...args]
  // With the signal, the cluster also ends if this process is killed.
  const { status } = spawnSync('setpriv', ['--pdeathsig=KILL', 'unshare', ...ISOLATED, ...run], {
    stdio: 'inherit',
    env: { ...process.env, TMPDIR: directory },
  })
  if (status !== 0) {
    console.log(`The logs and stores are in ${directory}. To repeat: make thrash ARGS="${args.join(' ')}"`)
    process.exit(1)
  }
  rmSync(directory, { recursive: true })
}
