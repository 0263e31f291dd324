/** How long writes stop when a quorum with strict leases loses a monitor, and that no monitor serves outdated reads. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { encodeMessage } from '#ceph/message/message.ts'
import { PAXOS_OP, type MMonPaxos } from '#ceph/message/mon-paxos.ts'
import { QUEUED_REQUESTS_MAX } from '#service/message/grace.ts'
import { osdPeer } from '#tools/harness/simulated/large-cluster.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const STRICT = { monclave_strict_lease: 'true' }

const strictQuorum = (seed: number, size = 3): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({
    size,
    seed,
    options: STRICT,
    writeMsMax: Array.from({ length: size }, () => 4),
  })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
  quorum.wait(10_000)
  return quorum
}

/** Milliseconds until a write to this monitor is acknowledged. */
const writeMs = (quorum: SimulatedQuorum, index: number): number => {
  const startMs = quorum.now
  assert.equal(quorum.ask(index, { prefix: 'config-key set', key: `k${startMs}`, val: 'v' }).code, 0)
  return quorum.now - startMs
}

const SEEDS = [1, 2, 3]

describe('with strict leases', () => {
  for (const [what, lost, asked] of [
    ['leader', 0, 1],
    ['follower', 2, 0],
  ] as const)
    it(`the next write is acknowledged within a second when a ${what} dies`, () => {
      for (const seed of SEEDS) {
        const quorum = strictQuorum(seed)
        quorum.crash(lost)
        const ms = writeMs(quorum, asked)
        assert.ok(ms <= 1000, `${ms} ms, seed ${seed}\n${quorum.describe()}`)
      }
    })

  for (const [what, lost, asked] of [
    ['leader', 0, 1],
    ['follower', 2, 0],
  ] as const)
    it(`the next write is acknowledged within two seconds when a ${what} is cut off`, () => {
      for (const seed of SEEDS) {
        const quorum = strictQuorum(seed)
        quorum.partition(lost)
        const ms = writeMs(quorum, asked)
        assert.ok(ms <= 2000, `${ms} ms, seed ${seed}\n${quorum.describe()}`)
      }
    })

  describe('while hundreds of OSDs send messages to each monitor', () => {
    const flood = (quorum: SimulatedQuorum, indexes: readonly number[]): void => {
      for (const index of indexes) {
        const osd = quorum.client(index, osdPeer(index))
        for (let i = 0; i < 400; i++) osd.send({ _tag: 'MMonGetVersion', handle: 1n, what: 'osdmap' })
      }
    }
    const overloaded = (seed: number): SimulatedQuorum => {
      const quorum = strictQuorum(seed)
      flood(quorum, [0, 1, 2])
      quorum.wait(200)
      return quorum
    }

    it('a commit that begins late in a lease may take eight seconds', () => {
      const quorum = overloaded(1)
      const { epoch } = quorum.mon(1).state.quorum
      const { leaseExpireMs } = quorum.mon(1).state.paxos
      quorum.until(() => quorum.mon(1).state.paxos.leaseExpireMs > leaseExpireMs)
      quorum.wait(2500)
      quorum.stop(2)
      quorum.client(0).setKey('late', 'v')
      flood(quorum, [0, 1])
      quorum.wait(8000)
      assert.deepEqual(
        [quorum.mon(1).state.paxos.mode, quorum.mon(1).state.quorum.epoch],
        ['peon.updating', epoch],
      )
    })

    for (const [what, slow] of [
      ['leader', 0],
      ['follower', 2],
    ] as const)
      it(`a ${what} that is busy for three seconds causes no election`, () => {
        for (const seed of SEEDS) {
          const quorum = overloaded(seed)
          const { epoch } = quorum.mon(1).state.quorum
          quorum.stop(slow)
          quorum.wait(3000)
          quorum.resume(slow)
          writeMs(quorum, 1)
          assert.equal(quorum.mon(1).state.quorum.epoch, epoch)
        }
      })

    it('a leader that dies is replaced within a second', () => {
      const quorum = overloaded(1)
      quorum.crash(0)
      assert.ok(writeMs(quorum, 1) <= 1000)
    })

    it('a leader that hangs is replaced, and ten seconds after the overload this is as fast as before it', () => {
      const during = overloaded(1)
      during.partition(0)
      assert.ok(writeMs(during, 1) <= 15_000)
      const after = overloaded(1)
      // The next heartbeat tells the peers.
      after.wait(10_200)
      after.partition(0)
      assert.ok(writeMs(after, 1) <= 2000)
    })
  })

  it('a follower that forwards hundreds of requests of OSDs may be busy for seven seconds, during which no client reads', () => {
    for (const seed of SEEDS) {
      const quorum = strictQuorum(seed)
      const osd = quorum.client(2, osdPeer(2))
      for (let i = 0; i < 400; i++)
        osd.send({ _tag: 'MOSDPGCreated', version: 0n, pg: { pool: 1n, seed: 0 } })
      quorum.wait(200)
      const { epoch } = quorum.mon(2).state.quorum
      quorum.stop(2)
      quorum.wait(7000)
      quorum.resume(2)
      writeMs(quorum, 2)
      assert.equal(quorum.mon(2).state.quorum.epoch, epoch, quorum.log.slice(-5).join('\n'))
    }
  })

  for (const [osds, elects] of [
    [100, true],
    [10_000, false],
  ] as const)
    it(`a follower that is busy for three seconds among ${osds} OSDs causes ${elects ? 'an' : 'no'} election`, () => {
      const quorum = strictQuorum(1)
      assert.equal(quorum.ask(0, { prefix: 'osd setmaxosd', newmax: osds }).code, 0)
      quorum.wait(15_000)
      writeMs(quorum, 0)
      const { epoch } = quorum.mon(0).state.quorum
      quorum.stop(2)
      quorum.wait(3000)
      quorum.resume(2)
      writeMs(quorum, 0)
      assert.equal(quorum.mon(0).state.quorum.epoch > epoch, elects)
    })

  it('a follower with a backlog of beacons waits for a busy leader, and evaluates few wait conditions for the beacons', () => {
    const quorum = strictQuorum(1)
    for (let i = 0; i < 30; i++) quorum.ask(0, { prefix: i % 2 ? 'osd unset' : 'osd set', key: 'noout' })
    const osd = quorum.client(2, osdPeer(2))
    const { epoch } = quorum.mon(2).state.quorum
    quorum.stop(0)
    quorum.wait(700)
    for (let i = 0; i <= QUEUED_REQUESTS_MAX; i++)
      osd.send({
        _tag: 'MOSDBeacon',
        version: BigInt(i % 30),
        pgs: [],
        minLastEpochClean: 0,
        lastPurgedSnapsScrub: UTIME_ZERO,
        reportIntervalSeconds: 300,
      })
    quorum.stop(1)
    quorum.wait(3000)
    const { waiters, phase, quorum: after } = quorum.mon(2).state
    const tested: string[] = []
    waiters.first(({ _tag }) => tested.push(_tag) < 0)
    assert.ok(waiters.size > QUEUED_REQUESTS_MAX, `${waiters.size} wait`)
    assert.deepEqual([phase, after.epoch, tested], ['peon', epoch, ['Readable', 'Behind']])
  })

  it('requests that waited at a follower get their replies within half a second after a quorum forms', () => {
    for (const seed of SEEDS) {
      const quorum = strictQuorum(seed)
      const client = quorum.client(2)
      quorum.crash(0)
      quorum.partition(1)
      const requests = [client.getKey('a'), client.setKey('a', 'new')]
      quorum.wait(5000)
      quorum.heal()
      quorum.until(() => quorum.isQuorum(1, 2))
      quorum.wait(500)
      assert.deepEqual(
        requests.map((tid) => client.replies(tid).length),
        [1, 1],
        `seed ${seed}\n${quorum.describe()}`,
      )
    }
  })

  for (const [what, index] of [
    ['leader', 0],
    ['follower', 2],
  ] as const)
    it(`a ${what} that was suspended rejoins the quorum within a second, despite its backlog of messages`, () => {
      for (const seed of SEEDS) {
        const quorum = strictQuorum(seed)
        quorum.stop(index)
        quorum.wait(5000)
        quorum.resume(index)
        quorum.until(() => quorum.isQuorum(0, 1, 2), 1000, `everybody in one quorum, seed ${seed}`)
      }
    })

  it('an idle quorum holds no election when replies are a little late', () => {
    const quorum = strictQuorum(1)
    const { epoch } = quorum.mon(0).state.quorum
    quorum.lateness = { chance: 0.5, msMax: 100 }
    for (let i = 0; i < 30; i++) {
      writeMs(quorum, 0)
      quorum.wait(20_000)
    }
    assert.equal(quorum.mon(0).state.quorum.epoch, epoch, quorum.describe())
  })

  it('repeated short outages of a monitor cause no more elections after the first few', () => {
    const quorum = strictQuorum(1)
    const { epoch } = quorum.mon(0).state.quorum
    const epochs = Array.from({ length: 6 }, () => {
      quorum.ask(0, { prefix: 'config-key ls' })
      quorum.partition(2)
      quorum.wait(1600)
      quorum.heal()
      quorum.wait(3000)
      return quorum.mon(0).state.quorum.epoch
    })
    assert.notEqual(epochs[1], epoch, 'the first two pauses end no quorum')
    assert.equal(
      new Set(epochs.slice(1)).size,
      1,
      `later ones do not: ${epochs.join()}\n${quorum.describe()}`,
    )
  })

  it('a leader that is cut off serves no reads after the next write is acknowledged', () => {
    for (const seed of SEEDS) {
      const quorum = strictQuorum(seed)
      quorum.partition(0)
      const client = quorum.client(0)
      const write = quorum.client(1)
      const tid = write.setKey('a', 'new')
      const isWritten = (): boolean => write.replies(tid).length > 0
      // Reads until another monitor acknowledges the write; later reads must wait.
      for (let tries = 0; !isWritten(); tries++) {
        assert.ok(tries < 6000, 'the write is not acknowledged within a minute')
        client.getKey('a')
        quorum.wait(10)
      }
      const late = client.getKey('a')
      quorum.wait(5000)
      assert.deepEqual(client.replies(late), [])
    }
  })

  it('a refused connection does not end a lease: the next write waits until the lease expires', () => {
    for (const seed of SEEDS) {
      const quorum = strictQuorum(seed)
      // A monitor has a lease only if it reads.
      quorum.ask(0, { prefix: 'config-key ls' })
      quorum.partition(0)
      for (const index of [1, 2]) quorum.refuse(quorum.mon(index), quorum.mon(0))
      const write = quorum.client(1)
      const tid = write.setKey('a', 'new')
      const reader = quorum.client(0)
      const reads: bigint[] = []
      for (let tries = 0; write.replies(tid).length === 0; tries++) {
        assert.ok(tries < 6000, 'the write is not acknowledged within a minute')
        reads.push(reader.getKey('a'))
        quorum.wait(10)
      }
      const late = reader.getKey('a')
      quorum.wait(5000)
      assert.ok(
        reads.filter((read) => reader.replies(read).length > 0).length > 10,
        'the old leader reads on',
      )
      assert.deepEqual(reader.replies(late), [])
    }
  })

  it('a restart does not end a lease: restarted monitors wait for leases that they no longer remember', () => {
    for (const seed of SEEDS) {
      const quorum = strictQuorum(seed)
      quorum.ask(0, { prefix: 'config-key ls' })
      const reader = quorum.client(0)
      quorum.partition(0)
      for (const index of [1, 2]) quorum.crash(index)
      for (const index of [1, 2]) {
        quorum.start(index)
        quorum.refuse(quorum.mon(index), quorum.mon(0))
        quorum.wait(10)
      }
      const write = quorum.client(1)
      const tid = write.setKey('a', 'new')
      let last = reader.getKey('a')
      for (let tries = 0; write.replies(tid).length === 0; tries++) {
        assert.ok(tries < 6000, 'the write is not acknowledged within a minute')
        last = reader.getKey('a')
        quorum.wait(10)
      }
      const late = reader.getKey('a')
      quorum.wait(5000)
      assert.deepEqual([...reader.replies(last), ...reader.replies(late)], [])
    }
  })

  it('a LEASE that arrives again does not extend the time in which a follower may read', () => {
    const quorum = strictQuorum(1)
    const peon = quorum.mon(2)
    const leases: MMonPaxos[] = []
    quorum.onEffect = (mon, effect) => {
      if (mon.index !== 0 || effect._tag !== 'SendToMon' || !sameAddrvec(effect.addrs, peon.addrs)) return
      const { message } = effect
      if (message._tag === 'MMonPaxos' && message.op === PAXOS_OP.LEASE) leases.push(message)
    }
    quorum.ask(2, { prefix: 'config-key ls' })
    quorum.wait(20)
    const { readUntilMs } = peon.state.lease
    assert.ok(readUntilMs > quorum.stampOf(peon).bootMs, 'the follower has a lease')
    // The peon's process is stopped for longer than any lease. When it resumes, its timers have not fired yet.
    quorum.stop(2)
    quorum.wait(1500)
    const connection = expectDefined(peon.peers.get(0), 'the connection with the leader')
    for (const message of leases)
      quorum.happen(peon, {
        _tag: 'MessageReceived',
        connection,
        raw: encodeMessage(message, { tid: 0n }),
        message,
      })
    assert.ok(peon.state.lease.readUntilMs < quorum.stampOf(peon).bootMs, 'it may read no more')
  })
})

describe("under Ceph's lease rule", () => {
  const cephsQuorum = (size: number): SimulatedQuorum => {
    const quorum = new SimulatedQuorum({ size, seed: 1, options: { monclave_strict_lease: 'false' } })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
    quorum.wait(10_000)
    return quorum
  }

  it('a leader that is cut off serves no reads when the others have elected at once and written', () => {
    const quorum = cephsQuorum(3)
    quorum.partition(0)
    quorum.crash(2)
    quorum.start(2)
    writeMs(quorum, 1)
    assert.equal(quorum.mon(0).state.phase, 'leader')
    const client = quorum.client(0)
    const tid = client.command({ prefix: 'config-key ls' })
    quorum.wait(5000)
    assert.deepEqual(client.replies(tid), [])
  })

  it('a leader reads while a majority replies, and again when a silent majority is back', () => {
    const quorum = cephsQuorum(5)
    const { epoch } = quorum.mon(0).state.quorum
    const client = quorum.client(0)
    const read = (): bigint => {
      const tid = client.command({ prefix: 'config-key ls' })
      quorum.wait(100)
      return tid
    }
    for (const [silent, replies] of [
      [[3, 4], 1],
      [[2, 3, 4], 0],
    ] as const) {
      for (const index of silent) quorum.stop(index)
      quorum.wait(5500)
      const tid = read()
      assert.equal(client.replies(tid).length, replies, `${silent.length} are silent`)
      for (const index of silent) quorum.resume(index)
      quorum.wait(4000)
      assert.equal(client.replies(tid).length, 1)
    }
    assert.equal(quorum.mon(0).state.quorum.epoch, epoch)
  })
})
