/**
 * The verdict on a trace, as `make conformance` stores it beside the trace's files. The HTML report only displays the verdict, and does not
 * check anything itself.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { PathReporter } from 'io-ts/lib/PathReporter.js'

const Fields = t.record(t.string, t.unknown)

const Successor = t.readonly(
  t.type({ action: t.string, args: Fields, after: Fields, out: t.readonlyArray(Fields) }),
)

const Rejected = t.readonly(
  t.type({
    node: t.string,
    /** Line in its monitor's trace, from 0. */
    line: t.number,
    reason: t.string,
    successors: t.readonlyArray(Successor),
  }),
)

const Check = t.readonly(
  t.type({
    machine: t.keyof({ election: null, paxos: null }),
    verdict: t.keyof({ conforms: null, violates: null, outOfModel: null }),
    takenCount: t.number,
    fieldCount: t.number,
    /** Where the trace departs from the specification. Of several lines, any may be the wrong one. */
    rejected: t.readonlyArray(Rejected),
  }),
)

/** The result of a check of the whole trace, by TLC or by a replay through the handlers. */
const Conclusion = t.readonly(
  t.type({
    by: t.keyof({ tlc: null, handlers: null }),
    verdict: t.keyof({ conforms: null, violates: null, notChecked: null }),
    text: t.string,
  }),
)

/** The results of the checks, and how many lines each monitor's trace had when it was checked. */
const Verdict = t.readonly(
  t.intersection([
    t.type({ lines: t.record(t.string, t.number), checks: t.readonlyArray(Check) }),
    t.partial({ conclusion: Conclusion }),
  ]),
)

export type Check = t.TypeOf<typeof Check>
export type Conclusion = t.TypeOf<typeof Conclusion>
export type Verdict = t.TypeOf<typeof Verdict>

/** The name of the file beside the traces. */
export const VERDICT_FILE = 'verdict.json'

/** Parses the content of a verdict file. Errors: a description of the syntax or schema error. */
export const parseVerdict = (text: string): E.Either<string, Verdict> => {
  const json = E.tryCatch(
    () => JSON.parse(text) as unknown,
    () => 'it is not JSON',
  )
  if (E.isLeft(json)) return json
  const verdict = Verdict.decode(json.right)
  return E.isLeft(verdict) ? E.left(PathReporter.report(verdict).join('; ')) : verdict
}
