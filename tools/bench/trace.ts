/**
 * `make bench ARGS="--rows trace"`: records a long trace of three real processes, and prints what it costs to replay it through the handlers.
 *
 *   node tools/bench/trace.ts [EVENTS]
 *
 * Clients write all the time, and every 100,000 events a monitor is killed and restarted. The trace stays in .cache/ and
 * is used again; 1,000,000 events are about 1 GB.
 */
import { spawnSync } from 'node:child_process'
import { createReadStream, existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { TRACE_SUFFIX } from '#consensus/trace/effect.ts'
import { startCluster } from '#toolkit/library/monclave.ts'

const EVENTS_PER_KILL = 100_000
const CLIENTS = 2
const WRITES_PER_ROUND = 200

/** Counts the lines of a file that grows. */
const lineCounter = (path: string): (() => Promise<number>) => {
  let [start, count] = [0, 0]
  return async () => {
    for await (const chunk of createReadStream(path, { start, encoding: 'latin1' })) {
      start += String(chunk).length
      count += String(chunk).split('\n').length - 1
    }
    return count
  }
}

const record = async (directory: string, events: number): Promise<void> => {
  const cluster = await startCluster({ options: { monclave_trace: join(directory, `$id${TRACE_SUFFIX}`) } })
  const counters = cluster.monitors.map((name) => lineCounter(join(directory, `${name}${TRACE_SUFFIX}`)))
  const write = async (count: number): Promise<void> => {
    const client = async (_: unknown, key: number): Promise<void> => {
      for (let at = 0; at < count; at++)
        await cluster.command('config-key set', { key: `k${key}`, val: `${at}` })
    }
    await Promise.all(Array.from({ length: CLIENTS }, client))
  }
  try {
    for (let [recorded, kills] = [0, 0]; recorded < events;) {
      await write(WRITES_PER_ROUND)
      recorded = (await Promise.all(counters.map((count) => count()))).reduce((sum, count) => sum + count)
      if (recorded < (kills + 0.5) * EVENTS_PER_KILL) continue
      const name = cluster.monitors[kills++ % cluster.monitors.length] ?? ''
      console.log(`${recorded} of ${events} events recorded; mon.${name} is killed and restarted`)
      await Promise.all([write(WRITES_PER_ROUND / 4), cluster.kill(name)])
      await cluster.start(name)
    }
  } finally {
    await cluster.stop()
  }
}

const events = Number(process.argv[2] ?? 1_000_000)
const cache = join(import.meta.dirname, '../../.cache')
const directory = join(cache, `trace-${events}`)
if (!Number.isInteger(events) || events <= 0) {
  console.error(`${process.argv[2] ?? ''}: not a number of events`)
  process.exit(1)
}
if (!existsSync(directory)) {
  const part = `${directory}.part`
  rmSync(part, { recursive: true, force: true })
  mkdirSync(part, { recursive: true })
  await record(part, events)
  renameSync(part, directory)
}
// Another process, whose time and memory are those of the check alone.
const monclave = join(import.meta.dirname, '../../bin/monclave')
process.exitCode =
  spawnSync(process.execPath, [monclave, 'check-traces', '--no-tlc', directory], { stdio: 'inherit' })
    .status ?? 1
