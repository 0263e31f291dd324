/** Rehearsals on the dumps of test/fixture/whatif. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { fixture } from '#test/fixture/fixture.ts'
import { readInputs } from '#toolkit/launch/input-files.ts'
import { DUMP_NAMES, type Dumps, type Snapshot, decodeSnapshot } from '#toolkit/whatif/dumps.ts'
import { type WhatifRequest, type WhatifResult, evaluateWhatif } from '#toolkit/whatif/evaluate.ts'
import { monMapOfDump } from '#toolkit/whatif/input/monmap-json.ts'
import { decodeInputs } from '#toolkit/whatif/input/snapshot.ts'
import { whatifResultJson } from '#toolkit/whatif/json.ts'
import { NO_PG_STAT, PG_STATES, type PgStat } from '#toolkit/whatif/statistics.ts'
import { splitSteps } from '#toolkit/whatif/step.ts'

export const right = <A>(result: E.Either<string, A>): A =>
  E.isRight(result) ? result.right : assert.fail(result.left)

export const recordedDumps = (release = 16): Dumps =>
  Object.fromEntries(
    [...DUMP_NAMES, 'osd-config.json'].map((name) => [name, fixture(`whatif/${release}/${name}`)]),
  )

export const recorded = (changes: Dumps = {}, release = 16): Snapshot =>
  right(decodeSnapshot({ ...recordedDumps(release), ...changes }))

export const wrong = (result: E.Either<string, unknown>): string =>
  E.isLeft(result) ? result.left : assert.fail('it was accepted')

/** The cluster of test/fixture/whatif/recovering, from some of its files. */
export const recovering = (...names: readonly string[]): Snapshot =>
  right(decodeInputs(right(readInputs(names.map((name) => `test/fixture/whatif/recovering/${name}`)))))

export interface Asked extends Partial<WhatifRequest> {
  readonly snapshot?: Snapshot
}

export const attempted = (
  line: string,
  { snapshot = recorded(), input = Buffer.alloc(0), settings = [], ...rest }: Asked = {},
): E.Either<string, WhatifResult> =>
  E.flatMap(splitSteps(line.split(' ')), (steps) =>
    evaluateWhatif(snapshot, { steps, input, settings, now: 1e12, ...rest }),
  )

export const rehearsed = (line: string, asked?: Asked): WhatifResult => right(attempted(line, asked))

/** The prediction as `-f json` prints it. */
export const predicted = (line: string, asked?: Asked) => {
  const { prediction, steps } = whatifResultJson(rehearsed(line, asked))
  assert.ok(prediction !== null, steps.at(-1)?.text)
  const pool = (name: string) => prediction.pools.find((one) => one.name === name) ?? assert.fail(name)
  const checks = prediction.health.map(({ change, code }) => `${change} ${code}`)
  return { ...prediction, pool, checks }
}

/** The cluster when `line` has been carried out and all PGs are clean. Each PG has 1 MB. */
export const settled = (line: string, asked: Asked = {}): Snapshot => {
  const { snapshot, prediction, replies } = rehearsed(line, asked)
  const { map } = prediction ?? assert.fail(replies.at(-1)?.reply.text)
  const stat = {
    ...NO_PG_STAT,
    isKnown: true,
    objects: 10,
    bytes: 1e6,
    state: PG_STATES.active | PG_STATES.clean,
  }
  const pgs = new Map(
    [...map.pools].map(([id, { pgNum }]) => [
      id,
      new Map(Array.from({ length: pgNum }, (_, seed) => [seed, stat])),
    ]),
  )
  return { ...snapshot, map, statistics: { ...snapshot.statistics!, pgs, allocated: new Map() } }
}

const NO_ERASURE = 'osd pool rm erasure erasure --yes-i-really-really-mean-it'
const NO_POOLS = `${NO_ERASURE} then osd pool rm device_health_metrics device_health_metrics --yes-i-really-really-mean-it`
export const CLEAR = /^available$/

export const judged = (line: string, expected: RegExp, asked?: Asked): void => {
  const { verdict, findings } = predicted(line, asked)
  assert.match([verdict, ...findings.map(({ reason }) => reason)].join('; '), expected)
}

/** Only the pool with three replicas on different hosts. */
export const replicated = (more = 'osd stat'): Snapshot => settled(`${NO_POOLS} then ${more}`)

export const withStats = (snapshot: Snapshot, change: Partial<PgStat>): Snapshot => {
  const pgs = [...snapshot.statistics!.pgs].map(
    ([id, stats]) => [id, new Map([...stats].map(([seed, stat]) => [seed, { ...stat, ...change }]))] as const,
  )
  return { ...snapshot, statistics: { ...snapshot.statistics!, pgs: new Map(pgs) } }
}

export const withMonitors = (
  snapshot: Snapshot,
  names: readonly string[],
  locations: readonly string[] = [],
): Snapshot => {
  const mons = names.map((name, i) => ({
    name,
    addr: `192.0.2.${i + 1}:6789/0`,
    crush_location: locations[i] ?? '',
  }))
  return { ...snapshot, quorum: names, monmap: monMapOfDump({ epoch: 1, fsid: snapshot.map.fsid, mons }) }
}
