/** The parts of `make check` that need no Java. `make ci` runs all of it. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { CHECKS, JOBS } from '../../../conformance/check/checks.ts'
import { MUST_FAIL, MUST_HOLD } from '../../../conformance/check/models.ts'
import { reportText } from '../../../conformance/check/table.ts'
import { type Code, firstDifference } from '../../../conformance/graph/first-difference.ts'
import { initialWorld, successors } from '../../../conformance/graph/election/world.ts'
import { worldText } from '../../../conformance/graph/election/text.ts'
import { ELECTION_MODELS } from '../../../conformance/graph/election/graph.ts'
import { PAXOS_MODELS } from '../../../conformance/graph/paxos/graph.ts'
import { paxosWorldText } from '../../../conformance/graph/paxos/text.ts'
import { initialPaxosWorld, paxosSuccessors } from '../../../conformance/graph/paxos/world.ts'
import { stepPaxos } from '../../../src/paxos/step.ts'
import { fieldsOf } from '../../../conformance/graph/fields.ts'
import { enumerate } from '../../../conformance/graph/graph.ts'
import manifest from '../../../spec/manifest.json' with { type: 'json' }
import { stepsText } from '../../../conformance/tlc/steps.ts'
import { TYPESCRIPT_OPTION } from '../../../tools/harness/typescript-option.ts'

const specificationsOf = (models: readonly { readonly name: string }[]): readonly string[] =>
  [...new Set(models.map(({ name }) => name.replace(/-.*/, '')))].sort()

describe('make check', () => {
  it('has a model that must hold and one that must fail for each specification but these, whose graphs it compares or which it leaves to make spec', () => {
    const holding = manifest.models.filter(({ name, expect }) => name in MUST_HOLD && expect === 'ok')
    const failing = manifest.models.filter(({ name, expect }) => name in MUST_FAIL && expect !== 'ok')
    const others = (models: readonly { readonly name: string }[]): readonly string[] =>
      specificationsOf(manifest.models).filter((name) => !specificationsOf(models).includes(name))
    assert.deepEqual(others(holding), ['MonMembership', 'MonNvmeof', 'MonRecover', 'MonRestore'])
    assert.deepEqual(others(failing), ['MonRecover', 'MonRestore'])
  })

  it('runs each check of its table once', () => {
    const titles = CHECKS.map(({ title }) => title).sort()
    assert.deepEqual(JOBS.flatMap((job) => job.map(({ title }) => title)).sort(), titles)
  })

  it('fails with the remedy when there is no Java', () => {
    const { status, stdout } = spawnSync(process.execPath, [TYPESCRIPT_OPTION, 'conformance/check/main.ts'], {
      env: { ...process.env, PATH: '/nonexistent' },
      encoding: 'utf8',
    })
    assert.match(
      stdout,
      /no 'java' on the PATH\. Debian: apt-get install default-jre-headless.*\nNOT CHECKED\n$/,
    )
    assert.equal(status, 1)
  })

  it('prints the reason of a failure, then the table, then the total', () => {
    const good = { group: 'Models', title: 'Paxos', states: 10_140, seconds: 21.6, summary: 'holds' }
    const bad = {
      group: 'Code',
      title: 'Charts',
      seconds: 1,
      summary: 'stale',
      failure: 'why',
      command: 'make it',
    }
    assert.match(
      reportText([good], 61),
      /\n {2}Paxos +10,140 +22 {2}ok: holds\n\nAll 1 checks passed in 1 min 1 s/,
    )
    assert.match(
      reportText([good, bad], 5),
      /^\nFAILED: Code: Charts\nwhy\nRun: make it\n.*Charts +1 {2}FAILED: stale\n\n1 of 2 checks FAILED/s,
    )
  })
})

describe("TLC's counterexample", () => {
  it('is printed as steps with only the values that change', () => {
    const state = (mode: string, net: string): string =>
      `/\\ mon = (0 :> [mode |-> "${mode}", epoch |-> 2] @@ 1 :> [mode |-> "peon", epoch |-> 2])\n/\\ net = ${net}`
    const trace = [
      { action: 'Initial', state: state('active', '<<>>') },
      { action: 'Propose', state: state('updating', '<<[op |-> "BEGIN"]>>') },
      { action: 'Back to state 1', state: '' },
    ]
    assert.deepEqual(stepsText(trace).split('\n'), [
      '   1. Propose',
      '        mon[0].mode: "active" → "updating"',
      '        net: <<>> → <<[op: "BEGIN"]>>',
      '   2. Back to state 1',
    ])
  })
})

describe('the first difference between the code and a state graph', () => {
  const counter = (next: (n: number) => readonly number[]): Code<number> => ({
    initial: 0,
    textOf: (n) => String(n),
    successors: (n) => next(n).map((to) => [{ action: 'Add' }, to]),
  })
  const correct = counter((n) => (n < 3 ? [n + 1] : []))
  const spec = enumerate(correct.initial, correct.textOf, correct.successors, 10)
  const differenceOf = (next: (n: number) => readonly number[]): string =>
    (firstDifference(counter(next), spec) ?? '').replace(/\s+/g, ' ')

  it('does not exist when both have the same states and edges', () => {
    assert.equal(firstDifference(correct, spec), undefined)
  })

  it('is shown after the shortest behaviour that leads to it', () => {
    assert.equal(
      differenceOf((n) => [n === 1 ? 3 : n + 1]),
      'The code and the specification both take these steps: 1. Add counters: 0 → 1 ' +
        'Only the code can then take this step: 2. Add counters: 1 → 3 ' +
        'Only the specification can then take this step: 2. Add counters: 1 → 2',
    )
  })

  it('can be a step that the code lacks, or a failed assertion', () => {
    assert.match(
      differenceOf((n) => (n < 2 ? [n + 1] : [])),
      /1 → 2 Only the specification .* 3\. Add/,
    )
    assert.match(
      differenceOf((n) => (n < 1 ? [1] : assert.fail('broken'))),
      /0 → 1 Then the code fails: .*broken/,
    )
  })
})

describe('the names in a difference', () => {
  it('are found for each monitor in states of the election and of Paxos', () => {
    const { DISPUTED } = ELECTION_MODELS
    const election = enumerate(initialWorld(3), worldText, (world) => successors(world, DISPUTED), 300)
    const paxos = enumerate(
      initialPaxosWorld(3),
      paxosWorldText,
      (world) => paxosSuccessors(world, PAXOS_MODELS.one, stepPaxos),
      300,
    )
    const unnamed = (texts: Iterable<string>, field: string): readonly string[] =>
      [...texts].filter((text) => [0, 1, 2].some((rank) => !fieldsOf(text).has(`mon[${rank}].${field}`)))
    assert.deepEqual(unnamed(election.keys(), 'epochOnDisk'), [])
    assert.deepEqual(unnamed(paxos.keys(), 'disk.acceptedPn'), [])
  })
})
