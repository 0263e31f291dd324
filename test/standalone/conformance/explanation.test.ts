/** What a developer is shown after a change of a specification. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { changesBetween } from '#conformance/graph/fields.ts'
import { counterexamplePage } from '#conformance/tlc/counterexample-page.ts'
import { counterexampleText } from '#conformance/tlc/steps.ts'
import { withCount } from '#conformance/tlc/update-count.ts'
import { explainRefusal } from '#conformance/trace/difference.ts'

describe('a refusal by TLC', () => {
  it('names the field that differs as the trace does, with both values', () => {
    const collect = (last: number): string => `<<[op |-> "COLLECT", pn |-> 100, last |-> ${last}]>>`
    assert.equal(
      explainRefusal(`MonPaxos asks for DIFFERING <<${collect(3)}, ${collect(4711)}>>`),
      'MonPaxos asks for output 1 (COLLECT).lastCommitted = 3, but the trace has 4711',
    )
    assert.equal(
      explainRefusal(`DIFFERING <<<<>>, ${collect(3)}>>`),
      'output 1 = nothing, but the trace has COLLECT',
    )
  })
})

describe('a counterexample', () => {
  const state = (mode: string, queue: string): string =>
    `/\\ mon = (0 :> [mode |-> "candidate"] @@ 1 :> [mode |-> "${mode}"])\n` +
    '/\\ disk = (0 :> 0 @@ 1 :> 0)\n/\\ outbox = (0 :> <<>> @@ 1 :> <<>>)\n' +
    `/\\ net = (0 :> (0 :> <<>> @@ 1 :> <<${queue}>>) @@ 1 :> (0 :> <<>> @@ 1 :> <<>>))`
  const trace = [
    { action: 'Initial', state: state('probing', '') },
    { action: 'EpochPersisted', state: state('probing', '[kind |-> "propose", epoch |-> FALSE]') },
    { action: 'ReceivePropose', state: state('deferring', '') },
  ]

  it('has a page with its monitors, its messages and the step that breaks the property', () => {
    const data = counterexamplePage('model', 'MCMonElection', { property: 'OneQuorumInTheEnd', trace })?.data
    assert.deepEqual(data?.events.monitor, [0, 1])
    assert.deepEqual(data.messages, { sent: [0], received: [1], from: [0], to: [1] })
    assert.equal(data.checks[0]?.rejected[0]?.event, 1)
    assert.deepEqual(
      [data.counterexample?.steps, data.counterexample?.firstModes],
      [
        [1, 2],
        ['candidate', 'probing'],
      ],
    )
    assert.match(data.counterexample?.definition ?? '', /^OneQuorumInTheEnd ==\n {2}<>\[\]/m)
  })

  it('of liveness shows whether a message was received or lost, although TLC gives both steps one name', () => {
    for (const [mode, action, received] of [
      ['deferring', 'ReceivePropose', 1],
      ['probing', 'Lose', -1],
    ] as const) {
      const live = trace.with(2, { action: 'LiveNext', state: state(mode, '') })
      const data = counterexamplePage('model', 'MCMonElection', {
        property: 'OneQuorumInTheEnd',
        trace: live,
      })?.data
      assert.deepEqual([data?.actions[1]?.name, data?.messages.received], [action, [received]])
      if (action === 'Lose') assert.equal(data?.notes.at(-1), 'propose from mon.0')
    }
  })

  it('of liveness names the step that the terminal names, blames no other, and has the actions of its model', () => {
    const live = [
      ...trace.with(2, { action: 'TimeoutIsDue', state: state('deferring', '') }),
      { action: 'Nothing more happens', state: '' },
    ]
    const violation = { property: 'OneQuorumInTheEnd', trace: live }
    const data = counterexamplePage('model', 'MCMonElection', violation)?.data
    assert.match(counterexampleText('MCMonElection', violation), /3\. Nothing more happens {2}← breaks/)
    assert.match(data?.conclusion?.text ?? '', /^Step 3, .*: Nothing more happens$/)
    assert.deepEqual(data?.checks[0]?.rejected, [])
    assert.equal(data.definitions[data.actions[1]?.definition ?? -1]?.name, 'TimeoutIsDue')
  })

  it('names a field that the type of its record lacks, and one that the record lacks', () => {
    const names = [
      'kind',
      'op',
      'epoch',
      'to',
      'first',
      'last',
      'uncommittedPn',
      'start',
      'values',
      'members',
    ]
    const sent = state('probing', `[${names.map((name) => `${name} |-> 0`).join(', ')}]`)
    const steps = [...trace.slice(0, 1), { action: 'Send', state: sent }]
    assert.match(
      counterexampleText('MCMonPaxos', { property: 'TypeOK', trace: steps }),
      /\nThe field members is missing in Messages \(spec\/MCMonPaxos\.tla:\d+\)\.\nA new record lacks the field pn of Messages \S+$/,
    )
  })

  it('shows empty fields if it breaks TypeOK', () => {
    assert.match(
      counterexampleText('MCMonElection', { property: 'TypeOK', trace: trace.slice(0, 2) }),
      /epoch.*FALSE/,
    )
  })
})

describe('a difference of graphs', () => {
  it('names the fields of each message', () => {
    assert.deepEqual(
      changesBetween('0>1: LEASE 2 0..0 pn 0 0 0:', '0>1: LEASE 2 0..0 pn 0 0 0:; BEGIN 2 0..0 pn 100 0 1:1'),
      [
        [
          'net[0][1]',
          '[op: LEASE, epoch: 2] → [op: LEASE, epoch: 2]; [op: BEGIN, epoch: 2, pn: 100, start: 1, values: 1]',
        ],
      ],
    )
  })
})

describe('a new count of states', () => {
  const manifest = (count: number): string =>
    `{"name": "A-b", "distinct": 10}, {"name": "A", "distinct": ${count}}`

  it('is entered for its model alone, and a smaller one only with consent', () => {
    assert.deepEqual(withCount(manifest(10), 'A', 120, false), E.right(manifest(120)))
    assert.ok(E.isLeft(withCount(manifest(10), 'A', 9, false)))
    assert.deepEqual(withCount(manifest(10), 'A', 9, true), E.right(manifest(9)))
  })
})
