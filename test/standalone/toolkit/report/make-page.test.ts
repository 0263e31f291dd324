import { deepEqual, equal, ok } from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { electionMachine } from '#consensus/election/machine.ts'
import { paxosMachine } from '#consensus/paxos/machine.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { copyOfRun } from '#test/standalone/conformance/stored-trace.ts'
import { getOrThrow } from '#toolkit/backup/errors.ts'
import { readTrace } from '#toolkit/cli/read-trace.ts'
import { electionTransitions, paxosTransitions } from '#toolkit/report/chart.ts'
import { buildPage, verdictFits, type Page } from '#toolkit/report/make-page.ts'
import { NO_TRACE } from '#toolkit/report/page-data.ts'
import type { Verdict } from '#toolkit/report/verdict.ts'

const ROOT = join(import.meta.dirname, '../../../..')
const MONITORS = ['a', 'b', 'c']
const MODULES = ['MonElection', 'MonPaxos', 'TraceMonPaxos']
const read = (file: string): string => readFileSync(join(ROOT, 'spec', file), 'utf8')

const pageOf = (perNode: readonly (readonly TraceLine[])[], verdict?: Verdict): Page =>
  buildPage({
    title: 'a run',
    monitors: MONITORS,
    perNode,
    verdict,
    transitions: { election: electionTransitions(electionMachine), paxos: paxosTransitions(paxosMachine) },
    spec: { modules: new Map(MODULES.map((name) => [name, read(`${name}.tla`)])), names: read('names.md') },
  })

describe('the page of a recorded trace', () => {
  const perNode: (readonly TraceLine[])[] = []
  let page: Page

  before(async () => {
    for (const name of MONITORS) {
      const lines = await readTrace(join(ROOT, 'test/fixture/trace/without-effects', `${name}.trace.ndjson`))
      ok(E.isRight(lines))
      perNode.push(lines.right)
    }
    page = pageOf(perNode)
  })

  it('has every line, in the original order for each monitor', () => {
    for (const [monitor, name] of MONITORS.entries())
      deepEqual(
        page.lines.filter(({ node }) => node === name),
        perNode[monitor],
      )
  })

  it('links each received message to the event that sent it, which comes first', () => {
    const { sent, received } = page.data.messages
    equal(sent.filter((event) => event < 0).length, 0)
    const arrived = received.flatMap((event, message) =>
      event < 0 ? [] : [[sent[message] ?? 0, event] as const],
    )
    ok(arrived.length > 300)
    deepEqual(
      arrived.filter(([from, to]) => from >= to),
      [],
    )
    const handled = page.lines.filter(({ received: id }) => id !== undefined)
    equal(arrived.length, handled.length)
  })

  it('shows a monitor as down from its last line to its next start', () => {
    const { events, modes } = page.data
    const starts = page.lines.flatMap(({ n }, event) => (n === 0 ? [event] : []))
    equal(starts.length, 5)
    for (const start of starts) {
      const monitor = events.monitor[start]
      const previous = events.monitor.lastIndexOf(monitor ?? 0, start - 1)
      if (start > 0 && previous >= 0) equal(modes[events.mode[previous] ?? 0], 'down')
    }
  })

  it('shows where the trace of each monitor ends, so that a killed leader does not seem to lead', () => {
    const { events, modes } = page.data
    for (const monitor of MONITORS.keys())
      equal(modes[events.mode[events.monitor.lastIndexOf(monitor)] ?? 0], NO_TRACE)
  })

  it('names for every action its operator in the specification and its function in Ceph', () => {
    const { actions, definitions } = page.data
    const text = (name: string): string | undefined =>
      definitions[actions.find((action) => action.name === name)?.definition ?? -1]?.text
    deepEqual(
      actions.filter(({ definition, ceph }) => definition < 0 || ceph === ''),
      [],
    )
    equal(text('ReceiveAck')?.startsWith('ReceiveAck(from, to) ==\n  /\\ IsNext(from, to, "ack")'), true)
    equal(actions.find(({ name }) => name === 'HandleBegin')?.ceph, 'Paxos::handle_begin')
  })

  it('counts which transitions of the statecharts were taken', () => {
    const vote = page.data.transitions.find(
      ({ from, action, to }) => from === 'candidate' && action === 'ReceiveAck' && to === 'leader',
    )
    ok(vote !== undefined && vote.count > 0)
    equal(page.lines[vote.first]?.action, 'ReceiveAck')
    ok(page.data.transitions.some(({ count }) => count === 0))
  })

  it('shows a verdict at its events, and detects a verdict about another trace', () => {
    const rejected = [{ node: 'b', line: 7, reason: 'epoch is 5, the model has 4', successors: [] }]
    const checks: Verdict['checks'] = [
      { machine: 'paxos', verdict: 'violates', takenCount: 20, fieldCount: 300, rejected },
    ]
    const lines = Object.fromEntries(MONITORS.map((name, at) => [name, perNode[at]?.length ?? 0]))
    const [check] = pageOf(perNode, { lines, checks }).data.checks
    equal(page.lines[check?.rejected[0]?.event ?? -1], perNode[1]?.[7])
    ok(verdictFits({ lines, checks }, { monitors: MONITORS, perNode }))
    equal(verdictFits({ lines: { ...lines, b: 7 }, checks }, { monitors: MONITORS, perNode }), false)
  })
})

describe('the page of rotated files', () => {
  /** The lines of each file of each monitor. */
  let files: readonly (readonly (readonly TraceLine[])[])[]

  before(async () => {
    using copy = copyOfRun('rotated')
    const all = await Array.fromAsync(readdirSync(copy.path).sort(), async (name) =>
      getOrThrow(await readTrace(join(copy.path, name))),
    )
    files = MONITORS.map((name) => all.filter(([first]) => first?.node === name))
  })

  /** The monitors that are shown as leaders, each time that this changes. */
  const leadersOf = ({ data: { events, modes } }: Page): readonly string[] => {
    const shown = MONITORS.map(() => '')
    const all = events.monitor.map((monitor, event) => {
      shown[monitor] = modes[events.mode[event] ?? 0] ?? ''
      return MONITORS.filter((_, at) => shown[at]?.startsWith('leader')).join()
    })
    return all.filter((names, at) => names !== '' && names !== all[at - 1])
  }

  it('shows a leader whose old files are gone only after the earlier leader', () => {
    deepEqual([...new Set(leadersOf(pageOf(files.map((own) => own.flat()))))], ['b', 'a'])
  })

  it('shows a monitor whose trace ends before the others begin first, although no message links them', () => {
    const [a = [], b = [], c = []] = files
    const page = pageOf([a.slice(-2).flat(), b.slice(0, 2).flat(), c.slice(-2).flat()])
    equal(page.lines.findLastIndex(({ node }) => node === 'b') + 1, b.slice(0, 2).flat().length)
  })

  it('shows no mode in a gap', () => {
    const page = pageOf(files.map((own, at) => (at === 1 ? own.toSpliced(1, 8) : own).flat()))
    const { events, modes, notes } = page.data
    const event = page.lines.findIndex((line) => line === files[1]?.[0]?.at(-1))
    equal(modes[events.mode[event] ?? 0], NO_TRACE)
    ok(notes[events.note[event] ?? 0]?.endsWith('then its trace has a gap'))
    ok(!leadersOf(page).includes('a,b'))
  })
})
