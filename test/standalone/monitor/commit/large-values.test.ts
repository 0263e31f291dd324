import assert from 'node:assert/strict'
import { ERRNO } from '#ceph/errno.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { PROBE_OP } from '#ceph/message/mon-probe.ts'
import { SYNC_OP } from '#ceph/message/mon-sync.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { BATCH_BYTES_MAX, CHUNK_BYTES_MAX, SHARE_BYTES_MAX, VALUE_BYTES_MAX } from '#monitor/commit/limit.ts'
import { lastVersionFor } from '#monitor/commit/sync/missing-values.ts'
import { handleGetChunk, handleGetCookie } from '#monitor/commit/sync/provider.ts'
import { Turn } from '#monitor/core/turn.ts'
import { newProbe } from '#monitor/quorum/probe/probe.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const MIB = 1 << 20

const formed = (
  size: number,
  more: Readonly<Record<string, string>> = {},
  hasPreVote = true,
): SimulatedQuorum => {
  const options = { mon_config_key_max_entry_size: '64M', ...more }
  const quorum = new SimulatedQuorum({ size, seed: 1, options })
  for (const mon of quorum.mons) mon.isCurrentVersion = hasPreVote
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
  quorum.wait(5000)
  return quorum
}

/** Sends all writes at once; returns their results. Each write appears twice in its Paxos value. */
const write = (quorum: SimulatedQuorum, index: number, sizes: readonly number[]): readonly number[] => {
  const client = quorum.client(index)
  const tids = sizes.map((bytes, i) =>
    client.commandText(JSON.stringify({ prefix: 'config-key set', key: `k${i}` }), Buffer.alloc(bytes, 120)),
  )
  quorum.until(() => tids.every((tid) => client.replies(tid).length > 0))
  return tids.flatMap((tid) => client.replies(tid).map(({ result }) => result))
}

/** From now on: the bytes of values in each message of Paxos of this kind. */
const watchValues = (quorum: SimulatedQuorum, ...ops: readonly number[]): readonly number[] => {
  const sizes: number[] = []
  quorum.onEffect = (_mon, effect) => {
    if (effect._tag === 'SendToMon' && effect.message._tag === 'MMonPaxos' && ops.includes(effect.message.op))
      sizes.push([...effect.message.values.values()].reduce((sum, { length }) => sum + length, 0))
  }
  return sizes
}

describe('a proposal', () => {
  for (const [index, role] of ['leader', 'peon'].entries())
    it(`is limited by the bytes of the requests that the ${role} has received`, () => {
      const quorum = formed(2)
      const sizes = watchValues(quorum, PAXOS_OP.BEGIN)
      const writes = Array.from({ length: 20 }, () => 0.75 * MIB)
      assert.deepEqual(
        write(quorum, index, writes),
        writes.map(() => 0),
      )
      const largest = Math.max(...sizes)
      assert.ok(largest > BATCH_BYTES_MAX && largest <= 2 * BATCH_BYTES_MAX, sizes.join())
    })

  it('accepts a write just below the size limit of a Paxos value', () => {
    assert.deepEqual(write(formed(1), 0, [VALUE_BYTES_MAX / 2 - MIB / 16]), [0])
  })

  it('refuses a write that fits into no Paxos value with EFBIG, but not the writes before and after it', () => {
    const quorum = formed(1)
    assert.deepEqual(write(quorum, 0, [1, 1, VALUE_BYTES_MAX / 2, 1]), [0, 0, -ERRNO.EFBIG, 0])
    assert.equal(quorum.ask(0, { prefix: 'config-key ls' }).data.match(/k\d/g)?.join(), 'k0,k1,k3')
    assert.ok(quorum.log.some((line) => line.includes('can be committed at once')))
  })
})

describe('a monitor that lacks only a few versions', () => {
  const rejoin = (index: number, writes: readonly number[]): { copies: number; sharedBytes: number } => {
    const quorum = formed(3)
    quorum.crash(index)
    quorum.until(() => quorum.isQuorum(...[0, 1, 2].filter((other) => other !== index)))
    for (const bytes of writes) write(quorum, 1, [bytes])
    quorum.wait(500)
    const sizes = watchValues(quorum, PAXOS_OP.LAST, PAXOS_OP.COMMIT)
    quorum.start(index)
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    assert.equal(quorum.mon(index).state.store.get('mon_config_key', 'k0')?.length, writes.at(-1))
    const copies = quorum.log.filter((line) => line.includes('store sync (recent)')).length
    return { copies, sharedBytes: Math.max(...sizes) }
  }

  for (const [index, role] of [
    [0, 'leader'],
    [2, 'peon'],
  ] as const)
    it(`copies them in chunks before it becomes a ${role} if they are too large for one message`, () => {
      const { copies, sharedBytes } = rejoin(index, [SHARE_BYTES_MAX / 4, SHARE_BYTES_MAX / 4 + 1])
      assert.equal(copies, 1)
      assert.ok(sharedBytes < MIB, `${sharedBytes}`)
    })

  it('gets them in one message if they are just below that limit', () => {
    const { copies, sharedBytes } = rejoin(2, [SHARE_BYTES_MAX / 4, SHARE_BYTES_MAX / 4 - MIB / 8])
    assert.equal(copies, 0)
    assert.ok(sharedBytes > SHARE_BYTES_MAX - MIB, `${sharedBytes}`)
  })
})

describe('a monitor that enters an election without probing', () => {
  const resume = (
    index: number,
    writes: readonly number[],
    before: (quorum: SimulatedQuorum) => void = () => undefined,
  ) => {
    // With the pre-vote, the monitor would nearly always probe first.
    const quorum = formed(3, {}, false)
    quorum.suspend(index)
    quorum.until(() => quorum.isQuorum(...[0, 1, 2].filter((other) => other !== index)))
    for (const bytes of writes) write(quorum, 1, [bytes])
    quorum.wait(500)
    const sizes = watchValues(quorum, PAXOS_OP.LAST, PAXOS_OP.COMMIT)
    before(quorum)
    quorum.resume(index)
    const has = (): boolean =>
      quorum.mon(index).state.store.get('mon_config_key', 'k0')?.length === writes.at(-1)
    quorum.until(() => quorum.isQuorum(0, 1, 2) && has())
    const count = (text: string): number => quorum.log.filter((line) => line.includes(text)).length
    return {
      sentBack: count('must copy them first'),
      copies: count('store sync ('),
      sharedBytes: Math.max(...sizes),
    }
  }
  const TOO_LARGE = [SHARE_BYTES_MAX / 4, SHARE_BYTES_MAX / 4 + 1]

  it('as a leader is forced to copy values that are too large for one message', () => {
    const { sentBack, copies, sharedBytes } = resume(0, TOO_LARGE)
    assert.deepEqual([sentBack, copies, sharedBytes < MIB], [2, 1, true])
  })

  it('as a peon is forced to copy them too', () => {
    // It has missed the last election, and is called to the next one.
    const { sentBack, copies, sharedBytes } = resume(2, TOO_LARGE, (quorum) => {
      for (const other of [0, 1]) quorum.lose(other, 2)
      quorum.crash(1)
      quorum.start(1)
      quorum.until(() => quorum.mon(0).state.phase === 'electing')
    })
    assert.deepEqual([sentBack, copies, sharedBytes < MIB], [1, 1, true])
  })

  it('gets them in one message if they are just below that limit', () => {
    const { sentBack, copies, sharedBytes } = resume(0, [SHARE_BYTES_MAX / 4, SHARE_BYTES_MAX / 4 - MIB / 8])
    assert.deepEqual([sentBack, copies, sharedBytes > SHARE_BYTES_MAX - MIB], [0, 0, true])
  })

  it('is sent a version that triggers a store sync if it is a monitor of Ceph', () => {
    const told: bigint[] = []
    resume(0, TOO_LARGE, (quorum) => {
      const last = quorum.mon(0).state.paxos.stored.lastCommitted
      const mon = quorum.mon(1)
      const { services } = mon.state
      const monmap = { ...services.monmap, metadata: new Map([[0, new Map<string, string>()]]) }
      mon.state = { ...mon.state, services: { ...services, monmap } }
      let wasSentBack = false
      quorum.onEffect = (_mon, effect) => {
        const probe =
          effect._tag === 'Send' && effect.message._tag === 'MMonProbe' ? effect.message : undefined
        if (wasSentBack && probe?.op === PROBE_OP.REPLY) told.push(probe.paxosLastVersion - last)
        wasSentBack = probe?.op === PROBE_OP.PROBE && probe.paxosFirstVersion > last
      }
    })
    // paxos_max_join_drift is 10.
    assert.deepEqual(told, [11n])
  })

  it('gets them in one message if it returns without having copied', () => {
    const { sentBack, copies, sharedBytes } = resume(0, TOO_LARGE, (quorum) => {
      // With this floor it copies from no peer.
      const mon = quorum.mon(0)
      mon.state = { ...mon.state, sync: { ...mon.state.sync, lastCommittedFloor: 1_000_000n } }
    })
    assert.deepEqual([sentBack, copies, sharedBytes > SHARE_BYTES_MAX], [2, 0, true])
  })
})

describe('the values that are committed during a full copy', () => {
  /** How many of three values of this size each write of the requester applies. */
  const applied = (valueBytes: number): readonly number[] => {
    const quorum = formed(3, { paxos_min: '20', paxos_trim_min: '3', mon_sync_max_payload_keys: '11' })
    quorum.crash(2)
    for (let i = 0; i < 40; i++) write(quorum, 0, [1])
    quorum.start(2)
    const mon = quorum.mon(2)
    quorum.until(() => mon.state.sync.requester?.mode === 'copying')
    quorum.suspend(2)
    for (const less of [0, 1, 2]) write(quorum, 0, [valueBytes / 2 - less])
    const sizes: number[] = []
    quorum.onEffect = ({ index }, effect) => {
      if (index !== 2 || effect._tag !== 'Write') return
      const puts = effect.transaction.ops.flatMap((op) =>
        op.type === 'put' && op.prefix === 'mon_config_key' && op.value.length > MIB ? [op.value] : [],
      )
      if (puts.length > 0) sizes.push(puts.length)
    }
    quorum.resume(2)
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    assert.equal(quorum.log.filter((line) => line.includes('store sync (full)')).length, 1)
    assert.equal(mon.state.store.get('mon_config_key', 'k0')?.length, valueBytes / 2 - 2)
    // The first of these writes is the chunk with the key itself.
    return sizes.slice(1)
  }

  it('are applied in one write up to the limit', () => {
    assert.deepEqual(applied(SHARE_BYTES_MAX / 2 - MIB / 8), [3])
  })

  it('are applied in several writes beyond it', () => {
    assert.deepEqual(applied(SHARE_BYTES_MAX / 2 + MIB / 8), [2, 1])
  })
})

describe('the first chunk of a full copy', () => {
  /** Its size in whole MiB, from a store with 40 entries of a MiB. */
  const chunkMib = (
    payload: string,
    entry: (name: string) => readonly [key: string, value: Buffer],
  ): number => {
    const quorum = new SimulatedQuorum({ size: 1, seed: 1, options: { mon_sync_max_payload_size: payload } })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0))
    const mon = quorum.mon(0)
    const entries = Array.from({ length: 40 }, (_, i) => put('mon_config_key', ...entry(`k${i}`)))
    const store = mon.state.store.apply(transactionOf(entries))
    const turn = new Turn<'sync'>({ ...mon.state, store }, quorum.stampOf(mon))
    const message = {
      _tag: 'MMonSync',
      lastCommitted: 0n,
      lastKey: ['', ''],
      chunk: Buffer.alloc(0),
    } as const
    handleGetCookie(turn, 1, { ...message, op: SYNC_OP.GET_COOKIE_FULL, cookie: 0n })
    const [cookie = 0n] = turn.state.sync.providers.keys()
    handleGetChunk(turn, 1, { ...message, op: SYNC_OP.GET_CHUNK, cookie })
    const sizes = turn.effects.map((effect) =>
      effect._tag === 'Send' && effect.message._tag === 'MMonSync' ? effect.message.chunk.length : 0,
    )
    return Math.floor(Math.max(...sizes) / MIB)
  }

  it('counts the bytes of keys', () => {
    assert.equal(
      chunkMib('3M', (name) => [name.padEnd(MIB), Buffer.alloc(0)]),
      3,
    )
  })

  it('follows mon_sync_max_payload_size up to a limit', () => {
    const value = Buffer.alloc(MIB)
    const limit = CHUNK_BYTES_MAX / MIB
    const sizes = [limit - 1, limit + 1].map((mib) => chunkMib(`${mib}M`, (name) => [name, value]))
    assert.deepEqual(sizes, [limit - 1, limit])
  })
})

describe('the reply to a probe of a monitor of Ceph', () => {
  /** How many of the last versions that monitor may lack and not copy, if two values of about half the limit are the last ones. */
  const versionsShared = (moreBytes: number, phase?: 'probing'): number => {
    const quorum = formed(2)
    for (let i = 0; i < 10; i++) write(quorum, 0, [1])
    const mon = quorum.mon(0)
    const { services, paxos, config } = mon.state
    const last = paxos.stored.lastCommitted
    const values = [last - 1n, last].map((version, i) =>
      put('paxos', String(version), Buffer.alloc(SHARE_BYTES_MAX / 2 + i * moreBytes)),
    )
    const state = {
      ...mon.state,
      phase: phase ?? mon.state.phase,
      admission: { ...mon.state.admission, peers: new Map([['b', { info: undefined, heardMs: 0 }]]) },
      store: mon.state.store.apply(transactionOf(values)),
      services: {
        ...services,
        monmap: { ...services.monmap, metadata: new Map([[1, new Map<string, string>()]]) },
      },
    }
    const told = lastVersionFor(new Turn(state, quorum.stampOf(mon)), newProbe(config.fsid, 'b', 16))
    return Number(last - told) + config.options.int('paxos_max_join_drift')
  }

  it('names a version that triggers a store sync if the missing values are too large for one message', () => {
    assert.deepEqual(
      [-MIB, 0, 1].map((moreBytes) => versionsShared(moreBytes)),
      [10, 2, 1],
    )
  })

  it('names the true version outside of a quorum', () => {
    assert.equal(versionsShared(1, 'probing'), 10)
  })
})
