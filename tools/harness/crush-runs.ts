/** Counts how often CRUSH is run on `crush`: each run reads its tunables, and a cached placement does not. */
import type { CrushMap } from '#ceph/map/crush/crush-map.ts'
import { crushChunks } from '#ceph/map/osd-map/codec.ts'

export const crushRuns = (crush: CrushMap, run: () => void): number => {
  // Its encoding reads them too, once.
  crushChunks(crush)
  const { tunables } = crush
  const { chooseTotalTries } = tunables
  let count = 0
  Object.assign(crush, {
    tunables: {
      ...tunables,
      get chooseTotalTries() {
        count++
        return chooseTotalTries
      },
    },
  })
  run()
  Object.assign(crush, { tunables })
  return count
}
