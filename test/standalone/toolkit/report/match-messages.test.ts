import { deepEqual, equal, ok } from 'node:assert/strict'
import type { TraceLine } from '#consensus/trace/line.ts'
import { matchMessages, type Message } from '#toolkit/report/match-messages.ts'

type Fields = TraceLine['args']

/** Lines of one monitor, numbered. */
const monitor = (node: string, ...lines: readonly Partial<TraceLine>[]): readonly TraceLine[] =>
  lines.map((line, n) => ({
    node,
    n,
    machine: 'election',
    action: 'StartElection',
    args: {},
    before: {},
    after: {},
    out: [],
    ...line,
  }))

const sends = (...out: readonly Fields[]): Partial<TraceLine> => ({ out })
const propose = (to: number, epoch: number): Fields => ({ kind: 'propose', to, epoch })
const receives = (from: number, epoch: number, seq: number, session = 0): Partial<TraceLine> => ({
  action: 'ReceivePropose',
  args: { from, epoch },
  received: { connection: 1, session, seq: String(seq) },
})

/** `monitor.line>monitor.line`, with a question mark for what is missing. */
const arrows = (messages: readonly Message[]): readonly string[] =>
  messages.map(({ sent, received }) =>
    [sent, received].map((place) => (place === undefined ? '?' : `${place.monitor}.${place.at}`)).join('>'),
  )

describe('messages', () => {
  it('are matched in the order in which they were sent', () => {
    const a = monitor('a', sends(propose(1, 1)), sends(propose(1, 1)))
    const b = monitor('b', receives(0, 1, 3), receives(0, 1, 4))
    deepEqual(arrows(matchMessages([a, b])), ['0.0>1.0', '0.1>1.1'])
  })

  it('that are lost between sessions are not matched with later ones', () => {
    const a = monitor('a', sends(propose(1, 1)), sends(propose(1, 3)), sends(propose(1, 5)))
    const b = monitor('b', receives(0, 1, 7), receives(0, 5, 1, 1))
    deepEqual(arrows(matchMessages([a, b])), ['0.0>1.0', '0.1>?', '0.2>1.1'])
  })

  it('that are received twice with one sequence number are matched with one send only', () => {
    const a = monitor('a', sends(propose(1, 1)), sends(propose(1, 1)))
    const b = monitor('b', receives(0, 1, 3), receives(0, 1, 3))
    deepEqual(arrows(matchMessages([a, b])), ['0.0>1.0', '0.1>?', '?>1.1'])
  })

  it('are matched by their content and their sender', () => {
    const a = monitor('a', sends(propose(2, 1)))
    const b = monitor('b', sends(propose(2, 1)))
    const c = monitor('c', receives(1, 1, 1), receives(1, 9, 2))
    deepEqual(arrows(matchMessages([a, b, c])), ['0.0>?', '1.0>2.0', '?>2.1'])
  })

  it('from a monitor without a trace have an unknown sender', () => {
    const [message] = matchMessages([monitor('a', receives(2, 1, 1))])
    ok(message !== undefined)
    equal(message.from, -1)
  })
})
