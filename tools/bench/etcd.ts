/**
 * The rows of `make bench` that etcd has too, with the keys, values and numbers of clients of load.py and writers.py. Each row
 * gets a new cluster, whose data is on the same disk as the monitors'.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { longestGap } from '../harness/real/faults.ts'
import { EtcdCluster, MEMBERS } from './etcd-cluster.ts'
import { PROGRESS_MS, REST_MS, seconds, until, WATCHED_MS } from './failover.ts'
import { rateText } from './load.ts'
import type { Cell } from './report.ts'
import { monotonicMs } from './writers.ts'

const WARM_UP_WRITES = 2000
const WRITE_TIMEOUT_MS = 30_000
/** A write that was forwarded to a lost leader fails only after seconds. Clients retry sooner, so the gap is the cluster's. */
const RETRY_MS = 100
const PAUSE_MS = 5

type Measure = (cluster: EtcdCluster, durationS: number) => Promise<Cell>

/** The first client connects to the leader, and the others evenly to all members. */
const writes =
  (count: number): Measure =>
  async (cluster, durationS) => {
    const leader = await cluster.leader()
    const clients = Array.from({ length: count }, (_, i) => cluster.client((leader + i) % MEMBERS.length))
    const writeWhile = async (holds: (done: number) => boolean): Promise<readonly number[]> => {
      const latencies: number[] = []
      const loops = clients.map(async (client, id) => {
        for (let i = 0; holds(latencies.length); i++) {
          const sentMs = monotonicMs()
          if (!(await client.put(`bench/${id}`, `v${i}`, WRITE_TIMEOUT_MS)))
            throw new Error('a write to etcd has failed')
          latencies.push(monotonicMs() - sentMs)
        }
      })
      await Promise.all(loops)
      return latencies.sort((a, b) => a - b)
    }
    await writeWhile((done) => done < WARM_UP_WRITES)
    const beganMs = monotonicMs()
    const latencies = await writeWhile(() => monotonicMs() - beganMs < durationS * 1000)
    const perSecond = (1000 * latencies.length) / (monotonicMs() - beganMs)
    const [p50Ms = NaN, p99Ms = NaN] = [0.5, 0.99].map(
      (share) => latencies[Math.floor(share * latencies.length)],
    )
    return { text: rateText({ perSecond, p50Ms, p99Ms }), figure: perSecond }
  }

const gap =
  (victim: 'leader' | 'peon', signal: NodeJS.Signals): Measure =>
  async (cluster) => {
    const ackedMs: number[] = []
    const end = new AbortController()
    const writers = [...MEMBERS, ...MEMBERS].map(async (member, id) => {
      const client = cluster.client(member)
      for (let i = 0; !end.signal.aborted; i++) {
        if (await client.put(`gap/${id}`, String(i), RETRY_MS)) ackedMs.push(monotonicMs())
        await sleep(PAUSE_MS)
      }
    })
    try {
      await sleep(REST_MS)
      const leader = await cluster.leader()
      const fromMs = monotonicMs()
      cluster.kill(victim === 'leader' ? leader : (leader + 1) % MEMBERS.length, signal)
      await until('writes are acknowledged', () => (ackedMs.at(-1) ?? 0) > fromMs + WATCHED_MS + PROGRESS_MS)
      return seconds(longestGap(ackedMs, fromMs, monotonicMs()))
    } finally {
      end.abort()
      await Promise.all(writers)
    }
  }

/** The titles are those of the monitors' rows. */
export const ETCD_ROWS: readonly { readonly title: string; readonly measure: Measure }[] = [
  { title: 'writes, 1 client at the leader, warm', measure: writes(1) },
  { title: 'writes, 128 clients', measure: writes(128) },
  { title: 'leader killed', measure: gap('leader', 'SIGKILL') },
  { title: 'leader stopped (SIGSTOP)', measure: gap('leader', 'SIGSTOP') },
  { title: 'peon killed', measure: gap('peon', 'SIGKILL') },
]

/** Undefined if etcd has no such row. */
export const measureEtcd = async (
  port: number,
  title: string,
  durationS: number,
): Promise<Cell | undefined> => {
  const measure = ETCD_ROWS.find((row) => row.title === title)?.measure
  if (measure === undefined) return undefined
  const cluster = new EtcdCluster(port)
  try {
    for (const client of MEMBERS.map((member) => cluster.client(member)))
      await until(`etcd takes writes at the ports from ${port} on`, () => client.put('ready', '', REST_MS))
    return await measure(cluster, durationS)
  } finally {
    await cluster.stop()
  }
}
