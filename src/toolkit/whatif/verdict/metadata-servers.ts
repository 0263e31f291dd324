/**
 * Whether each rank of a file system finds an MDS when machines stop.
 *
 * Source: ceph src/mds/FSMap.cc FSMap::find_replacement_for, get_available_standby; src/mon/MDSMonitor.cc MDSMonitor::drop_mds.
 */
import { MDSMAP_FLAG } from '#ceph/map/fs-map/mds-map.ts'
import type { Snapshot } from '../dumps.ts'
import type { FsDump, Mds } from '../input/daemons-json.ts'
import { NOWHERE } from '../machines.ts'
import { countAtRisk, type Power } from '../power.ts'
import { doubt, type Finding, harm } from './finding.ts'

const STANDBY_REPLAY = 'up:standby-replay'

/** For each rank, the daemons that hold it or follow its journal. */
const ranksOf = ({
  info = {},
  flags = 0,
}: FsDump['filesystems'][number]['mdsmap']): readonly (readonly Mds[])[] => {
  const all = Object.values(info).filter(({ laggy_since: laggy }) => laggy === undefined)
  return all
    .filter(({ state }) => state !== STANDBY_REPLAY)
    .map((holder) =>
      (flags & MDSMAP_FLAG.NOT_JOINABLE) === 0 ? all.filter(({ rank }) => rank === holder.rank) : [holder],
    )
}

export const mdsFindings = ({ map, fsDump, fileSystems }: Snapshot, power: Power): readonly Finding[] => {
  if (power.off.size + power.areas.length === 0) return []
  // `fs new` tags the pools of a file system.
  const hasFileSystem =
    fileSystems === undefined
      ? [...map.pools.values()].some(({ applicationMetadata }) => applicationMetadata.has('cephfs'))
      : fileSystems.length > 0
  if (fsDump === undefined)
    return !hasFileSystem || power.areas.every(({ type }) => type === 'mon')
      ? []
      : [
          doubt(
            'the MDSs are unknown, and may stop too',
            'add `ceph fs dump -f json` or `ceph report` with --from',
          ),
        ]
  const runs = ({ name, laggy_since: laggy }: Mds): boolean =>
    laggy === undefined && !power.off.has(`mds.${name}`)
  let standbys = (fsDump.standbys ?? []).filter(runs)
  const outcomes = fsDump.filesystems.map(({ id, mdsmap }) => {
    const { flags = 0, fs_name: name = '' } = mdsmap
    const preference = ({ join_fscid: wanted = -1 }: Mds): number => (wanted === id ? 0 : wanted < 0 ? 1 : 2)
    const accepts = (mds: Mds): boolean =>
      (flags & MDSMAP_FLAG.NOT_JOINABLE) === 0 &&
      (preference(mds) < 2 || (flags & MDSMAP_FLAG.REFUSE_STANDBY_FOR_ANOTHER_FS) === 0)
    const ranks = ranksOf(mdsmap).map((daemons) => {
      if (daemons.some(runs)) return daemons.filter(runs)
      const taken = standbys
        .filter(accepts)
        .sort((a, b) => preference(a) - preference(b))
        .slice(0, 1)
      standbys = standbys.filter((mds) => !taken.includes(mds))
      return taken
    })
    return { name, ranks, accepts }
  })
  const involved = [...outcomes.flatMap(({ ranks }) => ranks.flat()), ...standbys]
  const placesOf = (daemons: readonly Mds[]) =>
    power.machines.places.filter(({ daemon }) => daemons.some(({ name }) => daemon === `mds.${name}`))
  return outcomes.flatMap(({ name, ranks, accepts }) => {
    if (ranks.some(({ length }) => length === 0))
      return harm(`file system ${name} loses an MDS, and no standby takes over`)
    const exposed = ranks.filter((daemons) => countAtRisk(placesOf(daemons), power) === daemons.length)
    const needed = Math.min(...exposed.map(({ length }) => length)) + standbys.filter(accepts).length
    return countAtRisk(placesOf(involved), power) < needed
      ? []
      : doubt(
          `file system ${name} depends on MDSs of unknown location`,
          `add \`ceph mds metadata\` with --from, or say where each runs with --mon mds.NAME=BUCKET or =${NOWHERE}`,
        )
  })
}
