/**
 * For each PG of a pool, the highest min_last_epoch_clean reported for the PG. Every beacon changes a few dozen of up to 65,536
 * entries, so the table is kept in chunks, and a change copies only the chunks that it touches.
 */
const CHUNK_LENGTH = 64

/** Indexed by PG seed / CHUNK_LENGTH: the epochs of that chunk's PGs; 0 for a PG without a report. */
export type CleanEpochs = readonly (readonly number[] | undefined)[]

/** Records that the PGs with `seeds` were clean in `epoch`. A newer epoch that another OSD has reported is kept. */
export const withCleanPgs = (epochs: CleanEpochs, seeds: readonly number[], epoch: number): CleanEpochs => {
  const chunks = epochs.slice()
  // The chunks that this call has already copied, and may therefore modify.
  const copiedChunks = new Map<number, number[]>()
  for (const seed of seeds) {
    const chunkIndex = Math.floor(seed / CHUNK_LENGTH)
    let chunk = copiedChunks.get(chunkIndex)
    if (chunk === undefined) {
      chunk = epochs[chunkIndex]?.slice() ?? new Array<number>(CHUNK_LENGTH).fill(0)
      copiedChunks.set(chunkIndex, chunk)
      chunks[chunkIndex] = chunk
    }
    chunk[seed % CHUNK_LENGTH] = Math.max(epoch, chunk[seed % CHUNK_LENGTH] ?? 0)
  }
  return chunks
}

/** The lowest epoch among the first `count` PGs; 0 when one of them has no report. */
export const lowestCleanEpoch = (epochs: CleanEpochs, count: number): number => {
  let lowest = Infinity
  for (let start = 0; start < count; start += CHUNK_LENGTH) {
    const chunk = epochs[start / CHUNK_LENGTH]
    if (chunk === undefined) return 0
    const end = Math.min(CHUNK_LENGTH, count - start)
    for (let i = 0; i < end; i++) lowest = Math.min(lowest, chunk[i] ?? 0)
  }
  return lowest
}

/** How many of the first `count` PGs have no report. */
export const countUnreported = (epochs: CleanEpochs, count: number): number => {
  let unreported = 0
  for (let start = 0; start < count; start += CHUNK_LENGTH) {
    const chunk = epochs[start / CHUNK_LENGTH]
    const end = Math.min(CHUNK_LENGTH, count - start)
    for (let i = 0; i < end; i++) if ((chunk?.[i] ?? 0) === 0) unreported++
  }
  return unreported
}
