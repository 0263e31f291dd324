/**
 * `osd utilization`: how evenly PGs are distributed over OSDs. A PG counts once for each of its OSDs.
 *
 * Units: 32-bit floats, as in Ceph.
 * Source: ceph src/osd/OSDMap.cc OSDMap::summarize_mapping_stats.
 */
import { jsonFloat, printGeneral } from '#base/json.ts'
import { mapWorkResult, type Work } from '#base/work.ts'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { osdIds, osdIsIn, osdIsUp, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import { serviceCommand } from '#service/command/command.ts'
import { longReply } from '#service/command/long-reply.ts'
import { formatted, output } from '#service/command/reply.ts'
import { cacheReplyPerMap } from '../epoch-map.ts'

export const osdUtilization = serviceCommand({
  service: 'osdmap',
  signature: 'osd utilization',
  help: 'get basic pg distribution stats',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) => {
    const { map } = services.osdmap
    return cacheReplyPerMap(map, command, () =>
      longReply(
        mapWorkResult(countPgsByOsd(map), (counts) => {
          const utilization = computeUtilization(map, counts)
          if (utilization === undefined) return output('')
          const { average, deviation, expected, least, most } = utilization
          const printLoad = (name: string, { osd, pgs }: OsdLoad): string =>
            `${name} osd.${osd} with ${pgs} pgs (${printShare(pgs, average)} * mean)\n`
          return formatted(
            command,
            () => ({
              avg_pgs: jsonFloat(average),
              std_dev: jsonFloat(deviation),
              expected_baseline_std_dev: jsonFloat(expected),
              min_osd: least.osd,
              min_osd_pgs: least.pgs,
              max_osd: most.osd,
              max_osd_pgs: most.pgs,
            }),
            () =>
              `avg ${printGeneral(average)}\n` +
              `stddev ${printGeneral(deviation)} (expected baseline ${printGeneral(expected)})\n` +
              printLoad('min', least) +
              printLoad('max', most),
          )
        }),
      ),
    )
  },
})

interface OsdLoad {
  readonly osd: number
  readonly pgs: number
}

interface Utilization {
  readonly average: number
  readonly deviation: number
  /** The standard deviation to expect if PGs were placed uniformly at random. */
  readonly expected: number
  readonly least: OsdLoad
  readonly most: OsdLoad
}

/** Computes the distribution statistics from the PG count of each OSD. Returns undefined if no OSD is up and in. */
const computeUtilization = (map: OsdMap, counts: ReadonlyMap<number, number>): Utilization | undefined => {
  const loads = osdIds(map)
    .filter((osd) => osdIsUp(map, osd) && osdIsIn(map, osd))
    .map((osd): OsdLoad => ({ osd, pgs: counts.get(osd) ?? 0 }))
  const [first] = loads
  if (first === undefined) return undefined
  const replicaCount = [...map.pools.values()].reduce((sum, { pgNum, size }) => sum + pgNum * size, 0)
  const average = Math.fround(replicaCount / loads.length)
  const sumOfSquares = loads.reduce((sum, { pgs }) => {
    const difference = Math.fround(pgs - average)
    return Math.fround(sum + Math.fround(difference * difference))
  }, 0)
  return {
    average,
    deviation: Math.fround(Math.sqrt(Math.fround(sumOfSquares / loads.length))),
    expected: Math.fround(Math.sqrt(average * (1 - 1 / loads.length))),
    least: loads.reduce((least, load) => (load.pgs < least.pgs ? load : least), first),
    most: loads.reduce((most, load) => (load.pgs > most.pgs ? load : most), first),
  }
}

function* countPgsByOsd(map: OsdMap): Work<ReadonlyMap<number, number>> {
  const counts = new Map<number, number>()
  for (const [pool, { pgNum }] of map.pools)
    for (let seed = 0; seed < pgNum; seed++) {
      for (const osd of placementOf(map, pgKey({ pool, seed })).up)
        counts.set(osd, (counts.get(osd) ?? 0) + 1)
      yield 1
    }
  return counts
}

// Formats a PG count as a multiple of the average. Ceph prints 0/0 as `-nan`.
const printShare = (pgs: number, average: number): string =>
  average === 0 ? '-nan' : printGeneral(Math.fround(pgs / average))
