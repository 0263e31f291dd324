/** A disk whose writes or fsyncs fail while clients write. Its monitor must exit, and send nothing that depends on them. */
import type { FaultRun } from './fault-run.ts'
import type { Monitor } from './system/monitor.ts'

export interface DiskFailure {
  readonly how: 'isFull' | 'failsSyncs'
  /** The writes before the first one that may fail. */
  readonly goodWrites: number
  /** An election writes other keys than a commit does. */
  readonly isElecting: boolean
}

const FAILING_MS_MAX = 10_000

/** Returns why the victim has exited, and starts it again. */
export const failDisk = async (
  run: FaultRun,
  victim: Monitor,
  { how, goodWrites, isElecting }: DiskFailure,
): Promise<string | undefined> => {
  const { cluster, random } = run
  const { disk } = victim
  disk[how] = true
  disk.goodWrites = goodWrites
  if (isElecting) cluster.admin.at(victim).tell('quorum enter')
  for (const endMs = cluster.now + FAILING_MS_MAX; victim.up && cluster.now < endMs;) await run.write(20)
  disk[how] = false
  const { exited } = victim
  if (!victim.up && random.chance(0.5)) disk.losePower(random)
  run.start(victim)
  return exited
}
