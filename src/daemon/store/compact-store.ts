/** Compacts the store of a running monitor, at the operator's request. */
import * as E from 'fp-ts/lib/Either.js'
import { describeStoreError } from '#ceph/store/store-error.ts'
import { awakeMs } from '#io/os/clock.ts'
import type { DiskMeter } from '#io/os/disk-usage.ts'
import type { MonitorSetup } from '../setup.ts'

export const compactStore = async (
  { kv, logger }: Pick<MonitorSetup, 'kv' | 'logger'>,
  disk: DiskMeter,
): Promise<void> => {
  const startedMs = awakeMs()
  const compacted = await kv.compact()
  disk.storeChanged()
  const message = E.isRight(compacted)
    ? `finished manual compaction in ${Math.round(awakeMs() - startedMs) / 1000} seconds`
    : `manual compaction failed: ${describeStoreError(compacted.left)}`
  logger.log('mon', 1, message)
}
