/** The files of a simulation in a cluster's directory, and the format of its plan. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { replaceFileSync } from '#io/os/replace-file.ts'
import { trySystemCall } from '#io/os/system-error.ts'

export const PLAN_FILE = 'simulation.json'
/** The first osdmap, for `ceph-mon --mkfs`. */
export const FIRST_MAP_FILE = 'simulation.osdmap'
export const SIMULATION_SOCKET = 'simulation.asok'

/** Incremented when the file's format changes. All earlier versions must stay readable. */
export const PLAN_VERSION = 1
const SECRET_MODE = 0o600

const PlannedOsd = t.readonly(
  t.type({
    id: t.number,
    /** The OSD's capacity. */
    bytes: t.number,
    /** Used bytes in addition to those of its PGs; negative if their data is compressed. */
    otherBytes: t.number,
    isStopped: t.boolean,
  }),
)
export type PlannedOsd = t.TypeOf<typeof PlannedOsd>

const Plan = t.readonly(
  t.intersection([
    t.type({
      version: t.literal(PLAN_VERSION),
      /** Hexadecimal; the keys of the OSDs are derived from it. */
      secret: t.string,
      /** The backfill rate of each OSD. */
      bytesPerSecond: t.number,
      osds: t.readonlyArray(PlannedOsd),
      /** Pool id → the bytes and objects of each PG. */
      pools: t.record(t.string, t.readonlyArray(t.readonly(t.tuple([t.number, t.number])))),
    }),
    t.partial({
      /** The source of the simulation's layout: `simulate N`, or `like` and a hash of the dumps. A start with another origin is refused. */
      origin: t.string,
    }),
  ]),
)
export type Plan = t.TypeOf<typeof Plan>

/** Reads and validates the simulation's plan file. Errors: a message for the user. */
export const readPlan = (directory: string): E.Either<string, Plan> => {
  const path = join(directory, PLAN_FILE)
  const text = trySystemCall(() => readFileSync(path, 'utf8'))
  const json = E.flatMap(text, (content) =>
    E.tryCatch(
      (): unknown => JSON.parse(content),
      () => 'it is not JSON',
    ),
  )
  return E.mapLeft((why: string) => `${path}: ${why}`)(
    E.flatMap(json, (value) =>
      E.mapLeft(() => `it is not a simulation of version ${PLAN_VERSION}`)(Plan.decode(value)),
    ),
  )
}

/** Replaces the plan file atomically: a kill leaves either the old file or the new one. Errors: a message for the user. */
export const writePlan = (directory: string, plan: Plan): E.Either<string, void> => {
  const path = join(directory, PLAN_FILE)
  return E.mapLeft((why: string) => `${path}: ${why}`)(
    trySystemCall(() => {
      replaceFileSync(path, JSON.stringify(plan), { mode: SECRET_MODE, flush: true })
    }),
  )
}
