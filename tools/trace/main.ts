/**
 * Records the traces of three monitors that run as if on three machines: each has its own network namespace, time of day and monotonic
 * clock. Tracing is switched on while they run. Clients write about once a second and read, monitors are killed and links are cut, and at
 * the end the files are copied from the running monitors, for `monclave check-traces`. Needs root.
 */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Command, InvalidArgumentError } from 'commander'
import type { Client } from '#toolkit/library/client.ts'
import { dropPackets, ISOLATED, passPackets } from '../harness/real/network.ts'
import { Machines, NAMES } from './machines.ts'

const WRITE_INTERVAL_MS = 1000
const FAULT_INTERVAL_MS_MAX = 60_000

const parseSeconds = (text: string): number => {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('It is not a number of seconds.')
  return Number(text)
}

const program = new Command()
  .argument('<directory>', 'gets the traces')
  .option(
    '--untraced <seconds>',
    'how long the cluster runs before tracing is switched on',
    parseSeconds,
    600,
  )
  .option('--traced <seconds>', 'how long it runs after that', parseSeconds, 3600)
  .option('--program <path...>', 'ceph-mon of mon.a, mon.b and mon.c, or one for all', [
    resolve('bin/ceph-mon'),
  ])
  .parse()
const options = program.opts<{ untraced: number; traced: number; program: string[] }>()

/** Lasts as long as `meanwhile`. */
type Fault = (machines: Machines, meanwhile: () => Promise<void>) => Promise<void>

const kill =
  (...ranks: number[]): Fault =>
  async (machines, meanwhile) => {
    await machines.kill(ranks)
    await meanwhile()
    for (const rank of ranks) machines.boot(rank)
  }

const cut =
  (rank: number, others: readonly number[]): Fault =>
  async (_, meanwhile) => {
    dropPackets(rank, others)
    for (const other of others) dropPackets(other, [rank])
    await meanwhile()
    for (const member of NAMES.keys()) passPackets(member)
  }

const FAULTS = Object.entries({
  'mon.a is killed': kill(0),
  'mon.a is cut off': cut(0, [1, 2]),
  'mon.c is killed': kill(2),
  'the link between mon.a and mon.b is cut': cut(0, [1]),
  'all monitors are killed': kill(0, 1, 2),
  'mon.c is cut off': cut(2, [0, 1]),
  'mon.a and mon.b are killed': kill(0, 1),
})
/** Even the shortest run has a kill and a partition. */
const FAULTS_MIN = 2

const useCluster = async (client: Client, index: number, signal: AbortSignal): Promise<void> => {
  for (let round = 0; !signal.aborted; round++) {
    const pause = sleep(WRITE_INTERVAL_MS)
    if (round % NAMES.length === index) await client.command('config-key set', { key: 'k', val: `${round}` })
    await client.command('config-key get', { key: 'k' })
    await pause
  }
}

const injectFaults = async (machines: Machines, ms: number): Promise<void> => {
  const intervalMs = Math.min(FAULT_INTERVAL_MS_MAX, ms / FAULTS_MIN)
  const startMs = performance.now()
  for (let count = 0; ;)
    for (const [title, fault] of FAULTS) {
      const elapsedMs = performance.now() - startMs
      if (count++ >= FAULTS_MIN && elapsedMs >= ms) return
      await sleep(intervalMs / 2)
      console.log(`${Math.round((performance.now() - startMs) / 1000)} s: ${title}`)
      await fault(machines, () => sleep(intervalMs / 3))
      await machines.quorum()
    }
}

const record = async (target: string): Promise<void> => {
  const directory = mkdtempSync(join(tmpdir(), 'machines-'))
  console.log(`the cluster is in ${directory}`)
  const machines = new Machines(directory, options.program)
  for (const rank of NAMES.keys()) machines.boot(rank)
  await machines.quorum()
  const admin = await machines.connect(0)
  await admin.command('config-key set', { key: 'k', val: '' })
  const end = new AbortController()
  const clients = NAMES.map(async (_, rank) => useCluster(await machines.connect(rank), rank, end.signal))
  await sleep(1000 * options.untraced)
  await admin.command('config set', { who: 'mon', name: 'monclave_tracing', value: 'true' })
  await injectFaults(machines, 1000 * options.traced)
  await admin.command('config-key set', { key: 'k', val: 'last' })
  machines.copyTraces(target)
  end.abort()
  await Promise.all(clients)
  await machines.kill([...NAMES.keys()])
  rmSync(directory, { recursive: true })
  console.log(`the traces are in ${target}`)
}

if (process.pid === 1) {
  await record(program.args.join())
  process.exit(0)
}
const self = [process.execPath, ...process.execArgv, ...process.argv.slice(1)]
// With the signal, the cluster also ends if this process is killed.
process.exitCode =
  spawnSync('setpriv', ['--pdeathsig=KILL', 'unshare', ...ISOLATED, ...self], { stdio: 'inherit' }).status ??
  1
