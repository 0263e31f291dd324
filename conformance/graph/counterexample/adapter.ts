/**
 * For each specification, the adapter that replays its counterexamples on the production code. The election and Paxos adapters ignore
 * the model's bounds, because the counterexample determines the steps. A "world" is the state of a model cluster.
 */
import { expectDefined } from '#base/assert.ts'
import type { Model } from '#conformance/tlc/manifest.ts'
import { asBool, asInt, asItems, asString, parseValue, type TlaValue } from '#conformance/tlc/tla-value.ts'
import { isReadable } from '#consensus/paxos/readable.ts'
import type { PaxosState } from '#consensus/paxos/state.ts'
import { stepPaxos } from '#consensus/paxos/step.ts'
import { isConfirmed } from '#monitor/lease/confirm.ts'
import { specText, worldText } from '../election/text.ts'
import { initialWorld, successors } from '../election/world.ts'
import { enumerate } from '../graph.ts'
import { specVariablesOf, createLeaseTurn } from '../lease/code.ts'
import { initialReadWorld, readMoves, readSpecText, readText } from '../lease/read-world.ts'
import { leaseSpecText, leaseText, rankOf } from '../lease/text.ts'
import {
  monitorAt,
  initialLeaseWorld,
  type LeaseBounds,
  type LeaseWorld,
  movesOf,
  specStateOf,
} from '../lease/world.ts'
import { paxosModel } from '../paxos/graph.ts'
import { paxosSpecText, paxosWorldText } from '../paxos/text.ts'
import {
  type Election,
  initialPaxosWorld,
  mayRead,
  paxosSuccessors,
  type PaxosWorld,
  type StepPaxos,
} from '../paxos/world.ts'
import { preVoteSpecText, preVoteText } from '../pre-vote/state.ts'
import { initialPreVoteWorld, preVoteSuccessors } from '../pre-vote/world.ts'
import { quorumBounds } from '../quorum/graph.ts'
import { quorumSpecText, quorumText } from '../quorum/text.ts'
import { initialQuorumWorld, quorumSuccessors } from '../quorum/world.ts'
import { BEACON } from './beacon.ts'
import { constantsOf } from './file.ts'
import { MEMBERSHIP } from './membership.ts'
import { NVMEOF } from './nvmeof.ts'
import { OSD } from './osd.ts'
import { RECOVER } from './recover.ts'
import { actionOf, type Adapter, replayStates } from './replay.ts'
import { REQUEST } from './request.ts'
import { RESTORE } from './restore.ts'
import { SYNC } from './sync.ts'

const ELECTIONS_MAX = 8

const constantOf = (model: Model, name: string): TlaValue =>
  parseValue(expectDefined(constantsOf(model)[name], `the constant ${name}`))

const ints = (value: TlaValue): readonly number[] => asItems(value).map(asInt)

const tuples = (length: number, values: readonly number[]): readonly (readonly number[])[] =>
  length === 0 ? [[]] : tuples(length - 1, values).flatMap((rest) => values.map((value) => [...rest, value]))

const allElectionResults = (size: number): readonly (readonly Election[])[] => {
  const results = tuples(size, [0, 1])
    .map((bits) => [...bits.keys()].filter((rank) => bits[rank] === 1))
    .filter(({ length }) => 2 * length > size)
    .flatMap((quorum) => quorum.map((leader) => ({ leader, quorum })))
  return Array.from({ length: ELECTIONS_MAX }, () => results)
}

/** Removes the fault counter from a state's text: liveness models do not count the messages that a network partition loses. */
const withoutFaultCount = (text: string): string => text.replace(/faults \d+$/, '')

const ELECTION: Adapter = {
  specText: (state) => withoutFaultCount(specText(state)),
  replay: (counterexample, model) => {
    const strategy = (['disallow', 'connectivity'] as const).find(
      (name) => name === asString(constantOf(model, 'Strategy')),
    )
    const bounds = {
      size: asInt(constantOf(model, 'Size')),
      maxEpoch: Infinity,
      maxQueue: Infinity,
      maxWrites: Infinity,
      maxFaults: Infinity,
      ...(strategy && { strategy }),
      disallowed: ints(constantOf(model, 'Disallowed')),
      connectedSets: asItems(constantOf(model, 'ConnectedSets')).map(ints),
    }
    // Losing a message leads to the same state as ignoring it. So LoseConnection is allowed only if the counterexample contains that
    // action, or if the correct specification can take all of the counterexample's steps.
    const { steps, shared } = counterexample
    const mayLose = shared === steps.length || steps.map(actionOf).includes('LoseConnection')
    replayStates(
      {
        initial: initialWorld(bounds.size),
        moves: (world) =>
          successors(world, bounds).filter(([{ action }]) => mayLose || action !== 'LoseConnection'),
        text: (world) => withoutFaultCount(worldText(world)),
      },
      counterexample,
    )
  },
}

const PRE_VOTE: Adapter = {
  specText: preVoteSpecText,
  replay: (counterexample, model) => {
    const initial = initialPreVoteWorld({
      size: asInt(constantOf(model, 'Size')),
      disallowed: ints(constantOf(model, 'Disallowed')),
      sites: asItems(constantOf(model, 'Sites')).map(ints),
      faults: asItems(constantOf(model, 'Faults')).map(asString),
      maxChanges: asInt(constantOf(model, 'MaxChanges')),
      overlap: asBool(constantOf(model, 'Overlap')),
    })
    replayStates({ initial, moves: preVoteSuccessors, text: preVoteText }, counterexample)
  },
}

const PAXOS: Adapter = {
  specText: paxosSpecText,
  replay: (counterexample, model) => {
    const size = asInt(constantOf(model, 'Size'))
    const bounds = {
      size,
      elections: allElectionResults(size),
      maxProposals: Infinity,
      maxCrashes: Infinity,
      maxLosses: Infinity,
      maxRenewals: Infinity,
      trims: true,
      timeouts: true,
    }
    const initial = {
      ...initialPaxosWorld(size),
      keepsLate: asBool(constantOf(model, 'KeepLate')),
      leasesOutlast: asBool(constantOf(model, 'LeasesOutlast')),
    }
    // If the correct specification can take every step of the counterexample, the injected bug is in the condition for reads.
    const isReadBug = counterexample.shared === counterexample.steps.length && !initial.leasesOutlast
    const holds = (world: PaxosWorld): boolean =>
      world.mon.every((state, node) => !mayRead(world, node) || state.stored.lastCommitted >= world.exposed)
    replayStates<PaxosWorld>(
      {
        initial,
        moves: (world) => paxosSuccessors(world, bounds, stepPaxos),
        text: paxosWorldText,
        ...(isReadBug && { holds }),
      },
      counterexample,
    )
  },
}

const QUORUM: Adapter = {
  specText: quorumSpecText,
  replay: (counterexample, { constants = {} }) => {
    const bounds = quorumBounds(constants)
    replayStates(
      {
        initial: initialQuorumWorld(bounds),
        moves: (world) => quorumSuccessors(world, bounds),
        text: quorumText,
      },
      counterexample,
    )
  },
}

const leaseBounds = (model: Model): LeaseBounds => {
  const size = asItems(constantOf(model, 'Monitors')).length
  const drift = asInt(constantOf(model, 'Drift'))
  return {
    size,
    old: asItems(constantOf(model, 'Old')).map(rankOf),
    elections: allElectionResults(size).map((results) =>
      results.map(({ leader, quorum }) => [leader, quorum] as const),
    ),
    lengths: ints(constantOf(model, 'Lengths')),
    drift,
    rates: tuples(size, [...new Set([1, drift])]),
    maxVersion: asInt(constantOf(model, 'MaxVersion')),
    maxRestarts: asInt(constantOf(model, 'MaxRestarts')),
  }
}

let readableStates: readonly PaxosState[] | undefined

/** Finds the Paxos states that have an uncommitted value and would let a monitor with a strict lease read. */
const findReadableStates = (): readonly PaxosState[] => {
  const found: PaxosState[] = []
  const step: StepPaxos = (...args) => {
    const [next, effects] = stepPaxos(...args)
    if (next.stored.accepted !== undefined && isReadable(next, 0)) found.push(next)
    return [next, effects]
  }
  for (const model of [
    paxosModel('one', 3, { maxProposals: 2 }),
    paxosModel('single', 1, { maxProposals: 2 }),
  ])
    enumerate(
      initialPaxosWorld(model.size),
      paxosWorldText,
      (world) => paxosSuccessors(world, model, step),
      Infinity,
    )
  return found
}

/**
 * Evaluates the part of `CanRead` in spec/MonLease.tla that depends on Paxos. The lease model has no Paxos state, so the monitor counts as
 * able to read if any Paxos state of the matching mode allows it.
 */
const paxosAllowsRead = (world: LeaseWorld, rank: number): boolean => {
  const { again, accepted, version, code } = monitorAt(world, rank)
  readableStates ??= findReadableStates()
  if (again) return readableStates.some(({ mode }) => mode.endsWith('-previous'))
  return (
    accepted === version || code.leader === rank || readableStates.some(({ mode }) => mode.startsWith('peon'))
  )
}

const LEASE: Adapter = {
  specText: leaseSpecText,
  replay: (counterexample, model) => {
    const bounds = leaseBounds(model)
    replayStates(
      {
        initial: initialLeaseWorld(bounds),
        moves: (world) => movesOf(world, bounds),
        text: (world) => leaseText(specStateOf(world)),
        holds: (world) =>
          world.mon.every(
            ({ code, version }, rank) =>
              version === world.newest || !specVariablesOf(code).reads || !paxosAllowsRead(world, rank),
          ),
      },
      counterexample,
    )
  },
}

const READ: Adapter = {
  specText: readSpecText,
  replay: (counterexample, model) => {
    const bounds = {
      ...leaseBounds(model),
      reader: rankOf(asItems(constantOf(model, 'Readers'))[0]),
      maxConfirmations: asInt(constantOf(model, 'MaxConfirmations')),
    }
    replayStates(
      {
        initial: initialReadWorld(bounds),
        moves: (world) => readMoves(world, bounds),
        text: readText,
        holds: ({ rest, read }) =>
          read.every(({ at: rank, knows, needs }) => {
            const { code, version } = monitorAt(rest, rank)
            return (
              version >= knows ||
              !isConfirmed(createLeaseTurn(code).state, needs) ||
              !paxosAllowsRead(rest, rank)
            )
          }),
      },
      counterexample,
    )
  },
}

/** The adapters, by the file name of a model's root module. */
export const ADAPTERS: Readonly<Record<string, Adapter>> = {
  'MCMonElection.tla': ELECTION,
  'MCMonPreVote.tla': PRE_VOTE,
  'MCMonPaxos.tla': PAXOS,
  'MCMonQuorum.tla': QUORUM,
  'MCMonLease.tla': LEASE,
  'MCMonRead.tla': READ,
  'MCMonSync.tla': SYNC,
  'MCMonMembership.tla': MEMBERSHIP,
  'MCMonRequest.tla': REQUEST,
  'MCMonRecover.tla': RECOVER,
  'MCMonRestore.tla': RESTORE,
  'MCMonNvmeof.tla': NVMEOF,
  'MCMonBeacon.tla': BEACON,
  'MCMonOsd.tla': OSD,
}
