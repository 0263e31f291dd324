/**
 * The plan of `make ci`, which test/README.md describes. Its results are in .cache/results; the exit code only says whether it has come to
 * its end. With `--untested` it runs nothing, lists the steps that have not passed on this source, and exits with 1 if there are any.
 */
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { cacheDirectories } from '#io/download/cache-directory.ts'
import { summary } from './execute.ts'
import { Checkout } from './history.ts'
import { ordered } from './order.ts'
import { Run } from './run.ts'
import { allSteps, MAKE_TEST } from './step.ts'

const DEADLINE_MINUTES = 55
const RESULTS = resolve('.cache/results')

const text = { type: 'string' } as const
/** `began` is in seconds since 1970, and `make-test` the exit code of that. The others say why the machine cannot run some steps. */
const { values } = parseArgs({
  options: {
    untested: { type: 'boolean' },
    ...{ began: text, 'make-test': text, 'no-tlc': text, 'no-ceph': text, 'no-containers': text },
  },
})
const isNightly = process.env['TIER'] === 'nightly'
const checkout = new Checkout('.', cacheDirectories('ci'))
const steps = allSteps(isNightly, values['no-tlc'] === undefined)

const print = (line: string): void => {
  process.stdout.write(`${line}\n`)
}

const listUntested = (): void => {
  const { hasPassed } = checkout.history()
  const names = [MAKE_TEST, ...steps.map(({ name }) => name)]
  const untested = names.filter((name) => !hasPassed(name))
  untested.forEach(print)
  print(`${untested.length} of ${names.length} steps have not passed on this source (${checkout.source})`)
  process.exitCode = untested.length > 0 ? 1 : 0
}

const deadlineMinutes = (): number => {
  const given = process.env['CI_MINUTES'] ?? ''
  if (given === '') return isNightly ? Infinity : DEADLINE_MINUTES
  if (!(Number(given) > 0)) throw new Error(`CI_MINUTES is '${given}': use a number above 0`)
  return Number(given)
}

const run = async (): Promise<void> => {
  const minutes = deadlineMinutes()
  const beganMs = values.began === undefined ? Date.now() : 1000 * Number(values.began)
  await checkout.record(MAKE_TEST, values['make-test'] === '0')
  const left = await new Run(ordered(steps, checkout.history()), {
    results: RESULTS,
    progress: () => (Date.now() - beganMs) / (60_000 * minutes),
    lacks: { tlc: values['no-tlc'], ceph: values['no-ceph'], containers: values['no-containers'] },
    print,
    record: (name, hasPassed) => checkout.record(name, hasPassed),
  }).untilDeadline()
  if (left.length === 0) return
  for (const { name, rank } of left) print(`left: ${name} (${rank})`)
  const note = `the deadline of ${minutes} minutes has left ${left.length} of ${steps.length} steps: see above, or make untested`
  summary('note', `${RESULTS}/left.json`, note)
}

if (values.untested === true) listUntested()
else await run()
