/**
 * What operators do to monitors, as the guides of Ceph, its vendors and Rook describe it. The simulator and `make differential` draw the
 * same procedures, and judge them alike: each ends with one quorum of the intended monitors, which have one monmap and every acknowledged
 * write. The choices depend only on the seed, so that two programs get the same sequence.
 *
 * Source: ceph doc/rados/operations/add-or-rm-mons.rst, doc/rados/troubleshooting/troubleshooting-mon.rst.
 */
import assert from 'node:assert/strict'
import { isDeepStrictEqual } from 'node:util'
import { expectDefined } from '#base/assert.ts'
import { type EntityAddrvec, msgr2Addr, printAddr } from '#ceph/codec/type/entity-addr.ts'
import { addMon, monInfo, moveMons, removeMon } from '#ceph/map/mon-map/edit.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { minQuorum } from '#ceph/map/mon-map/rank.ts'
import { type Deployment, MACHINE_NAMES, type MonitorView, type Names, OFFLINE_TOOLS } from './deployment.ts'
import type { Random } from './random.ts'

/** Longer than Ceph's monitors need to probe, and to exit if they were removed. */
const BOOT_MS = 4000
/** Shorter than an election of Ceph's monitors, and longer than one of Monclave's. */
const LATE_MS = 1500

export const printMsgr2Addr = (addrs: EntityAddrvec): string =>
  printAddr(expectDefined(msgr2Addr(addrs), 'a msgr2 address'))

const without = (names: Names, others: Names): Names => names.filter((name) => !others.includes(name))

export class Operator {
  readonly site: Deployment
  readonly random: Random
  /** The monitors that the monmap should have. */
  members: Names
  private readonly moved = new Set<string>()
  /** The keys whose writes were acknowledged; each has itself as its value. */
  private readonly keys: string[] = []
  private writeCount = 0

  constructor(site: Deployment, random: Random, founders: Names) {
    this.site = site
    this.random = random
    this.members = founders
  }

  get unused(): Names {
    return without(MACHINE_NAMES, this.members)
  }

  /** At least one and at most `countMax` of `names`, in random order. */
  some(names: Names, countMax = names.length): Names {
    return this.random.shuffled(names).slice(0, 1 + this.random.below(Math.min(countMax, names.length)))
  }

  addrsOf(name: string): EntityAddrvec {
    return this.site.addrsOf(name, this.moved.has(name))
  }

  addrOf(name: string): string {
    return printMsgr2Addr(this.addrsOf(name))
  }

  move(names: Names): void {
    for (const name of names) if (!this.moved.delete(name)) this.moved.add(name)
  }

  /** `map`, as `monmaptool` edits it to have the intended monitors. */
  edited(map: MonMap): MonMap {
    const kept = without(map.ranks, this.members).reduce(removeMon, map)
    const atPlaces = moveMons(kept, new Map(kept.ranks.map((name) => [name, this.addrsOf(name)])))
    return without(this.members, kept.ranks).reduce(
      (all, name) => addMon(all, monInfo(name, this.addrsOf(name))),
      atPlaces,
    )
  }

  /** Creates the directories of new monitors, which listen at their first places. */
  async create(names: Names, map: MonMap): Promise<void> {
    for (const name of names) await this.site.create(name, map)
  }

  enlist(names: Names): void {
    for (const name of names) this.moved.delete(name)
    this.members = [...this.members, ...names].toSorted()
  }

  async stop(names: Names): Promise<void> {
    await this.site.stop(names, this.random.pick(['shut down', 'kill'] as const))
  }

  /** Starts monitors at once, or one after another. */
  async start(names: Names): Promise<void> {
    if (this.random.chance(0.5)) return this.site.start(names)
    for (const name of this.random.shuffled(names)) {
      await this.site.start([name])
      await this.site.wait(this.random.below(BOOT_MS))
    }
  }

  /** `isKept` is false for a write that the procedure is about to give up. */
  async write(at: string, isKept = true): Promise<void> {
    const key = `procedure/${++this.writeCount}`
    await this.site.command(at, 'config-key set', { key, val: key })
    if (isKept) this.keys.push(key)
  }

  /** Waits until exactly `running` are in the quorum, and all of them have the intended monmap. */
  async expectQuorum(running = this.members): Promise<void> {
    const mons = Object.fromEntries(this.members.map((name) => [name, this.addrOf(name)]))
    let views: readonly (MonitorView | undefined)[] = []
    const isFormed = await this.site.waitFor(async () => {
      views = await Promise.all(running.map(this.site.viewOf))
      const expected = { quorum: running.toSorted(), epoch: views[0]?.epoch, mons }
      return views.every((view) => isDeepStrictEqual(view, expected))
    })
    assert.ok(
      isFormed,
      `no quorum of ${running.join()} with a monmap of ${this.members.join()}: ${JSON.stringify(views)}`,
    )
  }

  /** The rule for every procedure. */
  async judge(): Promise<void> {
    await this.expectQuorum()
    await this.write(this.random.pick(this.members))
    for (const name of this.members) {
      const dump = await this.site.command(name, 'config-key dump', { key: 'procedure/' })
      const lost = this.keys.filter((key) => !dump.includes(`"${key}": "${key}"`))
      assert.deepEqual(lost, [], `mon.${name} lacks acknowledged writes`)
    }
    for (const name of this.unused)
      assert.deepEqual(
        (await this.site.viewOf(name))?.quorum ?? [],
        [],
        `mon.${name} was removed, and is in a second quorum`,
      )
  }

  /** Draws a procedure that fits the cluster, performs it, and judges the outcome. Returns its name. */
  async performAny(): Promise<ProcedureName> {
    const [name, { perform }] = this.random.pick(
      PROCEDURE_NAMES.map((name) => [name, PROCEDURES[name]] as const).filter(([, { fits }]) => fits(this)),
    )
    this.site.note(`procedure on ${this.members.join()}: ${name}`)
    await perform(this)
    await this.judge()
    return name
  }
}

interface Procedure {
  readonly fits: (operator: Operator) => boolean
  readonly perform: (operator: Operator) => Promise<void>
}

const always = (): boolean => true
const hasRoom = ({ unused }: Operator): boolean => unused.length > 0
/** How many monitors can stop while a quorum remains. */
const spareCount = ({ members }: Operator): number => members.length - minQuorum(members.length)
const hasSpare = (operator: Operator): boolean => spareCount(operator) > 0

/** `ceph mon add` or the new monitor's own request, sent to `running`. Returns the new monitor. */
const addOne = async (operator: Operator, running: Names, isListedFirst: boolean): Promise<string> => {
  const { site, random } = operator
  const [name, at] = [random.pick(operator.unused), random.pick(running)]
  const map = await site.getMonmap(at)
  operator.enlist([name])
  await operator.create([name], map)
  if (isListedFirst) await site.command(at, 'mon add', { name, addr: operator.addrOf(name) })
  await site.start([name])
  return name
}

const removeOne = async (operator: Operator, running: Names, name: string): Promise<void> => {
  await operator.site.command(operator.random.pick(without(running, [name])), 'mon rm', { name })
  operator.members = without(operator.members, [name])
  await operator.expectQuorum(without(running, [name]))
  await operator.site.stop([name], 'kill')
}

/** Stops a monitor, and lets the others change the monmap without it. Returns the monitors that run. */
const changeWithout = async (
  operator: Operator,
  absent: string,
  beforeChange: () => Promise<void>,
): Promise<Names> => {
  const running = without(operator.members, [absent])
  await operator.stop([absent])
  await operator.expectQuorum(running)
  await beforeChange()
  if (hasRoom(operator)) {
    const all = [...running, await addOne(operator, running, false)]
    await operator.expectQuorum(all)
    return all
  }
  const removed = operator.random.pick(running)
  await removeOne(operator, running, removed)
  return without(running, [removed])
}

/** Injects the intended monmap into some of the stopped monitors `kept`, and creates the `added` ones with it. */
const injectInto = async (operator: Operator, kept: Names, added: Names): Promise<void> => {
  const { site, random } = operator
  const map = operator.edited(await site.extract(random.pick(kept)))
  await operator.create(added, map)
  const injected = [
    ...(random.chance(0.5) ? kept : operator.some(kept)),
    ...(random.chance(0.3) ? added : []),
  ]
  site.note(`injecting a monmap of ${operator.members.join()} into ${injected.join()}`)
  for (const name of injected) await site.inject(name, map)
}

/** A majority is lost, perhaps after the others have missed a write. Returns the lost monitors. */
const loseMajority = async (operator: Operator): Promise<Names> => {
  const { site, random, members } = operator
  const survivors = operator.some(members, members.length - minQuorum(members.length))
  const lost = without(members, survivors)
  // Ceph's monitor discards a value that it has only accepted when it continues alone; this write commits the one before everywhere.
  await operator.write(random.pick(members), false)
  if (random.chance(0.5)) {
    await operator.stop(survivors)
    if (lost.length >= minQuorum(members.length)) await operator.write(random.pick(lost), false)
  }
  await site.stop(members, 'kill')
  await site.abandon(lost, survivors)
  operator.members = survivors.toSorted()
  return lost
}

const PROCEDURES = {
  'inject the current monmap': {
    fits: always,
    perform: async (operator) => {
      const { site, random, members } = operator
      const map = await site.getMonmap(random.pick(members))
      const injected = operator.some(members)
      const stopped = random.chance(0.3) ? members : injected
      await operator.stop(stopped)
      for (const name of injected) await site.inject(name, map)
      await operator.start(stopped)
      await operator.expectQuorum()
      // The next change shows whether all monitors continue from that monmap.
      if (members.length > 2) await removeOne(operator, members, random.pick(members))
      else await addOne(operator, members, true)
    },
  },
  'inject the current monmap into a monitor that has missed a change': {
    fits: hasSpare,
    perform: async (operator) => {
      const name = operator.random.pick(operator.members)
      const running = await changeWithout(operator, name, () => Promise.resolve())
      await operator.site.inject(name, await operator.site.getMonmap(operator.random.pick(running)))
      await operator.site.start([name])
    },
  },
  'inject a monmap that a change then overtakes': {
    fits: hasSpare,
    perform: async (operator) => {
      const { site, random, members } = operator
      const name = random.pick(members)
      const map = await site.getMonmap(name)
      await changeWithout(operator, name, () => site.inject(name, map))
      await site.start([name])
    },
  },
  'continue with the survivors, and let the removed monitors boot': {
    fits: ({ members }) => members.length > 1,
    perform: async (operator) => {
      const lost = await loseMajority(operator)
      await injectInto(operator, operator.members, [])
      await operator.start(operator.members)
      await operator.judge()
      // After a power failure, the survivors may be the last to boot.
      const isLate = operator.random.chance(0.3)
      if (isLate) await operator.stop(operator.members)
      await (isLate ? operator.site.start(lost) : operator.start(lost))
      if (isLate) {
        await operator.site.wait(LATE_MS)
        await operator.site.start(operator.members)
      }
      await operator.site.wait(2 * BOOT_MS)
      await operator.judge()
      await operator.site.stop(lost, 'kill')
    },
  },
  'replace a lost majority with one injected monmap': {
    fits: (operator) => operator.members.length > 1 && hasRoom(operator),
    perform: async (operator) => {
      const added = operator.some(operator.unused)
      await loseMajority(operator)
      const survivors = operator.members
      operator.enlist(added)
      await injectInto(operator, survivors, added)
      await operator.site.start(survivors)
      await operator.start(added)
    },
  },
  'grow by one injected monmap': {
    fits: hasRoom,
    perform: async (operator) => {
      const [kept, added] = [operator.members, operator.some(operator.unused)]
      await operator.stop(kept)
      operator.enlist(added)
      await injectInto(operator, kept, added)
      await operator.site.start(kept)
      await operator.start(added)
    },
  },
  'create a monitor, and inject its monmap': {
    fits: hasRoom,
    perform: async (operator) => {
      const { site, random } = operator
      const current = await site.getMonmap(random.pick(operator.members))
      const name = random.pick(operator.unused)
      operator.enlist([name])
      await operator.create([name], operator.edited(current))
      // Each injection raises the epoch, perhaps beyond the cluster's.
      for (let count = random.pick([1, 1, 4]); count > 0; count--)
        await site.inject(name, operator.edited(current))
      await site.start([name])
    },
  },
  'move monitors by an injected monmap': {
    fits: always,
    perform: async (operator) => {
      const { site, random, members } = operator
      await operator.stop(members)
      operator.move(random.chance(0.5) ? members : operator.some(members))
      const map = operator.edited(await site.extract(random.pick(members)))
      for (const name of members) await site.inject(name, map)
      await operator.start(members)
    },
  },
  'add a monitor': {
    fits: hasRoom,
    perform: async (operator) => void (await addOne(operator, operator.members, operator.random.chance(0.5))),
  },
  'remove a monitor': {
    fits: ({ members }) => members.length > 2,
    perform: (operator) => removeOne(operator, operator.members, operator.random.pick(operator.members)),
  },
  'recreate a monitor': {
    fits: ({ members }) => members.length > 1,
    perform: async (operator) => {
      const name = operator.random.pick(operator.members)
      const map = await operator.site.getMonmap(name)
      await operator.stop([name])
      await operator.create([name], map)
      await operator.site.start([name])
    },
  },
  'run an offline tool': {
    fits: always,
    perform: async (operator) => {
      const [names, tool] = [operator.some(operator.members), operator.random.pick(OFFLINE_TOOLS)]
      await operator.stop(names)
      for (const name of names) await operator.site.runTool(name, tool)
      await operator.start(names)
    },
  },
} satisfies Record<string, Procedure>

export type ProcedureName = keyof typeof PROCEDURES
// `Object.keys` types the keys of any object as strings.
const PROCEDURE_NAMES = Object.keys(PROCEDURES) as readonly ProcedureName[]
