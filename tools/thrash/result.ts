/** What a round has cost, and when that is worse than under Ceph's monitors. */
import * as t from 'io-ts'

const Measures = t.type({
  /** The longest wait of a client's request. */
  waitSeconds: t.number,
  /** From the last repair until the cluster is healthy. */
  recoverySeconds: t.number,
  epochs: t.number,
  /** The living daemons that were marked down or replaced. */
  evicted: t.array(t.string),
})
export type Measures = t.TypeOf<typeof Measures>

/** A round that has failed has the message for its outcome. */
export const Result = t.type({ round: t.number, title: t.string, outcome: t.union([Measures, t.string]) })
export type Result = t.TypeOf<typeof Result>
type Outcome = Result['outcome']

/**
 * Two runs of one round differ by the phases of Ceph's timers, so only more than `factor` times the control, plus `margin`, is worse. The
 * margin for epochs is their budget, which our monitors spend by design.
 */
const COLUMNS = [
  { name: 'wait (s)', of: ({ waitSeconds }: Measures) => waitSeconds, factor: 1.25, margin: 10 },
  { name: 'recovery (s)', of: ({ recoverySeconds }: Measures) => recoverySeconds, factor: 1.25, margin: 20 },
  { name: 'epochs', of: ({ epochs }: Measures) => epochs, factor: 2, margin: 500 },
  { name: 'living daemons down', of: ({ evicted }: Measures) => evicted.length, factor: 1, margin: 0 },
]

const worseColumns = (ours: Outcome, control: Outcome): readonly string[] =>
  typeof ours === 'string' || typeof control === 'string'
    ? []
    : COLUMNS.filter(({ of, factor, margin }) => of(ours) > factor * of(control) + margin).map(
        ({ name }) => name,
      )

/** One text for each measure, with the outcomes side by side. */
export const describe = (...outcomes: readonly Outcome[]): string =>
  COLUMNS.map(({ name, of }) => {
    const cells = outcomes.map((one) => (typeof one === 'string' ? 'failed' : of(one).toFixed(0)))
    return `${name} ${cells.join(' | ')}`
  }).join(', ')

/** Runs the given rounds, and returns their results in that order. */
export type Runner = (monitors: 'ours' | 'ceph', rounds: readonly number[]) => readonly Result[]

const REPEATS = 3
const WORSE_MAX = 1

/** Runs the rounds of `first` under Ceph's monitors, and repeats those that are worse with ours. Returns the faults. */
export const compare = (first: readonly Result[], run: Runner, print: (line: string) => void): string[] => {
  const faults: string[] = []
  const worse = new Map<number, number>()
  let ours = first
  for (let repeat = 1; ours.length > 0; repeat++) {
    const controls = run(
      'ceph',
      ours.map(({ round }) => round),
    )
    print(`Monclave | ceph-mon, run ${repeat}:`)
    const open = ours.filter(({ round, title, outcome }, index) => {
      const control = controls[index]?.outcome ?? 'not run'
      const columns = worseColumns(outcome, control)
      print(
        `  round ${round}: ${describe(outcome, control)}${columns.length > 0 ? ': worse' : ''} (${title})`,
      )
      const count = (worse.get(round) ?? 0) + Number(columns.length > 0)
      worse.set(round, count)
      if (typeof outcome === 'string')
        faults.push(`round ${round} fails${typeof control === 'string' ? ' under both' : ''}: ${outcome}`)
      else if (count > WORSE_MAX)
        faults.push(`round ${round} is worse in ${count} of ${repeat} runs: ${columns.join(', ')}`)
      return typeof outcome !== 'string' && count === WORSE_MAX && repeat < REPEATS
    })
    ours = run(
      'ours',
      open.map(({ round }) => round),
    )
  }
  return faults
}
