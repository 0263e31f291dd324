/** Runs `monclave` and its vault as an operator does. */
import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { openSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { median } from '#tools/harness/median.ts'
import { until } from '#tools/harness/real/daemons.ts'
import type { QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'

export const MONCLAVE = resolve(import.meta.dirname, '../../../bin/monclave')
/** With the keys of the gateway's user in data.test.ts. */
const env = { ...process.env, AWS_ACCESS_KEY_ID: 'key', AWS_SECRET_ACCESS_KEY: 'secret', no_proxy: '*' }

/** All output of a command that must end with `code`. */
export const monclave = (code: number, ...args: readonly string[]): string => {
  const { status, stdout, stderr } = spawnSync(MONCLAVE, args, { encoding: 'utf8', env, timeout: 60_000 })
  assert.equal(status, code, stdout + stderr)
  return stdout + stderr
}

export interface Vault {
  readonly key: string
  readonly args: readonly string[]
  readonly said: () => string
  /** Makes a key in the cluster, and waits until the vault has it, and so everything before it. */
  readonly catchUp: () => Promise<void>
  readonly kill: () => void
  /** Null while the vault runs. */
  readonly exitCode: () => number | null
}

export const startVault = (cluster: QuorumCluster, place: string, beforeStart?: () => void): Vault => {
  const [key, log] = [join(cluster.directory, 'vault.key'), join(cluster.directory, 'vault.log')]
  const keyring = join(cluster.directory, 'vault.keyring')
  cluster.ok(['auth', 'get', 'mon.', '-o', keyring])
  const recipient = monclave(0, 'vault', 'key', key).trim()
  const out = openSync(log, 'w')
  const args = ['vault', 'run', place, '-r', recipient, '-k', keyring, '-c', cluster.conf]
  beforeStart?.()
  const child = spawn(MONCLAVE, args, {
    env,
    stdio: ['ignore', out, out],
  })
  const said = (): string => readFileSync(log, 'utf8')
  let marks = 0
  return {
    key,
    args,
    said,
    kill: () => void child.kill('SIGKILL'),
    exitCode: () => child.exitCode,
    catchUp: async () => {
      await until('a base', () => said().includes('is up to date'), said, 40_000)
      cluster.ok(['auth', 'add', `client.mark${marks++}`])
      const count = cluster.ok(['auth', 'ls']).split('key: ').length - 1
      await until(
        `${count} keys`,
        () => monclave(0, 'vault', 'check', place, '--key', key).includes(` ${count} keys`),
        said,
        40_000,
      )
    },
  }
}

/** How often a disaster is repeated; `make check-cluster` sets 100. */
export const ROUNDS = Number(process.env['DISASTER_ROUNDS'] ?? 2)

/** Prints times. A busy machine slows every program, so only `make check-cluster`, which runs one test at a time, judges them. */
export const judgeTimes = (what: string, times: readonly number[], msMax: number): void => {
  const [usual, longest] = [median(times), Math.max(...times)]
  const spread = times.length > 1 ? `, at most ${longest.toFixed(0)} ms in ${times.length} rounds` : ''
  console.log(`      ${what}: ${usual.toFixed(0)} ms${spread}`)
  if (process.env['JUDGE_TIMES'] !== undefined)
    assert.ok(longest <= msMax, `${what} takes more than ${msMax} ms`)
}
