/** The parts of `make check` that need no Java. `make ci` runs all of it. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { CHECKS, jobsOf, selectChecks } from '#conformance/check/checks.ts'
import { MUST_FAIL, MUST_HOLD } from '#conformance/check/models.ts'
import { progressText, reportText } from '#conformance/check/table.ts'
import { ELECTION_MODELS } from '#conformance/graph/election/graph.ts'
import { worldText } from '#conformance/graph/election/text.ts'
import { initialWorld, successors } from '#conformance/graph/election/world.ts'
import { fieldsOf, finestFieldsOf } from '#conformance/graph/fields.ts'
import { type Code, firstDifference } from '#conformance/graph/first-difference.ts'
import { enumerate } from '#conformance/graph/graph.ts'
import { LEASE_MODELS, leaseCode, READ_MODELS, readCode } from '#conformance/graph/lease/graph.ts'
import { PAXOS_MODELS } from '#conformance/graph/paxos/graph.ts'
import { paxosWorldText } from '#conformance/graph/paxos/text.ts'
import { initialPaxosWorld, paxosSuccessors } from '#conformance/graph/paxos/world.ts'
import { MAIN_FILES, placesOf } from '#conformance/graph/places.ts'
import { variablesText } from '#conformance/graph/plain.ts'
import { COLUMNS_MAX, counterexampleText } from '#conformance/tlc/steps.ts'
import { stepPaxos } from '#consensus/paxos/step.ts'
import manifest from '#spec/manifest.json' with { type: 'json' }

const specificationsOf = (models: readonly { readonly name: string }[]): readonly string[] =>
  [...new Set(models.map(({ name }) => name.replace(/-.*/, '')))].sort()

describe('make check', () => {
  it('has a model that must hold and one that must fail for each specification but these, whose graphs it compares or which it leaves to make spec', () => {
    const holding = manifest.models.filter(({ name, expect }) => name in MUST_HOLD && expect === 'ok')
    const failing = manifest.models.filter(({ name, expect }) => name in MUST_FAIL && expect !== 'ok')
    const others = (models: readonly { readonly name: string }[]): readonly string[] =>
      specificationsOf(manifest.models).filter((name) => !specificationsOf(models).includes(name))
    assert.deepEqual(others(holding), ['MonMembership', 'MonNvmeof', 'MonOsd', 'MonRecover', 'MonRestore'])
    assert.deepEqual(others(failing), ['MonRecover', 'MonRestore'])
  })

  it('runs each check of its table once', () => {
    const titles = CHECKS.map(({ title }) => title).sort()
    assert.deepEqual(
      jobsOf(CHECKS)
        .flat()
        .map(({ title }) => title)
        .sort(),
      titles,
    )
  })

  it('fails with the remedy when there is no Java', () => {
    const { status, stdout } = spawnSync(process.execPath, ['conformance/check/main.ts'], {
      env: { ...process.env, PATH: '/nonexistent' },
      encoding: 'utf8',
    })
    assert.match(
      stdout,
      /no 'java' on the PATH\. Debian 13: apt-get install openjdk-25-jre-headless.*\nNOT CHECKED\n$/,
    )
    assert.equal(status, 1)
  })

  it('selects checks by the beginning of their names, and lists the names if none has it', () => {
    const namesOf = (only: string) => selectChecks(only).map(({ name }) => name)
    assert.equal(new Set(namesOf('')).size, CHECKS.length)
    assert.deepEqual(namesOf('graph/paxos'), ['graph/paxos-leaders', 'graph/paxos-faults'])
    const args = ['conformance/check/main.ts', 'raft']
    const { status, stdout } = spawnSync(process.execPath, args, { encoding: 'utf8' })
    assert.match(stdout, /^No check begins with 'raft'.*\n {2}graph\/lease\n/s)
    assert.equal(status, 1)
  })

  const group = { label: 'Model', heading: 'Models hold' }
  const good = { name: 'a', group, title: 'Paxos', states: 10_140, seconds: 21.6, summary: 'holds' }
  const bad = { name: 'b', group, title: 'Charts', seconds: 1, summary: 'stale', failure: 'why' }

  it('prints the group of each check that ends, and at once the reason of a failure', () => {
    assert.equal(progressText('[1/2]', good), '[1/2] Model: Paxos: ok: holds')
    assert.equal(progressText('[2/2]', bad), '[2/2] Model: Charts: FAILED: stale\n\nwhy\n')
  })

  it('ends with the table, the total, and the command for each failed check', () => {
    assert.match(
      reportText([good], 61),
      /\nModels hold\n {2}Paxos +10,140 +22 {2}ok: holds\n\nAll 1 checks passed in 1 min 1 s/,
    )
    assert.match(
      reportText([good, bad], 5),
      /Charts +1 {2}FAILED: stale\n\n1 of 2 checks FAILED.*\n {2}make check ONLY=b$/,
    )
  })
})

describe("TLC's counterexample", () => {
  const state = (mode: string, net: string): string =>
    `/\\ mon = (0 :> [mode |-> "${mode}", epoch |-> 2] @@ 1 :> [mode |-> "peon", epoch |-> 2])\n/\\ net = ${net}`
  const [BEGIN, LEASE] = ['[pn |-> 100, last |-> 0, op |-> "BEGIN"]', '[pn |-> 7, op |-> "LEASE"]']
  const linesOf = (property: string, ...steps: readonly (readonly [action: string, state: string])[]) => {
    const trace = [['Initial', state('active', '<<>>')] as const, ...steps].map(([action, text]) => ({
      action,
      state: text,
    }))
    return counterexampleText('MCMonPaxos', { property, trace }).split('\n')
  }

  it('shows what each step changes, and marks the step that breaks the property', () => {
    const line =
      readFileSync('spec/MCMonPaxos.tla', 'utf8')
        .split('\n')
        .findIndex((text) => text.startsWith('NoStaleRead ==')) + 1
    const lines = linesOf(
      'NoStaleRead',
      ['Propose', state('updating', `<<${BEGIN}>>`)],
      ['Handle', state('updating', `<<${LEASE}>>`)],
    )
    assert.deepEqual(lines.slice(1), [
      '   1. Propose',
      '      mon[0]: mode active → updating',
      '      net: + [op: BEGIN, pn: 100]',
      `   2. Handle  ← breaks NoStaleRead (spec/MCMonPaxos.tla:${line})`,
      '      net: - [op: BEGIN, …], + [op: LEASE, pn: 7]',
    ])
  })

  it('may be a loop, or the initial state', () => {
    assert.deepEqual(linesOf('Temporal properties', ['Nothing more happens', '']), [
      '   1. Nothing more happens  ← breaks Temporal properties',
    ])
    assert.deepEqual(linesOf('Small'), ['The initial state breaks Small.'])
  })

  it('keeps within its columns, and loses nothing of a long value', () => {
    const numbers = Array.from({ length: 100 }, (_, n) => 1000 + n).join(', ')
    const lines = linesOf('Small', ['Grow', state('x'.repeat(300), `<<${numbers}>>`)])
    assert.deepEqual(
      lines.filter(({ length }) => length > COLUMNS_MAX),
      [],
    )
    assert.ok(
      lines
        .join('')
        .replaceAll(' ', '')
        .includes(`${'x'.repeat(300)}net:<<>>→<<${numbers.replaceAll(' ', '')}>>`),
    )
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
      'Add has different results: counters is 3 in the code, and 2 in the specification ' +
        'The shortest path, which the code and the specification both take: 1. Add counters: 0 → 1 ' +
        'Only the code can then take this step: 2. Add counters: 1 → 3 ' +
        'Only the specification can then take this step: 2. Add counters: 1 → 2',
    )
  })

  it('is found in a state of the code that has the text of a correct one on a shorter path', () => {
    const switchOf = (isStuckAfterUse: boolean): Code<{ isOn: boolean; wasOn: boolean }> => ({
      initial: { isOn: false, wasOn: false },
      textOf: ({ isOn }) => String(Number(isOn)),
      successors: ({ isOn, wasOn }) =>
        isStuckAfterUse && wasOn ? [] : [[{ action: 'Flip' }, { isOn: !isOn, wasOn: isOn }]],
    })
    const { initial, textOf, successors: next } = switchOf(false)
    assert.match(
      firstDifference(switchOf(true), enumerate(initial, textOf, next, 10)) ?? '',
      /^Only the specification has a step Flip\..*A random walk.*2\. Flip.*3\. Flip/s,
    )
  })

  it('can be a step that the code lacks, or a failed assertion', () => {
    assert.match(
      differenceOf((n) => (n < 2 ? [n + 1] : [])),
      /^Only the specification has a step Add\..*1 → 2 Only the specification .* 3\. Add/,
    )
    assert.match(
      differenceOf((n) => (n < 1 ? [1] : assert.fail('broken'))),
      /^The code fails: .*broken.*0 → 1$/,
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

  it('are found in each line of the states of leases and reads', () => {
    const textsOf = <World>({ initial, textOf, successors: next }: Code<World>) => [
      ...enumerate(initial, textOf, next, 200).keys(),
    ]
    const texts = [
      ...textsOf(leaseCode(LEASE_MODELS['a quorum has three of five monitors'])),
      ...textsOf(readCode(READ_MODELS['at a peon that goes on'])),
    ]
    assert.deepEqual(
      texts.filter((text) => fieldsOf(text).has('counters') || !fieldsOf(text).has('mon[2].lease')),
      [],
    )
  })

  it('reach into records, lists and messages', () => {
    const text = variablesText({
      net: [{ op: 'CHUNK', start: 4, values: [1, 2] }],
      sync: { ids: new Set([1, 2]) },
    })
    assert.deepEqual(Object.fromEntries(finestFieldsOf(text)), {
      'net[1].op': 'CHUNK',
      'net[1].start': '4',
      'net[1].values': '<1 2>',
      'sync.ids': '{1 2}',
    })
    assert.equal(
      finestFieldsOf('0>1: LEASE 2 0..0 pn 0 0 0:; BEGIN 2 0..0 pn 100 0 1:1').get('net[0][1][2].pn'),
      '100',
    )
  })
})

describe('the places of a difference', () => {
  it("are the action's definition, and the file whose comment cites it", () => {
    const [spec = '', handler] = placesOf('MonPaxos', 'HandleBegin')
    const line = Number(/ spec\/MonPaxos\.tla:(\d+)$/.exec(spec)?.[1])
    assert.match(readFileSync('spec/MonPaxos.tla', 'utf8').split('\n')[line - 1] ?? '', /^HandleBegin\(/)
    assert.match(handler ?? '', /handler: +src\/consensus\/paxos\/begin\.ts$/)
  })

  it('are otherwise the main files of the specification, which exist', () => {
    assert.match(
      placesOf('MonElection', 'ReceiveAck').join('\n'),
      /MonElection\.tla:\d+\n.*src\/consensus\/election\/handler\.ts/,
    )
    assert.deepEqual(
      Object.values(MAIN_FILES)
        .flat()
        .filter((path) => !existsSync(path)),
      [],
    )
  })
})
