/**
 * Reads and validates `manifest.json`, which lists the TLC models and their expected results.
 *
 * The expectations keep a model from passing vacuously: the number of distinct states must match, actions must fire, witness states
 * must be reached, and injected bugs must be found.
 */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { PathReporter } from 'io-ts/lib/PathReporter.js'

/** The directory of the specifications and their models. The built program has those that it needs beside the page that shows them. */
export const SPEC = join(
  import.meta.dirname,
  import.meta.filename.endsWith('.ts') ? '../../spec' : '../report',
)

const Constants = t.record(t.string, t.string)

const Model = t.intersection([
  t.type({
    /** The name on the command line. */
    name: t.string,
    /** The file names of the root module and of its TLC configuration, in `spec/`. */
    module: t.string,
    config: t.string,
    tier: t.keyof({ check: null, everyday: null, nightly: null }),
    /** `ok`, or the one property that has to fail. */
    expect: t.union([t.literal('ok'), t.type({ violates: t.string })]),
    /** What the model covers, or the bug that it contains; one sentence. */
    about: t.string,
  }),
  t.partial({
    /** The exact number of distinct states that TLC must find; only for complete runs. */
    distinct: t.number,
    /** Every one of these actions must produce a state. */
    actions: t.array(t.string),
    /** The time limit for a model that is too large to check exhaustively. TLC must find no violation before it is stopped. */
    stopAfterMinutes: t.number,
    constants: Constants,
    /** Invariants to check instead of the configuration's invariants and properties. */
    invariants: t.array(t.string),
    /** Liveness properties to check instead of the configuration's invariants and properties. TLC then runs with one worker. */
    properties: t.array(t.string),
    /** Replaces the configuration's SPECIFICATION formula, for example with one that has the fairness conditions for liveness. */
    specification: t.string,
    /** Invariants that must each fail in some state, which shows that state to be reachable. `Reachability` prints those that fail. */
    witnesses: t.array(t.string),
  }),
])

export type Model = t.TypeOf<typeof Model>

const Manifest = t.type({ models: t.array(Model) })

/** Reads the models from `spec/manifest.json`. Errors: a message that lists the schema violations. */
export const readManifest = async (): Promise<E.Either<string, readonly Model[]>> => {
  const text = await readFile(join(SPEC, 'manifest.json'), 'utf8')
  const decoded = Manifest.decode(JSON.parse(text))
  return E.isLeft(decoded) ? E.left(PathReporter.report(decoded).join('\n')) : E.right(decoded.right.models)
}
