/** The faults that can happen to a simulated cluster, and the actions of its operator. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { rank as toRank } from '#base/brand.ts'
import { printAddr, printAddrvec, sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { addrsOf } from '../harness/simulated/simulated-peer.ts'
import { type DiskFailure, failDisk } from './disk-failure.ts'
import type { FaultRun } from './fault-run.ts'
import { drawTrial, endure } from './lasting-fault.ts'
import { loseAll, loseMajority } from './operator.ts'
import { performProcedure } from './procedure.ts'
import { secondEvent } from './second-event.ts'
import { OF_STORES } from './store-fault.ts'
import { OSD } from './system/keys.ts'
import type { Monitor } from './system/monitor.ts'
import { secondPlace } from './world.ts'

/** `victim` is a random monitor of the newest monmap. */
type Fault = (run: FaultRun, victim: Monitor) => void | Promise<void>

const FEWEST = 2
const MOST = 5
/** Several fsyncs of the slowest disk. */
const COPY_MS_MAX = 60_000
/** A queue that takes more than `many` messages would need too long to fill. */
const ELECTIONS = { few: 5, many: 100 }
/** Otherwise the machine's system closes the sockets, and refuses new connections. */
const SILENT_CRASH_CHANCE = 0.3

/** A firewall refuses connections between a running monitor and the others, so the others continue at once. */
const shutOut = ({ cluster }: FaultRun, victim: Monitor): void => {
  cluster.partition(victim)
  for (const mon of cluster.mons) if (mon !== victim) cluster.network.refuse(mon.index, victim.index)
}

const restart = (run: FaultRun, mon: Monitor): void => {
  mon.crash()
  run.start(mon)
}

/** A machine that has never been a monitor, if the monmap has room. */
const unused = (run: FaultRun): Monitor | undefined =>
  run.members.length >= MOST
    ? undefined
    : run.cluster.mons.find((mon) => !mon.isCreated && !run.members.includes(mon))

const move = (run: FaultRun, { name, index, addrs }: Monitor): void => {
  const place = sameAddrvec(addrs, addrsOf(index)) ? secondPlace(index) : index
  run.command({ prefix: 'mon set-addrs', name, addrs: printAddrvec(addrsOf(place)) })
}

/** Lets time pass while a client of each monitor reads, so that all have leases. */
const passReading = (run: FaultRun, ms: number): Promise<void> => {
  for (const mon of run.members) if (mon.up) run.cluster.admin.at(mon).getKey('x')
  return run.pass(ms)
}

/** The victim misses so many versions that it has to copy a store; the next faults strike during that copy. */
const fallBehind: Fault = async (run, victim) => {
  run.startAll()
  run.cluster.heal()
  victim.crash()
  await run.pass(1500 + run.random.below(6000))
  run.start(victim)
  await run.cluster.waitFor(() => victim.state.phase === 'synchronizing', 3000)
}

const OF_PROCESSES = {
  none: () => undefined,
  crash: ({ random }, victim) => victim.crash(random.chance(SILENT_CRASH_CHANCE)),
  shutdown: (_, victim) => victim.shutdown(),
  stop: (_, victim) => victim.stop(),
  suspend: async (run, victim) => {
    victim.suspend()
    await run.pass(run.random.below(3000))
    victim.resume()
  },
  startAll: (run) => run.startAll(),

  /** All lose power at the moment when a client has its reply, and the leader stays down: the write must be on other disks. */
  powerFailure: async (run) => {
    const lost = run.cluster.leader()
    await run.untilAcknowledged()
    for (const mon of run.cluster.mons) mon.crash(run.random.chance(SILENT_CRASH_CHANCE))
    for (const mon of run.members) if (mon !== lost) run.start(mon)
  },

  fallBehind,

  /** The victim is cut off while it copies. */
  stallCopy: async (run, victim) => {
    await fallBehind(run, victim)
    run.cluster.partition(victim)
    await run.pass(3000)
    run.cluster.heal()
  },

  /** Hundreds of requests of an OSD at every monitor, and more writes at one than a step takes. */
  overload: (run, victim) => {
    const osd = run.cluster.client(OSD)
    for (const mon of run.members.filter(({ up }) => up))
      for (let i = 0; i < 300; i++) osd.at(mon).send({ _tag: 'MMonGetVersion', handle: 1n, what: 'osdmap' })
    const writer = victim.up ? run.cluster.client().at(victim) : undefined
    for (let i = 0; i < 300; i++) writer?.setKey('load', String(i))
  },
} satisfies Record<string, Fault>

const OF_NETWORK = {
  partition: (run, victim) => run.cluster.partition(victim, run.anyMember()),
  cutPair: (run, victim) => run.cluster.cutPair(victim, run.anyMember()),
  cutWire: (run, { index }) => run.cluster.network.cutWire(index, run.anyMember().index),
  heal: ({ cluster }) => cluster.heal(),
  shutOut,

  /** Sockets break again and again, so sessions reconnect and send their last messages again. */
  resetSockets: async (run) => {
    for (let i = 0; i < 10; i++) {
      run.cluster.network.resetSockets(run.anyMember().index, run.anyMember().index)
      await run.pass(run.random.below(200))
    }
  },

  /** From now on, round trips to the victim, or between all, may be longer than a lease. */
  far: (run, { index }) => {
    const [ms, areAll] = [run.random.pick([0, 125, 225, 450]), run.random.chance(0.5)]
    run.cluster.network.delayMs = (from, to) => (areAll || from === index || to === index ? ms : 0)
    run.startAll()
    return run.pass(5000)
  },

  /** The victim keeps its clients' requests while the others go on without it. */
  isolate: async (run, victim) => {
    run.startAll()
    run.cluster.partition(run.random.chance(0.5) ? (run.cluster.leader() ?? victim) : victim)
    await run.pass(2000 + run.random.below(6000))
    run.cluster.heal()
    await run.pass(2000)
  },
} satisfies Record<string, Fault>

const OF_LEASES = {
  /** The victim reads on, while all that have promised to wait for it forget their promises. */
  restartOthers: (run, victim) => {
    run.cluster.partition(victim)
    for (const mon of run.members) if (mon !== victim) restart(run, mon)
    shutOut(run, victim)
  },

  /** Two monitors are lost within one lease, so that the waits for them end at different times; then in the other order. */
  oneAfterAnother: async (run, victim) => {
    const { cluster } = run
    if (run.members.length < FEWEST) return
    const pair = [victim, run.random.pick(run.members.filter((mon) => mon !== victim))]
    for (const order of [pair, pair.toReversed()]) {
      run.startAll()
      await passReading(run, 1200)
      for (const mon of order) {
        mon.crash()
        await cluster.waitFor(
          () => cluster.leader()?.state.quorum.ranks.includes(toRank(mon.index)) === false,
          300,
        )
        await passReading(run, 50)
      }
      await run.pass(600)
    }
  },

  /** The victim starts again at once, just after it has acknowledged a lease that is longer than its own. */
  restartUnderLongLease: async (run, victim) => {
    run.startAll()
    const who = `mon.${run.cluster.leader()?.name ?? 'a'}`
    run.command({ prefix: 'config set', who, name: 'monclave_lease', value: '1' })
    await passReading(run, 1500)
    restart(run, victim)
  },

  /** The strict rule does not depend on the time of day. */
  setClock: ({ random }, { machine }) => {
    machine.aheadMs = random.pick([-3_600_000, -2000, 0, 2000, 3_600_000])
  },

  leaseLength: (run, { name }) => {
    const value = run.random.pick(['0.1', '0.4', '1'])
    run.command({ prefix: 'config set', who: `mon.${name}`, name: 'monclave_lease', value })
  },

  /** The victim starts again with the other rule for leases, as when Ceph's monitor replaces this one, or the reverse. */
  otherRule: (run, victim) => {
    const isStrict = victim.options['monclave_strict_lease'] === 'false'
    victim.options = { monclave_strict_lease: String(isStrict) }
    restart(run, victim)
  },
} satisfies Record<string, Fault>

const failingDisk =
  (how: DiskFailure['how']): Fault =>
  async (run, victim) => {
    run.endFaults()
    await run.untilWhole()
    await failDisk(run, victim, { how, goodWrites: run.random.below(6), isElecting: run.random.chance(0.3) })
  }

const OF_DISKS = {
  fullDisk: failingDisk('isFull'),
  failingSyncs: failingDisk('failsSyncs'),
  lasting: async (run) => {
    run.endFaults()
    await run.untilWhole(() => run.members.every(({ state }) => state.peers.roundsLeft === 0))
    await endure(run.cluster, drawTrial(run.cluster), (ms) => run.pass(ms))
    await run.write(800)
  },
  secondEvent: async (run, victim) => {
    run.endFaults()
    await run.untilWhole()
    await secondEvent(run, victim)
  },
  slowDisk: ({ random }, { disk }) => {
    disk.writeMsMax = random.pick([4, 60, 600])
  },

  slowSyncs: async (run, { disk }) => {
    run.startAll()
    disk.syncMs = run.random.pick([1200, 2500, Infinity])
    await run.pass(run.random.below(6000))
    disk.syncMs = run.random.pick([0, 0, 300])
  },

  /** In a healthy cluster that takes writes, the victim starts again with a disk that stays slow. Its copies slow the leader down. */
  restartWithSlowDisk: async (run, victim) => {
    run.endFaults()
    run.cluster.network.delayMs = () => 0
    await run.untilWhole()
    victim.crash()
    await run.write(1500)
    victim.disk.syncMs = run.random.pick([700, 1200, 1500, 1500])
    run.start(victim)
    for (const endMs = run.cluster.now + COPY_MS_MAX; victim.state.quorum.ranks.length === 0;) {
      assert.ok(run.cluster.now < endMs, `mon.${victim.name} copies without end, and does not join`)
      await run.write(8000)
    }
    victim.disk.syncMs = 0
  },
} satisfies Record<string, Fault>

const OF_SIZES = {
  largeWrites: ({ large, random }, victim) =>
    large.write(victim, 1 + random.below(6), random.pick([0.1, 0.5, 1])),

  tooLarge: ({ large }, victim) => large.writeTooLarge(victim),

  /** Many writes wait while all disks pause, and are then ready for one proposal. */
  burst: async (run, victim) => {
    const { members, random } = run
    for (const { disk } of members) disk.syncMs = Infinity
    run.large.write(victim, random.pick([20, 60]), random.pick([0.05, 0.3]))
    await run.pass(random.below(1000))
    for (const { disk } of members) disk.syncMs = 0
  },

  /** Clients ask for large values and stop reading, so the replies stay in the victim's memory. Others must be served meanwhile. */
  stoppedReaders: async (run, victim) => {
    const { cluster, large } = run
    large.write(victim, 1, 1)
    await run.pass(500)
    const readers = Array.from({ length: 8 }, () => cluster.client())
    for (const reader of readers) reader.at(victim).getKey('x')
    await run.pass(300)
    for (const reader of readers) for (let i = 0; i < 6; i++) reader.at(victim).getKey(large.lastKey)
    await cluster.wait(0)
    for (const { process } of readers) process.stop()
    await run.pass(6000)
    for (const reader of readers) {
      reader.process.resume()
      reader.closeAll()
    }
  },

  /** The victim is alone for minutes, and probes its peers in vain. */
  longOutage: async (run, victim) => {
    for (const mon of run.members) if (mon !== victim) mon.crash()
    await run.cluster.wait(run.random.pick([60_000, 300_000]))
    run.startAll()
  },

  /** The victim is down during many elections, whose messages pile up in the queues for it. */
  manyElections: async (run, victim) => {
    const { cluster, random } = run
    if (run.members.length <= FEWEST) return
    run.endFaults()
    await run.untilWhole()
    victim.crash()
    const operator = cluster.client()
    const others = run.members.filter((mon) => mon !== victim)
    const { queueMessagesMax } = cluster.limits.net
    for (let i = 0; i < (queueMessagesMax <= ELECTIONS.many ? queueMessagesMax : ELECTIONS.few); i++) {
      await cluster.until(() => cluster.isQuorum(others))
      const session = operator.at(random.pick(others))
      const tid = session.tell('quorum enter')
      await cluster.until(() => session.replies.has(tid) || session.closed !== undefined)
    }
    operator.closeAll()
    run.startAll()
  },

  /** The victim misses few versions, but large ones. The others must go on, and it must join them. */
  missLargeWrites: async (run, victim) => {
    const { cluster, random } = run
    if (run.members.length <= FEWEST) return
    run.endFaults()
    await run.untilWhole(() => run.large.isIdle)
    victim.crash()
    const other = random.pick(run.members.filter((mon) => mon !== victim))
    run.large.write(other, 2 + random.below(5), 1)
    await cluster.until(() => run.large.isIdle)
    await run.untilWhole()
    assert.equal((await cluster.ask(victim, { prefix: 'config-key set', key: 'after', val: 'x' })).result, 0)
  },
} satisfies Record<string, Fault>

const OF_MONMAPS = {
  add: (run) => {
    const mon = unused(run)
    if (mon !== undefined)
      run.command({
        prefix: 'mon add',
        name: mon.name,
        addr: printAddr(expectDefined(mon.addrs[0], 'an address')),
      })
  },

  /** A new monitor asks the leader to add it. */
  join: (run) => {
    const mon = unused(run)
    if (mon !== undefined) run.start(mon)
  },

  remove: (run, { name }) => {
    if (run.members.length >= FEWEST) run.command({ prefix: 'mon rm', name })
  },

  move,

  /** The victim learns of its new addresses from a peer's reply to its probe, not from a commit. */
  moveWhileDown: async (run, victim) => {
    run.startAll()
    victim.crash()
    await run.pass(2000)
    move(run, victim)
    await run.pass(2000)
    run.start(victim)
  },

  /** The victim's machine comes back with another address, and nobody tells the cluster. */
  relocate: (run, victim) => {
    const { index, addrs } = victim
    victim.movedTo = addrsOf(sameAddrvec(addrs, addrsOf(index)) ? secondPlace(index) : index)
    restart(run, victim)
  },

  rank: (run, { name }) =>
    run.command({ prefix: 'mon set-rank', name, rank: run.random.below(run.members.length) }),

  loseMajority: (run, victim) => loseMajority(run, victim),
  loseAll: (run, victim) => loseAll(run, victim),
  procedure: (run) => performProcedure(run),
} satisfies Record<string, Fault>

const ALL = {
  ...OF_PROCESSES,
  ...OF_NETWORK,
  ...OF_LEASES,
  ...OF_DISKS,
  ...OF_SIZES,
  ...OF_MONMAPS,
  ...OF_STORES,
}

export type FaultName = keyof typeof ALL

export const FAULTS: Readonly<Record<FaultName, Fault>> = ALL
