/** What can happen to a simulated quorum, and what its operator can do. */
import { printAddr, printAddrvec, sameAddrvec } from '../../src/codec/type/entity-addr.ts'
import { known } from '../../src/base/assert.ts'
import { rank as toRank } from '../../src/base/brand.ts'
import type { SimulatedMon } from '../harness/simulated/simulated-mon.ts'
import { addrsOf } from '../harness/simulated/simulated-peer.ts'
import { peerOf } from '../harness/service/osds.ts'
import type { FaultRun } from './fault-run.ts'
import { secondPlace } from './world.ts'

/** `victim` is a random monitor of the newest monmap. */
type Fault = (run: FaultRun, victim: SimulatedMon) => void

const FEWEST = 2
const MOST = 5

/** A firewall refuses connections between a running monitor and the others, so the others continue at once. */
const shutOut: Fault = ({ quorum }, victim) => {
  quorum.partition(victim.index)
  for (const mon of quorum.mons) if (mon.up && mon !== victim) quorum.refuse(mon, victim)
}

const restart = (run: FaultRun, mon: SimulatedMon): void => {
  run.quorum.crash(mon.index)
  run.start(mon)
}

/** A machine that has never been a monitor, if the monmap has room. */
const unused = (run: FaultRun): SimulatedMon | undefined =>
  run.members.length >= MOST
    ? undefined
    : run.quorum.mons.find((mon) => mon.life === 0 && !run.members.includes(mon))

const move: Fault = (run, { name, index, addrs }) => {
  const place = sameAddrvec(addrs, addrsOf(index)) ? secondPlace(index) : index
  run.command({ prefix: 'mon set-addrs', name, addrs: printAddrvec(addrsOf(place)) })
}

/** Lets time pass while a client of each monitor reads, so that all have leases. */
const passReading = (run: FaultRun, ms: number): void => {
  for (const { up, index } of run.members) if (up) run.quorum.client(index).getKey('x')
  run.pass(ms)
}

export const FAULTS = {
  none: () => undefined,
  crash: ({ quorum }, { index }) => quorum.crash(index),
  stop: ({ quorum }, { index }) => quorum.stop(index),
  suspend: (run, { index }) => {
    run.quorum.suspend(index)
    run.pass(run.random.below(3000))
    run.quorum.resume(index)
  },
  startAll: (run) => run.startAll(),
  partition: (run, { index }) => run.quorum.partition(index, run.anyMember().index),
  cutPair: (run, { index }) => run.quorum.cutPair(index, run.anyMember().index),
  cutWire: (run, { index }) => run.quorum.cutWire(index, run.anyMember().index),
  heal: ({ quorum }) => quorum.heal(),
  shutOut,

  /** All lose power at the moment when a client has its answer, and the leader stays down: the write must be on other disks. */
  powerFailure: (run) => {
    const { quorum } = run
    const lost = quorum.leader()
    run.untilAcknowledged()
    for (const { index } of quorum.mons) quorum.crash(index)
    for (const mon of run.members) if (mon !== lost) run.start(mon)
  },

  /** The victim reads on, while all that have promised to wait for it forget their promises. */
  restartOthers: (run, victim) => {
    run.quorum.partition(victim.index)
    for (const mon of run.members) if (mon !== victim) restart(run, mon)
    shutOut(run, victim)
  },

  /** Two monitors are lost within one lease, so that the waits for them end at different times; then in the other order. */
  oneAfterAnother: (run, victim) => {
    const { quorum } = run
    if (run.members.length < FEWEST) return
    const pair = [victim, run.random.pick(run.members.filter((mon) => mon !== victim))]
    for (const order of [pair, pair.toReversed()]) {
      run.startAll()
      passReading(run, 1200)
      for (const { index } of order) {
        quorum.crash(index)
        quorum.waitFor(() => quorum.leader()?.state.quorum.ranks.includes(toRank(index)) === false, 300)
        passReading(run, 50)
      }
      run.pass(600)
    }
  },

  /** The victim starts again at once, just after it has acknowledged a lease that is longer than its own. */
  restartUnderLongLease: (run, victim) => {
    run.startAll()
    run.command({
      prefix: 'config set',
      who: `mon.${run.quorum.leader()?.name ?? 'a'}`,
      name: 'monclave_lease',
      value: '1',
    })
    passReading(run, 1500)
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

  /** Messages that have arrived arrive again, a while later. */
  repeat: (run) => {
    for (let i = 0; i < 20; i++) {
      run.quorum.repeat(run.anyMember().index, run.anyMember().index, 1 + run.random.below(4))
      run.pass(run.random.below(100))
    }
  },

  /** The victim starts again with the other rule for leases, as when Ceph's monitor replaces this one, or the reverse. */
  otherRule: (run, victim) => {
    const isStrict = victim.options['monclave_strict_lease'] === 'false'
    victim.options = { monclave_strict_lease: String(isStrict) }
    restart(run, victim)
  },

  /** The victim misses so many versions that it has to copy a store; the next faults strike during that copy. */
  fallBehind: (run, victim) => {
    run.startAll()
    run.quorum.heal()
    run.quorum.crash(victim.index)
    run.pass(1500 + run.random.below(6000))
    run.start(victim)
    run.quorum.waitFor(() => victim.state.phase === 'synchronizing', 3000)
  },

  slowDisk: ({ random }, victim) => {
    victim.writeMsMax = random.pick([4, 60, 600])
  },

  /** For a few seconds, or until the victim's next start. */
  slowSyncs: (run, victim) => {
    run.startAll()
    victim.disk.syncMs = run.random.pick([1200, 2500, Infinity])
    run.pass(run.random.below(6000))
    victim.disk.syncMs = run.random.pick([0, 0, 300])
  },

  /** From now on, round trips to the victim, or between all, may be longer than a lease. */
  far: (run, { index }) => {
    const [ms, areAll] = [run.random.pick([0, 125, 225, 450]), run.random.chance(0.5)]
    run.quorum.delayMs = (from, to) => (areAll || from === index || to === index ? ms : 0)
    run.startAll()
    run.pass(5000)
  },

  add: (run) => {
    const mon = unused(run)
    if (mon !== undefined)
      run.command({ prefix: 'mon add', name: mon.name, addr: printAddr(known(mon.addrs[0], 'an address')) })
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

  /** The victim learns of its new addresses from a peer's answer to its probe, not from a commit. */
  moveWhileDown: (run, victim) => {
    run.startAll()
    run.quorum.crash(victim.index)
    run.pass(2000)
    move(run, victim)
    run.pass(2000)
    run.start(victim)
  },

  /** The victim's machine comes back with another address, and nobody tells the cluster. */
  relocate: (run, victim) => {
    const { index, addrs } = victim
    victim.movedTo = addrsOf(sameAddrvec(addrs, addrsOf(index)) ? secondPlace(index) : index)
    restart(run, victim)
  },

  /** Hundreds of requests of OSDs at every monitor, and more writes at one than a step takes. */
  overload: (run, victim) => {
    const { type, num, identity } = peerOf(0)
    for (const { index } of run.members.filter(({ up }) => up)) {
      const osd = run.quorum.client(index, { type, num, identity })
      for (let i = 0; i < 300; i++) osd.send({ _tag: 'MMonGetVersion', handle: 1n, what: 'osdmap' })
    }
    const writer = victim.up ? run.quorum.client(victim.index) : undefined
    for (let i = 0; i < 300; i++) writer?.setKey('load', String(i))
  },

  /** The victim keeps its clients' requests while the others go on without it. */
  isolate: (run, victim) => {
    run.startAll()
    run.quorum.partition((run.random.chance(0.5) ? (run.quorum.leader() ?? victim) : victim).index)
    run.pass(2000 + run.random.below(6000))
    run.quorum.heal()
    run.pass(2000)
  },

  rank: (run, { name }) =>
    run.command({ prefix: 'mon set-rank', name, rank: run.random.below(run.members.length) }),
} satisfies Record<string, Fault>

export type FaultName = keyof typeof FAULTS
