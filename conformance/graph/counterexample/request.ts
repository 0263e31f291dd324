/**
 * Replays the actions of spec/MonRequest.tla on complete simulated monitors. Each request of the model is three commands: one whose
 * effect shows how often it has run, one that conflicts with the other request, and one that changes nothing. The lowest rank of a
 * quorum leads.
 */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { ERRNO } from '#ceph/errno.ts'
import {
  asBool,
  asFunction,
  asInt,
  asItems,
  asRecord,
  formatValue,
  type TlaState,
} from '#conformance/tlc/tla-value.ts'
import { MONITOR_LIMITS } from '#monitor/core/limits.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { type Adapter, replayActions } from './replay.ts'

const RANKS = [0, 1, 2]
const COMMANDS = [
  { prefix: 'osd create' },
  { prefix: 'auth rm', entity: 'client.x' },
  { prefix: 'config rm', who: 'osd', name: 'x' },
]
/** With these options, the leader batches requests for longer than it takes to send them. */
const OPTIONS = { monclave_propose_when_idle: 'false', paxos_min_wait: '0.5' }
const SETTLE_MS = 8000

const monsOf = (state: TlaState) => ['a', 'b', 'c'].map((name) => asFunction(state.get('mon')).get(name))

export const REQUEST: Adapter = {
  parameters: (action, before, after) => {
    const [old, mons] = [monsOf(before).map(asRecord), monsOf(after).map(asRecord)]
    const listOf = (monitors: typeof mons, rank: number, field: string) =>
      asItems(monitors[rank]?.get(field)).map((item) =>
        formatValue(field === 'pending' ? expectDefined(asRecord(item).get('request'), 'a request') : item),
      )
    if (action === 'Elect')
      return RANKS.filter((rank) => asInt(mons[rank]?.get('epoch')) === asInt(after.get('epoch')))
    if (action === 'Restart')
      return RANKS.filter((rank) => asInt(mons[rank]?.get('epoch')) < asInt(old[rank]?.get('epoch')))
    // The parameters of the other actions are the index of the request and the rank of a monitor that holds it.
    return RANKS.flatMap((rank) => {
      const [pending, held] = [listOf(mons, rank, 'pending'), listOf(mons, rank, 'held')]
      const prepared = asBool(mons[rank]?.get('leads'))
        ? pending.slice(listOf(old, rank, 'pending').length)
        : []
      const replied = listOf(old, rank, 'held').filter((name) => !held.includes(name))
      return [...prepared, ...replied].flatMap((name) => ['rst'.indexOf(name), rank])
    })
  },
  replay: ({ steps }, model) => {
    const isEvicting = model.constants?.['KeptReplies'] === '1'
    const limits = { ...MONITOR_LIMITS, ...(isEvicting && { repliesMax: 1 }) }
    const quorum = new SimulatedQuorum({ size: RANKS.length, seed: 1, options: OPTIONS })
    quorum.startAll()
    for (const mon of RANKS.map((rank) => quorum.mon(rank)))
      mon.state = { ...mon.state, config: { ...mon.state.config, limits } }
    quorum.ask(0, { prefix: 'auth add', entity: 'client.x' })
    const setupReplies = quorum.leader()?.state.replies.byId.size ?? 0
    const copies = new Map<number, readonly SimulatedClient[]>()
    const arrive = (request: number, rank: number): void => {
      const client = quorum.client(rank, adminPeer(1 + request))
      for (const fields of COMMANDS) client.command(fields)
      copies.set(request, [...(copies.get(request) ?? []), client])
      quorum.wait(20)
    }
    const settle = (): void => quorum.wait(SETTLE_MS)
    // Some actions do nothing here: a request is sent only when the leader prepares it, and Commit runs a whole Paxos round.
    const doNothing = (): void => undefined
    replayActions(steps, {
      ...{ Send: doNothing, Propose: doNothing, Accept: doNothing, Learn: doNothing },
      Prepare: arrive,
      Reply: arrive,
      Commit: settle,
      Elect: (...members) => {
        quorum.partition(...members)
        quorum.until(() => quorum.isQuorum(...members))
        settle()
      },
      Restart: (rank) => {
        quorum.crash(rank)
        quorum.start(rank)
      },
    })
    settle()
    const { services, replies } = quorum.leader()?.state ?? assert.fail('no leader')
    assert.equal(services.osdmap.map.osds.length, copies.size, 'EffectOnce')
    if (!isEvicting)
      assert.equal(
        replies.byId.size,
        setupReplies + copies.size * COMMANDS.length,
        'KeepsContract: a reply without a commit',
      )
    for (const [first] of copies.values())
      assert.equal(first?.replies(1n)[0]?.result === -ERRNO.ESTALE, false, 'ErrorAfterEffect')
    const removals = [...copies.values()].filter((clients) =>
      clients.some((client) => client.replies(2n)[0]?.text === 'updated'),
    )
    assert.equal(removals.length, 1, 'KeepsContract: one request removes the entity')
  },
}
