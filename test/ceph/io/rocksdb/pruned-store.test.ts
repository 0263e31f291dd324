/**
 * Tests pruned full osdmaps: our monitor and the real `ceph-mon` take turns on one store. Each must return every epoch,
 * no matter which of them pruned it, and continue to prune and trim where the other stopped.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import { osdMapCrc, osdMapOf } from '#ceph/map/osd-map/codec.ts'
import { fullCrcOf } from '#ceph/map/osd-map/incremental-codec.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { pinnedEpochs } from '#service/osdmap/manifest.ts'
import { type Implementation, makeQuorum, type QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'
import type { CommandJson } from '#tools/harness/service/command-of.ts'
import { skipAfterFailure } from '#test/ceph/support/first-failure.ts'
import { MonProcesses } from '#test/ceph/support/mon-process.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { readStore } from '#test/ceph/support/store-agreement.ts'

const PORT = firstPort(import.meta.filename)
const KEPT = 5
const INTERVAL = 4
const SETTINGS = [
  'paxos propose interval = 0.01',
  'paxos min wait = 0.01',
  'mon tick interval = 1',
  `mon min osdmap epochs = ${KEPT}`,
  'mon osdmap full prune min = 4',
  `mon osdmap full prune interval = ${INTERVAL}`,
  'paxos service trim min = 1',
]

interface Told {
  readonly code: number
  readonly data: string
}

/** The osdmaps in the store of a stopped monitor. */
interface Left {
  readonly store: StoreView
  readonly first: number
  readonly last: number
  /** Epochs whose full map is in the store. */
  readonly full: readonly number[]
  readonly pinned: readonly number[]
}

describe('a store that our monitor and the real one use in turn', function () {
  skipAfterFailure(this)
  let cluster: QuorumCluster
  let monitors: MonProcesses

  before(function () {
    if (!haveCeph()) this.skip()
    cluster = makeQuorum(PORT, ['ours'], SETTINGS)
    monitors = new MonProcesses(cluster)
  })

  after(async () => {
    await monitors.kill(cluster.names)
    cluster.stop()
  })

  // One client for all of them: starting one takes longer than any command.
  const ask = (commands: readonly CommandJson[]): readonly Told[] => {
    const script = join(import.meta.dirname, '../../support/raw-command.py')
    const args = [script, cluster.conf, cluster.adminSocket('a'), ...commands.map((c) => JSON.stringify(c))]
    const told = JSON.parse(execFileSync('/usr/bin/python3', args, { encoding: 'utf8' })) as readonly Told[]
    for (const [i, { code }] of told.entries()) assert.equal(code, 0, JSON.stringify(commands[i]))
    return told
  }

  const report = (): { readonly first: number; readonly last: number } => {
    const [told] = ask([{ prefix: 'report' }])
    const facts = JSON.parse(told?.data ?? '') as Record<string, number>
    return { first: Number(facts['osdmap_first_committed']), last: Number(facts['osdmap_last_committed']) }
  }

  const mapsFrom = (first: number, last: number): ReadonlyMap<number, Buffer> => {
    const epochs = Array.from({ length: last - first + 1 }, (_, i) => first + i)
    const told = ask(epochs.map((epoch) => ({ prefix: 'osd getmap', epoch })))
    return new Map(epochs.map((epoch, i) => [epoch, Buffer.from(told[i]?.data ?? '', 'latin1')]))
  }

  const left = async (): Promise<Left> => {
    const store = await readStore(join(cluster.dataDirectory('a'), 'store.db'))
    const full = [...store.after(undefined)].flatMap(([prefix, key]) => {
      const epoch = prefix === 'osdmap' ? /^full_(\d+)$/.exec(key)?.[1] : undefined
      return epoch === undefined ? [] : [Number(epoch)]
    })
    return {
      store,
      first: Number(store.u64('osdmap', 'first_committed')),
      last: Number(store.u64('osdmap', 'last_committed')),
      full: full.sort((a, b) => a - b),
      pinned: pinnedEpochs(store).map(Number),
    }
  }

  // An incremental has the checksum of the map that it led to when it was made.
  const areAsMade = ({ store }: Left, maps: ReadonlyMap<number, Buffer>): void => {
    for (const [epoch, bytes] of maps) {
      const map = osdMapOf(bytes)
      assert.ok(E.isRight(map) && map.right.epoch === epoch, `osdmap ${epoch} cannot be read`)
      const inc = store.get('osdmap', epoch.toString())
      assert.ok(inc !== undefined && fullCrcOf(inc) === osdMapCrc(bytes), `osdmap ${epoch} is another`)
    }
  }

  const isPruned = ({ first, last, full, pinned }: Left): void => {
    const lastPinned = pinned.at(-1) ?? 0
    assert.ok(lastPinned > last - KEPT - 2 * INTERVAL, `${lastPinned} of ${last} is pinned last`)
    assert.equal(pinned[0], first)
    for (const [i, epoch] of pinned.entries()) if (i > 0) assert.equal(epoch % INTERVAL, 1)
    const after = Array.from({ length: last - lastPinned }, (_, i) => lastPinned + 1 + i)
    assert.deepEqual(full, [...pinned, ...after])
  }

  const start = async (owner: Implementation, ...options: readonly string[]): Promise<void> => {
    monitors.start('a', owner, options)
    for (let tries = 0; !(await monitors.isComplete()); tries++) {
      assert.ok(tries < 300, 'it does not lead')
      await sleep(50)
    }
  }

  const EPOCHS = Array.from({ length: 16 }, (_, i) => ({
    prefix: i % 2 === 0 ? 'osd set' : 'osd unset',
    key: 'noout',
  }))

  for (const owner of ['real', 'ours', 'real'] as const)
    it(`has its osdmaps pruned by ${owner === 'ours' ? 'ours' : 'the real one'}, which still returns every epoch`, async () => {
      await start(owner, '--mon-debug-block-osdmap-trim=true')
      ask(EPOCHS)
      const { first, last } = report()
      const maps = mapsFrom(first, last)
      await monitors.kill(['a'])
      const now = await left()
      areAsMade(now, maps)
      isPruned(now)
    })

  for (const owner of ['ours', 'real'] as const)
    it(`has its osdmaps trimmed by ${owner === 'ours' ? 'ours' : 'the real one'}, which returns the remaining epochs`, async () => {
      const { first: before } = await left()
      // In the middle of an interval.
      const to = before + INTERVAL + 2
      await start(owner, `--mon-osd-force-trim-to=${to}`)
      while (report().first < to) await sleep(200)
      const { first, last } = report()
      const maps = mapsFrom(first, last)
      await monitors.kill(['a'])
      const now = await left()
      assert.equal(now.first, to)
      areAsMade(now, maps)
      isPruned(now)
    })
})
