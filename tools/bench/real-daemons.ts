/** Starts Ceph's own daemons beside a quorum of the benchmarks, with the code of the launcher. */
import * as E from 'fp-ts/lib/Either.js'
import { awakeMs } from '#io/os/clock.ts'
import { findPrograms } from '#toolkit/launch/ceph/ceph-programs.ts'
import { bringUpDaemons } from '#toolkit/launch/daemon/bring-up.ts'
import { plannedDaemons } from '#toolkit/launch/daemon/local-daemons.ts'
import { ProcessGroup } from '#toolkit/launch/process/process-group.ts'
import { type QuorumCluster, waitForQuorum } from '../harness/real/quorum-cluster.ts'

/** The lines of ceph.conf that these daemons need. */
export const DAEMON_SETTINGS = [
  'mgr data = $run_dir/mgr.$id',
  'osd data = $run_dir/osd.$id',
  'mds data = $run_dir/mds.$id',
  'osd pool default size = 3',
  'osd pool default min size = 0',
]
const STORE = { kind: 'bluestore', bytes: 10n << 30n } as const

const valueOf = <A>(result: E.Either<string, A>): A => {
  if (E.isLeft(result)) throw new Error(result.left)
  return result.right
}

/** Runs `use` when the cluster is healthy, and then stops the daemons. `say` gets the progress, with the time since `startedMs`. */
export const withDaemons = async <A>(
  cluster: QuorumCluster,
  counts: Parameters<typeof plannedDaemons>[1],
  { say, startedMs }: { readonly say: (text: string) => void; readonly startedMs: number },
  use: () => A | Promise<A>,
): Promise<A> => {
  const group = new ProcessGroup(say)
  try {
    const daemons = valueOf(plannedDaemons(cluster, counts))
    const programs = valueOf(await findPrograms(undefined, ['mgr', 'osd', 'mds']))
    const screen = { print: say, setStatus: () => undefined }
    const bringUpRest = bringUpDaemons(
      { launcher: { cluster, group }, screen, startedMs },
      { programs, daemons, store: STORE },
    )
    await waitForQuorum(cluster)
    say(`quorum after ${((awakeMs() - startedMs) / 1000).toFixed(1)} s`)
    valueOf(await bringUpRest())
    return await use()
  } finally {
    await group.stop()
  }
}
