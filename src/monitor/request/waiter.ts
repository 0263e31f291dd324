/**
 * Waiting requests, stored as data with the condition that each waits for. The end of every step checks the conditions.
 *
 * Limits: see request-bytes.ts.
 */
import { EMPTY_FIFO } from '../../base/fifo.ts'
import { Table } from '../../base/table.ts'
import type { Request } from '../../service/contract.ts'
import type { Condition, Waiter } from './state.ts'
import { requestsUnderWay } from './under-way.ts'
import { WaiterTable } from './waiter-table.ts'
import { heavyWorkOf, REQUEST_WORK } from './work.ts'
import type { Turn } from '../turn.ts'

/**
 * After so many in a row, the leader proposes what they have changed, even if more requests are waiting: each monitor applies a
 * value in one step.
 */
const BATCH_MAX = 1500

/**
 * Takes waiters whose condition holds, in the order in which they came, and dispatches them again. When there are more than a
 * step has room for, the timer `wake` continues with the next ones, so that the monitor can answer others in between.
 */
export const wakeWaiters = (turn: Turn<'request'>, holds: (until: Condition) => boolean): void => {
  const { waiters: all, wakingCount: before } = turn.state
  const { room } = turn
  if (room <= 0 && before > 0) {
    turn.emit({ _tag: 'StartTimer', timer: 'wake', ms: 0 })
    return
  }
  const [woken, waiters, work] = all.take(holds, room, turn.state.services.osdmap.map)
  const hasMore = work >= room
  turn.serve(work)
  const wakingCount = hasMore ? Math.max(1, before + work / REQUEST_WORK) : 0
  if (woken.length > 0 || wakingCount !== before) turn.update({ waiters, wakingCount })
  if (hasMore) turn.emit({ _tag: 'StartTimer', timer: 'wake', ms: 0 })
  for (const [position, { request }] of woken) {
    turn.woken = (turn.woken ?? new Map<Request, number>()).set(request, position)
    turn.lastPosition = Math.max(turn.lastPosition, position)
    turn.defer({ _tag: 'Dispatch', request })
  }
}

/** Whether this step may do the update of `request`. After heavy ones, another heavy one waits for the next step. */
export const fitsIntoStep = (turn: Turn<'request'>, request: Request): boolean => {
  const work = heavyWorkOf(request, turn.state.services.osdmap.map)
  if (work === 0 || turn.mayDoHeavy(work)) return true
  putOff(turn, request)
  return false
}

/** On the leader: leaves a request to the timer `wake`. Later updates wait behind it. */
export const putOff = (turn: Turn<'request'>, request: Request): void => {
  wait(turn, { _tag: 'Writeable' }, request)
  turn.spend(Math.max(0, turn.room))
  turn.update({ wakingCount: Math.max(1, turn.state.wakingCount) })
  turn.emit({ _tag: 'StartTimer', timer: 'wake', ms: 0 })
}

/** Whether earlier requests that could be handled now still wait, so that a new one has to wait behind them. */
export const mustQueue = (turn: Turn): boolean => turn.state.wakingCount > 0 && turn.woken === undefined

/** Whether the next proposal should wait for requests that can be part of it. */
export const isBatchOpen = ({ state }: Turn): boolean =>
  state.wakingCount > 0 && state.wakingCount < BATCH_MAX

/** Keeps a request until a condition holds. */
export const wait = (turn: Turn<'request'>, until: Condition, request: Request): void => {
  // A request that conflicts keeps its position, so that its sender's later ones do not overtake it.
  const position =
    until._tag === 'Unblocked' || until._tag === 'Unlocked' ? turn.woken?.get(request) : undefined
  const waiter = { until, request, sinceMs: turn.steadyMs }
  turn.update({ waiters: turn.state.waiters.with(waiter, turn.lastPosition, position) })
}

const waiterForQuorum = ({ steadyMs }: Turn, request: Request): Waiter => ({
  until: { _tag: 'Quorum' },
  request,
  sinceMs: steadyMs,
})

/** Has these requests handled before those that already wait, as many in a step as there is room for. */
export const waitInFront = (turn: Turn<'request'>, requests: readonly Request[]): void => {
  if (requests.length === 0) return
  const first = requests.map((request) => waiterForQuorum(turn, request))
  turn.update({ waiters: WaiterTable.of([...first, ...turn.state.waiters.values()]) })
}

/**
 * The quorum has ended: all requests start over in the next one. Requests that peons forwarded are dropped, because the
 * peons send them again. Unfinished requests of this monitor's own clients are kept, so that each of them gets an answer.
 */
export const restartWaiters = (turn: Turn<'request'>): void => {
  turn.update({
    waiters: restarted(turn),
    wakingCount: 0,
    answersDue: EMPTY_FIFO,
    routeBack: Table.empty(),
    heldReports: Table.empty(),
    osdsAhead: new Map(),
  })
}

/** Outside a quorum this happens for each round of probes and each step of an election, and then changes nothing. */
const restarted = (turn: Turn): WaiterTable => {
  const { waiters, heldReports } = turn.state
  const underWay = requestsUnderWay(turn.state)
  if (underWay.length === 0 && heldReports.size === 0 && waiters.isRestarted) return waiters
  const kept = [...waiters.values()].map(({ request }) => request)
  const requests = [...underWay, ...kept, ...heldReports.values()].filter((r) => !r.session.isRouted)
  return WaiterTable.of([...new Set(requests)].map((request) => waiterForQuorum(turn, request)))
}

/** Drops the requests of a closed session. */
export const dropRequests = (turn: Turn<'request'>, connection: number): void => {
  const { waiters, routed } = turn.state
  turn.update({ waiters: waiters.withoutSession(connection), routed: routed.withoutSession(connection) })
}
