/** Rehearsals on the dumps of test/fixture/whatif. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import {
  DUMP_NAMES,
  type Dumps,
  type Setting,
  type Snapshot,
  decodeSnapshot,
} from '../../../src/whatif/dumps.ts'
import { whatifResultJson } from '../../../src/whatif/json.ts'
import { type WhatifResult, evaluateWhatif } from '../../../src/whatif/evaluate.ts'
import { splitSteps } from '../../../src/whatif/step.ts'
import { fixture } from '../../fixture/fixture.ts'

const right = <A>(result: E.Either<string, A>): A =>
  E.isRight(result) ? result.right : assert.fail(result.left)

export const recordedDumps = (release = 16): Dumps =>
  Object.fromEntries(DUMP_NAMES.map((name) => [name, fixture(`whatif/${release}/${name}`)]))

export const recorded = (changes: Dumps = {}, release = 16): Snapshot =>
  right(decodeSnapshot({ ...recordedDumps(release), ...changes }))

interface Asked {
  readonly snapshot?: Snapshot
  readonly input?: Buffer
  readonly settings?: readonly Setting[]
}

export const attempted = (
  line: string,
  { snapshot = recorded(), input = Buffer.alloc(0), settings = [] }: Asked = {},
): E.Either<string, WhatifResult> =>
  E.flatMap(splitSteps(line.split(' ')), (steps) =>
    evaluateWhatif(snapshot, { steps, input, settings, now: 1e12 }),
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
