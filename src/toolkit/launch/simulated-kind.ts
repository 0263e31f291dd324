/** Builds the files and options that `--simulate` and `--like` add to a new cluster. */
import * as E from 'fp-ts/lib/Either.js'
import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { RELEASE, releaseName, releaseOfName } from '#ceph/codec/type/release.ts'
import { countOsds } from '#ceph/map/osd-map/osd-map.ts'
import { NEWEST_TESTED_RELEASE } from '#ceph/map/release.ts'
import { osdCountError, generatedLayout, type Layout } from '../simulation/layout.ts'
import { layoutFromSnapshot } from '../simulation/like.ts'
import { readPlan } from '../simulation/plan.ts'
import type { InputFile } from '../whatif/input/parts.ts'
import { decodeInputs, NO_OSDMAP } from '../whatif/input/snapshot.ts'
import { type DaemonCounts, needsOsds, NO_REAL_OSDS } from './daemon/local-daemons.ts'
import { readInputs } from './input-files.ts'
import type { ClusterSpec } from './local-cluster.ts'
import type { Settings } from './setting/settings.ts'
import { hasSimulation, simulationFiles } from './simulation.ts'

export interface SimulationOptions {
  /** Number of simulated OSDs, in hosts and racks, with the pool `data`. They need Ceph's manager, and store no objects. */
  readonly simulate?: number | undefined
  /** A `ceph report`, or another input of `monclave whatif --from`: simulates the OSDs, pools and PGs of that cluster. */
  readonly like?: string | undefined
}

const SETTINGS: Settings = [
  // The simulation requests each pg_temp itself, so the monitors need not map all PGs for each epoch.
  ['mon_osd_prime_pg_temp', 'false'],
  // From release 17 on, the module devicehealth fails if it cannot store its database. Source: ceph src/pybind/mgr/mgr_module.py db.
  ['mgr_pool', 'false'],
]

const NO_DUMPS =
  'it contains no dumps; create them with monclave whatif --save or ceph report. Backups are not accepted because they contain keys and addresses'

/** The layout of the cluster that the files from `path` describe. `release` defaults to their release. */
const layoutOfFiles = (
  path: string,
  files: readonly InputFile[],
  release: number | undefined,
): E.Either<string, Layout> => {
  const snapshot = decodeInputs(files)
  if (E.isLeft(snapshot))
    return E.left(`--like ${snapshot.left === NO_OSDMAP ? `${path}: ${NO_DUMPS}` : snapshot.left}`)
  const problem = osdCountError(countOsds(snapshot.right.map))
  if (problem !== undefined) return E.left(`--like ${path}: ${problem}`)
  const dumpedRelease = Math.min(
    Math.max(snapshot.right.map.requireOsdRelease, RELEASE.pacific),
    NEWEST_TESTED_RELEASE,
  )
  return E.right(layoutFromSnapshot(snapshot.right, release ?? dumpedRelease))
}

const buildLayout = (
  { simulate = 0, like }: SimulationOptions,
  files: readonly InputFile[],
  release: string | undefined,
): E.Either<string, Layout> => {
  if (like !== undefined) return layoutOfFiles(like, files, releaseOfName(release ?? ''))
  const problem = osdCountError(simulate)
  return problem === undefined
    ? E.right(generatedLayout(simulate, releaseOfName(release ?? '') ?? RELEASE.pacific))
    : E.left(problem)
}

/** Identifies what a simulation is created from. Dumps are identified by a hash, because their directory may be overwritten. */
const computeOrigin = ({ simulate = 0, like }: SimulationOptions, files: readonly InputFile[]): string =>
  like === undefined
    ? `simulate ${simulate}`
    : `like ${files.reduce((hash, { bytes }) => hash.update(bytes), createHash('sha256')).digest('hex')}`

/** Checks that an existing cluster can be reused: it must be a simulation with the same origin; see `computeOrigin`. */
const checkExisting = (directory: string, origin: string): E.Either<string, void> => {
  if (!hasSimulation(directory))
    return E.left(
      `${directory} has a cluster already; a simulation needs a new one, so name another directory`,
    )
  return E.flatMap(readPlan(directory), (plan) =>
    plan.origin === origin
      ? E.right(undefined)
      : E.left(
          `${directory} has a different simulation; start it without --simulate and --like, or name another directory`,
        ),
  )
}

/** `kind`, with the files and options of a simulation if a new one is requested. Errors: a message for the user. */
export const withSimulation = (
  directory: string,
  kind: ClusterSpec,
  options: SimulationOptions,
  daemons: DaemonCounts,
): E.Either<string, ClusterSpec> => {
  const { simulate, like } = options
  if (simulate === undefined && like === undefined) return E.right(kind)
  if (simulate !== undefined && like !== undefined)
    return E.left('specify either a number of OSDs or a cluster to simulate, not both')
  if (needsOsds(daemons)) return E.left(NO_REAL_OSDS)
  if (daemons.mgr === 0) return E.left('a simulation needs a manager')
  const files = readInputs(like === undefined ? [] : [like])
  if (E.isLeft(files)) return E.left(`--like ${files.left}`)
  const origin = computeOrigin(options, files.right)
  if (existsSync(join(directory, 'monmap'))) return E.as(checkExisting(directory, origin), kind)
  return E.map((layout: Layout) => ({
    ...kind,
    release: releaseName(layout.map.requireOsdRelease),
    settings: [...SETTINGS, ...layout.settings, ...(kind.settings ?? [])],
    files: simulationFiles(layout, origin),
  }))(buildLayout(options, files.right, kind.release))
}
