/**
 * `make bench ARGS="--rows library"`: measures how long `startCluster` takes until its quorum replies, and `stop` until all monitors
 * have exited. The first cluster of a program needs new processes or threads; each later one reuses those of the one
 * before.
 */
import { awakeMs } from '#io/os/clock.ts'
import { startCluster } from '#toolkit/library/monclave.ts'
import { median } from '../harness/median.ts'

const ROUNDS = 7

for (const [monitors, inProcess] of [1, 3, 5].flatMap((count) => [
  [count, false] as const,
  [count, true] as const,
])) {
  const times: { readonly start: number; readonly stop: number }[] = []
  for (let round = 0; round < ROUNDS; round++) {
    const began = awakeMs()
    const cluster = await startCluster({ monitors, inProcess })
    const started = awakeMs()
    await cluster.stop()
    times.push({ start: Math.round(started - began), stop: Math.round(awakeMs() - started) })
  }
  const [first, ...next] = times
  const start = median(next.map((time) => time.start))
  const stop = median(next.map((time) => time.stop))
  const where = inProcess ? 'threads' : 'processes'
  console.log(
    `${monitors} monitors in ${where}: the first cluster is there after ${first?.start ?? NaN} ms, the next after ${start} ms ` +
      `and gone in ${stop} ms (median of ${next.length})`,
  )
}
