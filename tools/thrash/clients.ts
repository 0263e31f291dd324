/** The clients of a run together: whether their requests complete, and how long they wait. */
import { execFileSync } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { onHost } from '../harness/real/network.ts'
import type { Cluster } from './cluster.ts'
import { hostOfDaemon } from './layout.ts'
import { areAllPgs, osdDump } from './observe.ts'
import { waitForRequests } from './wait.ts'
import type { Workload } from './workload.ts'

const SAMPLE_MS = 1000

export class Clients {
  /** How often a request has hung after a merge of PGs. */
  hangsAfterMerges = 0
  private readonly cluster: Cluster
  private readonly workloads: readonly Workload[]
  private readonly say: (text: string) => void
  /** The last merge of each pool when the sessions were last reset. */
  private knownMerges: string | undefined

  constructor(cluster: Cluster, workloads: readonly Workload[], say: (text: string) => void) {
    this.cluster = cluster
    this.workloads = workloads
    this.say = say
  }

  private async pending(): Promise<readonly string[]> {
    const lists = this.workloads.map(async ({ name, pending }) =>
      (await pending()).map((text) => `${name}: ${text}`),
    )
    return (await Promise.all(lists)).flat()
  }

  /**
   * If PGs have merged since the last call, resets the clients' sessions with the OSDs. That removes their backoffs, and makes the clients
   * resend their requests. It changes no map, and so helps no PG and no daemon.
   *
   * An OSD drops a client's requests for a PG until the client has acknowledged its backoff. A merge during that time loses requests, under
   * any monitor, and the delayed replies of our clients make that likely; see test/findings/merge-loses-request.sh.
   */
  async forgetMerges(): Promise<boolean> {
    const { osds, pools } = await osdDump(this.cluster)
    const merges = JSON.stringify(pools.map(({ last_pg_merge_meta }) => last_pg_merge_meta))
    if (merges === this.knownMerges) return false
    this.knownMerges = merges
    for (const { osd, public_addrs } of osds)
      for (const { addr } of public_addrs.addrvec) {
        const args = ['--tcp', '--kill', 'state', 'established', 'src', addr]
        execFileSync(...onHost(hostOfDaemon(`osd.${osd}`), ['ss', args]), { stdio: 'ignore' })
      }
    return true
  }

  /** Waits twice, because the requests that are pending at first may have been answered before the last event. */
  async check(): Promise<void> {
    const resendAfterMerge = async (waiting: readonly string[]): Promise<void> => {
      if (!(await this.forgetMerges())) return
      this.hangsAfterMerges++
      this.say(`the sessions with the OSDs were reset, because a merge may have lost ${waiting.join(', ')}`)
    }
    const arePgsActive = () => areAllPgs(this.cluster, 'active')
    for (let pass = 0; pass < 2; pass++)
      await waitForRequests(() => this.pending(), arePgsActive, resendAfterMerge)
  }

  /** Resolves, once `task` has, to the longest time for which one request was seen pending. Units: seconds. */
  async longestWaitDuring(task: Promise<unknown>): Promise<number> {
    const isDone = task.then(() => true)
    let firstSeenMs = new Map<string, number>()
    let longestMs = 0
    while (!(await Promise.race([isDone, sleep(SAMPLE_MS, false)]))) {
      const [requests, nowMs, before] = [await this.pending(), performance.now(), firstSeenMs]
      firstSeenMs = new Map(requests.map((request) => [request, before.get(request) ?? nowMs]))
      longestMs = Math.max(longestMs, nowMs - Math.min(...firstSeenMs.values()))
    }
    return longestMs / 1000
  }
}
