/**
 * Implements spec/MonRequest.tla with the monitors of monitor.ts, which decide whether a request gets its stored reply, waits or is
 * prepared. This file supplies the clients, the elections and the agreement on values.
 */
import { expectDefined } from '#base/assert.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Code } from '../first-difference.ts'
import { type Plain, plainText, variablesText } from '../plain.ts'
import type { RequestModel } from './graph.ts'
import { RequestCode, type Write } from './monitor.ts'

interface Value {
  readonly writes: readonly Write[]
  readonly bytes: Buffer
}

interface Monitor {
  readonly state: MonitorState
  readonly accepted: { readonly epoch: number; readonly value: Value } | undefined
  readonly epoch: number
  readonly leads: boolean
  readonly quorum: readonly number[]
  readonly own: number
}

interface RequestWorld {
  readonly log: readonly Value[]
  readonly mon: readonly Monitor[]
  readonly epoch: number
  readonly sends: Readonly<Record<string, number>>
  readonly replies: Readonly<Record<string, readonly Plain[]>>
  readonly restarts: number
}

type Move = readonly [{ readonly action: string }, RequestWorld]

const EVICTED = { version: 0, read: [] }
const NO_TERM = { epoch: 0, leads: false, quorum: [], own: 0 }

const withMonitor = (world: RequestWorld, at: number, fields: Partial<Monitor>): RequestWorld => ({
  ...world,
  mon: world.mon.with(at, { ...expectDefined(world.mon[at], 'a monitor'), ...fields }),
})

const acceptedText = ({ accepted }: Monitor): string =>
  plainText({ epoch: accepted?.epoch ?? 0, value: accepted?.value.writes ?? [] })

export const requestCode = (model: RequestModel): Code<RequestWorld> => {
  const { MaxSends, MaxVersion, MaxEpoch, MaxRestarts } = model.bounds
  const code = new RequestCode(model)
  const versionOf = ({ state }: Monitor): number => code.versionOf(state)
  const majorities = model.monitors
    .reduce<(readonly number[])[]>((sets, _, at) => [...sets, ...sets.map((set) => [...set, at])], [[]])
    .filter(({ length }) => 2 * length > model.monitors.length)

  const learn = ({ log }: RequestWorld, state: MonitorState, version: number): MonitorState =>
    log
      .slice(code.versionOf(state), version)
      .reduce((next, { bytes }) => code.learn(next, bytes, true), state)

  /** The monitor `l` handles the request that `p` keeps. */
  function* handleMoves(world: RequestWorld, l: number, p: number, name: string): Generator<Move> {
    const [leader, peon] = [
      expectDefined(world.mon[l], 'a monitor'),
      expectDefined(world.mon[p], 'a monitor'),
    ]
    const isOwnLeader = leader.leads && leader.quorum.includes(p) && leader.epoch === peon.epoch
    if (!isOwnLeader && (l !== p || peon.epoch === 0)) return
    const mode = !leader.leads ? 'peon.active' : leader.accepted ? 'leader.updating' : 'leader.active'
    const { replied, read, prepared } =
      l === p ? code.handle(peon.state, mode, name) : code.forward(peon.state, leader.state, mode, name)
    if (prepared !== undefined) yield [{ action: 'Prepare' }, withMonitor(world, l, { state: prepared })]
    if (replied === undefined) return
    const version = 1 + world.log.findIndex(({ writes }) => writes.some(({ request }) => request === name))
    const reply = read === undefined ? EVICTED : { version, read }
    const replies = { ...world.replies, [name]: [...(world.replies[name] ?? []), reply] }
    yield [{ action: 'Reply' }, withMonitor({ ...world, replies }, p, { state: replied })]
  }

  function* clientMoves(world: RequestWorld, p: number, { state }: Monitor): Generator<Move> {
    const held = code.heldBy(state)
    for (const name of held) for (const l of world.mon.keys()) yield* handleMoves(world, l, p, name)
    for (const [name, count] of Object.entries(world.sends))
      if (world.replies[name]?.length === 0 && count < MaxSends && !held.includes(name)) {
        const sends = { ...world.sends, [name]: count + 1 }
        yield [{ action: 'Send' }, withMonitor({ ...world, sends }, p, { state: code.hold(state, name) })]
      }
  }

  function* leaderMoves(world: RequestWorld, l: number, leader: Monitor): Generator<Move> {
    const { accepted, epoch } = leader
    const [version, writes] = [versionOf(leader), code.pendingAt(leader.state)]
    if (accepted === undefined && writes.length > 0 && version < MaxVersion) {
      const [state, bytes] = code.propose(leader.state)
      yield [
        { action: 'Propose' },
        withMonitor(world, l, { state, accepted: { epoch, value: { writes, bytes } } }),
      ]
    }
    const members = [...world.mon.entries()].filter(([p]) => leader.quorum.includes(p))
    const hasAccepted = (peon: Monitor): boolean =>
      versionOf(peon) === version && acceptedText(peon) === acceptedText(leader)
    for (const [p, peon] of members.filter(([, member]) => member.epoch === epoch))
      if (versionOf(peon) < version)
        yield [
          { action: 'Learn' },
          withMonitor(world, p, { state: learn(world, peon.state, version), accepted: undefined }),
        ]
      else if (accepted !== undefined && versionOf(peon) === version && !hasAccepted(peon))
        yield [{ action: 'Accept' }, withMonitor(world, p, { accepted })]
    if (accepted === undefined || !members.every(([, peon]) => hasAccepted(peon))) return
    const log = world.log.length === version ? [...world.log, accepted.value] : world.log
    const state = code.commit(leader.state, accepted.value.bytes)
    yield [{ action: 'Commit' }, withMonitor({ ...world, log }, l, { state, accepted: undefined })]
  }

  const elect = (world: RequestWorld, l: number, quorum: readonly number[]): RequestWorld => {
    const epoch = world.epoch + 1
    const members = world.mon.filter((_, at) => quorum.includes(at))
    const own = Math.max(...members.map(versionOf))
    const [uncommitted] = members
      .flatMap((member) => (versionOf(member) === own ? (member.accepted ?? []) : []))
      .sort((a, b) => b.epoch - a.epoch)
    const mon = world.mon.map((monitor, at): Monitor => {
      if (!quorum.includes(at)) return monitor
      const state = code.beginTerm(at === l ? learn(world, monitor.state, own) : monitor.state)
      const accepted = at === l ? uncommitted && { ...uncommitted, epoch } : monitor.accepted
      return { state, accepted, epoch, leads: at === l, quorum, own }
    })
    return { ...world, mon, epoch }
  }

  function* moves(world: RequestWorld): Generator<Move> {
    for (const [at, monitor] of world.mon.entries()) {
      yield* clientMoves(world, at, monitor)
      if (monitor.leads) yield* leaderMoves(world, at, monitor)
      for (const quorum of world.epoch < MaxEpoch ? majorities : [])
        if (quorum.includes(at)) yield [{ action: 'Elect' }, elect(world, at, quorum)]
      if (world.restarts < MaxRestarts) {
        const restarted = { ...NO_TERM, state: code.restart(monitor.state) }
        yield [{ action: 'Restart' }, withMonitor({ ...world, restarts: world.restarts + 1 }, at, restarted)]
      }
    }
  }

  const monitorText = (monitor: Monitor): string => {
    const { state, epoch, leads, quorum, own } = monitor
    return plainText({
      ...{ epoch, leads, own },
      version: versionOf(monitor),
      accepted: acceptedText(monitor),
      from: code.forgottenBy(state),
      held: new Set(code.heldBy(state)),
      quorum: new Set(quorum.map((at) => model.monitors[at] ?? '')),
      pending: code.pendingAt(state),
    })
  }

  const byRequest = <A>(value: A) => Object.fromEntries(model.requests.map((name) => [name, value]))
  const mon = model.monitors.map(() => ({ ...NO_TERM, state: code.initial, accepted: undefined }))
  return {
    initial: { log: [], mon, epoch: 0, sends: byRequest(0), replies: byRequest([]), restarts: 0 },
    successors: (world) => [...moves(world)],
    textOf: ({ log, epoch, sends, replies, restarts, ...world }) =>
      variablesText({
        ...{ epoch, sends, restarts },
        log: log.map(({ writes }) => writes),
        mon: Object.fromEntries(
          world.mon.map((monitor, at) => [model.monitors[at] ?? '', monitorText(monitor)]),
        ),
        replies: Object.fromEntries(
          Object.entries(replies).map(([name, received]) => [name, new Set(received)]),
        ),
      }),
  }
}
