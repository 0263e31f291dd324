/**
 * Implements spec/MonRead.tla with the production code for confirmed reads in place of its rules. The other actions come from world.ts. A
 * "world" is the state of a model cluster.
 */
import { expectDefined } from '#base/assert.ts'
import { type PeerMessage, decodePeerMessage } from '#ceph/codec/type/peer-message.ts'
import { rankOfAddrs } from '#ceph/map/mon-map/rank.ts'
import { asInt, asItems, asRecord, asString, byRank, type TlaValue } from '#conformance/tlc/tla-value.ts'
import type { Turn } from '#monitor/core/turn.ts'
import {
  askConfirmation,
  isConfirmed,
  nextConfirmation,
  takeConfirm,
  takeConfirmed,
} from '#monitor/lease/confirm.ts'
import { specTextOf, variablesWhere } from '../spec-text.ts'
import { epochOf, learnRule, createLeaseTurn } from './code.ts'
import { leaseSpecText, leaseText, rankOf } from './text.ts'
import {
  monitorAt,
  withMonitor,
  initialLeaseWorld,
  type LeaseBounds,
  type LeaseWorld,
  movesOf,
  specStateOf,
} from './world.ts'

export interface ReadBounds extends LeaseBounds {
  readonly reader: number
  readonly maxConfirmations: number
}

type ConfirmationMessage = Extract<PeerMessage, { number: number }> & {
  readonly from: number
  readonly to: number
}

export interface ReadWorld {
  readonly rest: LeaseWorld
  /** The confirmation messages that have been sent, keyed by their text. */
  readonly notes: ReadonlyMap<string, ConfirmationMessage>
  readonly read: readonly { readonly at: number; readonly knows: number; readonly needs: number }[]
}

type Move = readonly [{ readonly action: string }, ReadWorld]

export const initialReadWorld = (bounds: ReadBounds): ReadWorld => ({
  rest: initialLeaseWorld(bounds),
  notes: new Map(),
  read: [],
})

const runTurn = (
  world: ReadWorld,
  m: number,
  act: (turn: Turn<'lease'>) => void,
  code = monitorAt(world.rest, m).code,
): ReadWorld => {
  const turn = createLeaseTurn(code)
  act(turn)
  const notes = new Map(world.notes)
  for (const effect of turn.effects) {
    if (effect._tag !== 'SendToMon' || effect.message._tag !== 'MMonPing') continue
    const note = expectDefined(decodePeerMessage(effect.message.padding), 'a note')
    const to = rankOfAddrs(turn.state.monmap, effect.addrs)
    if ('number' in note)
      notes.set([note._tag, m, to, note.epoch, note.number].join(), { ...note, from: m, to })
  }
  return { ...world, notes, rest: withMonitor(world.rest, m, { code: { ...code, lease: turn.state.lease } }) }
}

const ACTIONS: Readonly<Record<string, string>> = { Elect: 'NewQuorum', Accept: 'Value', Learn: 'Value' }

export function* readMoves(world: ReadWorld, bounds: ReadBounds): Generator<Move> {
  const { rest, notes, read } = world
  for (const [move, next] of movesOf(rest, { ...bounds, rates: [] })) {
    const action = ACTIONS[move.action]
    if (action !== undefined) yield [{ action }, { ...world, rest: next }]
  }
  const needs = nextConfirmation(createLeaseTurn(monitorAt(rest, bounds.reader).code).state)
  if (read.length === 0)
    yield [{ action: 'Arrive' }, { ...world, read: [{ at: bounds.reader, knows: rest.newest, needs }] }]
  for (const [m, { code }] of rest.mon.entries()) {
    const { started, owed } = code.lease.confirmations
    const leader = rest.mon[code.leader]
    if (leader?.code.epoch !== code.epoch || leader.again || started >= bounds.maxConfirmations) continue
    if (m !== bounds.reader && owed.size === 0) continue
    yield [
      { action: 'AskConfirmation' },
      runTurn(world, m, askConfirmation, m === code.leader ? code : learnRule(code, leader.code)),
    ]
  }
  for (const note of notes.values()) {
    const take = note._tag === 'Confirm' ? takeConfirm : takeConfirmed
    yield [{ action: `Take${note._tag}` }, runTurn(world, note.to, (turn) => take(turn, note.from, note))]
  }
}

export const readText = ({ rest, notes, read }: ReadWorld): string =>
  leaseText(specStateOf(rest)) +
  JSON.stringify([
    rest.mon.map(({ code }) => {
      const { started, done, ackedBy, owed } = code.lease.confirmations
      return [
        started,
        done,
        ackedBy.toSorted(),
        rest.mon.map((_, p) => [owed.get(p)?.number ?? 0, owed.get(p)?.after ?? 0]),
      ]
    }),
    [...notes.keys()].sort(),
    read.map(({ at: m, knows, needs }) => [
      m,
      knows,
      needs,
      isConfirmed(createLeaseTurn(monitorAt(rest, m).code).state, needs),
    ]),
  ])

const field = (value: TlaValue | undefined, name: string): TlaValue | undefined => asRecord(value).get(name)
const int = (value: TlaValue | undefined, name: string): number => asInt(field(value, name))

export const readSpecText = specTextOf(leaseSpecText.hidden, (state): string => {
  const conf = byRank(state.get('conf'))
  const noteText = (n: TlaValue): string =>
    [
      asString(field(n, 'op')),
      rankOf(field(n, 'from')),
      rankOf(field(n, 'to')),
      epochOf(int(n, 'epoch')),
      int(n, 'number'),
    ].join()
  return (
    leaseSpecText(variablesWhere(state, (name) => !['conf', 'notes', 'read'].includes(name))) +
    JSON.stringify([
      conf.map((c) => [
        int(c, 'started'),
        int(c, 'done'),
        asItems(field(c, 'ackedBy')).map(rankOf).sort(),
        byRank(field(c, 'owed')).map((o) => [int(o, 'number'), int(o, 'after')]),
      ]),
      asItems(state.get('notes')).map(noteText).sort(),
      asItems(state.get('read')).map((r) => {
        const m = rankOf(field(r, 'at'))
        return [m, int(r, 'knows'), int(r, 'needs'), int(conf[m], 'done') >= int(r, 'needs')]
      }),
    ])
  )
})
