/** Replays the actions of spec/MonRestore.tla on the production code of `restore` and a complete simulated monitor. */
import assert from 'node:assert/strict'
import { transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { asInt, asItems, byRank, type TlaState } from '#conformance/tlc/tla-value.ts'
import { UNCONFIRMED_KEY } from '#service/osdmap/restored.ts'
import { epochOps, osdmapSourceOf } from '#toolkit/backup/history.ts'
import { classifyOsds, joinHistories } from '#toolkit/backup/preflight.ts'
import { renewalOps } from '#toolkit/backup/renew.ts'
import { bootOf, peerOf } from '#tools/harness/service/osds.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { type Adapter, replayActions } from './replay.ts'

const OSDS = [0, 1, 2]
const [DOWN, REPLIES, LISTENS] = [0, 1, 2]
const TICKS_MS = 16_000

/** Builds the restored store from the backup and the osdmaps from..to of the lost store. `osds` specifies how each OSD responds. */
const restoreStore = (
  backup: StoreView,
  lost: StoreView,
  [from, to, ...osds]: readonly [number, number, ...number[]],
  nowMs: number,
): StoreView => {
  const fullSource = osdmapSourceOf(lost, 'the vault')
  const full = (epoch: number): Buffer | undefined =>
    epoch >= from && epoch <= to ? fullSource.full(epoch) : undefined
  const maps = { ...fullSource, starts: [from], neededFrom: 0, last: to, full, incremental: () => undefined }
  const history = joinHistories({ name: 'the backup', store: backup }, [maps], false)
  const osdSources = OSDS.filter((osd) => osds[osd] === REPLIES).map((osd) => ({ ...maps, osd }))
  const guards = classifyOsds(backup, history, osdSources, new Set(OSDS.filter((osd) => osds[osd] !== DOWN)))
  const order = {
    names: ['a'],
    lostOutsideMonmap: [],
    otherStores: [],
    isOfVault: false,
    nowMs,
    fsMap: undefined,
  }
  const ops = renewalOps(backup, { ...order, history, ...guards })
  return backup.apply(transactionOf([...[...epochOps(history)].flat(), ...ops]))
}

const replay: Adapter['replay'] = ({ steps }) => {
  const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
  const store = (): StoreView => quorum.mon(0).state.store
  const newestEpoch = (): number => quorum.mon(0).state.services.osdmap.map.epoch
  const sendAsOsd = (osd: number, message: Parameters<SimulatedClient['send']>[0]): SimulatedClient => {
    const { type, num, identity, addrs } = peerOf(osd)
    const client = quorum.client(0, { type, num, identity, addrs })
    client.send(message)
    quorum.wait(TICKS_MS)
    return client
  }
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0))
  for (const osd of OSDS) {
    quorum.ask(0, { prefix: 'osd create' })
    sendAsOsd(osd, bootOf(osd))
  }
  const backup = store()
  const offset = newestEpoch() - 1
  const mapAt = (epoch: number): Buffer | undefined => store().get('osdmap', `full_${offset + epoch}`)
  const receivedMaps: { osd: number; epoch: number; map: Buffer }[] = []
  const beforeRestore = steps.slice(
    0,
    steps.findIndex((step) => step.startsWith('Next')),
  )
  replayActions(steps, {
    NewMap: (epoch, timeline) => {
      const hasEpoch = (osd: number, osdEpoch: number): boolean =>
        osdEpoch === 1 || beforeRestore.includes(`Learn ${osd} ${osdEpoch}`)
      const ids = OSDS.filter(
        (osd) => timeline === 1 && hasEpoch(osd, epoch - 1) && !hasEpoch(osd, epoch),
      ).map(String)
      quorum.ask(
        0,
        ids.length > 0
          ? { prefix: 'osd down', ids }
          : { prefix: 'osd setmaxosd', newmax: 10 * timeline + epoch },
      )
      if (timeline === 1) assert.equal(newestEpoch(), offset + epoch)
    },
    Learn: (osd, epoch) => {
      const what = new Map([['osdmap', { start: BigInt(offset + epoch), onetime: true }]])
      const { received } = sendAsOsd(osd, { _tag: 'MMonSubscribe', what, hostname: '' })
      if (offset + epoch > newestEpoch() || !received.some(({ message }) => message._tag === 'MOSDMap'))
        return
      receivedMaps.push({ osd, epoch, map: mapAt(epoch) ?? assert.fail('NothingSkipped') })
      for (const old of receivedMaps)
        assert.ok(old.osd !== osd || old.map.equals(mapAt(old.epoch) ?? old.map), 'OneHistory')
    },
    Override: () => void quorum.ask(0, { prefix: 'config-key rm', key: UNCONFIRMED_KEY }),
    // TLC reports the action Restore under the name Next.
    Next: (from, to, ...osds) => {
      const next = restoreStore(backup, store(), [offset + from, offset + to, ...osds], quorum.now)
      quorum.crash(0)
      quorum.start(0, next)
      quorum.wait(TICKS_MS)
    },
    Confirm: (osd, epoch) => void sendAsOsd(osd, { ...bootOf(osd), version: BigInt(offset + epoch) }),
  })
}

const epochsOf = (state: TlaState): readonly number[] =>
  byRank(state.get('maps')).map((maps) => asItems(maps).length)

export const RESTORE: Adapter = {
  parameters: (action, before, after) => {
    const last = asItems(after.get('history')).length
    if (action === 'NewMap') return [last, asInt(after.get('timeline'))]
    const isMemberOfAny = (state: TlaState, osd: number, ...sets: readonly string[]): boolean =>
      sets.some((set) => asItems(state.get(set)).map(asInt).includes(osd))
    const responseOf = (epoch: number, osd: number): number =>
      isMemberOfAny(after, osd, 'awaited')
        ? LISTENS
        : epoch > last || isMemberOfAny(after, osd, 'absent')
          ? DOWN
          : REPLIES
    if (action === 'Next') return [asInt(after.get('first')), last, ...epochsOf(after).map(responseOf)]
    if (action === 'Override') return []
    return (
      [...epochsOf(after).entries()].find(([osd, epoch]) =>
        action === 'Learn'
          ? epoch !== epochsOf(before)[osd]
          : epoch <= asInt(after.get('fork')) &&
            isMemberOfAny(before, osd, 'awaited', 'absent') &&
            !isMemberOfAny(after, osd, 'awaited', 'absent'),
      ) ?? []
    )
  },
  replay,
}
