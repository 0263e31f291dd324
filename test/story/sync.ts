/** The commands of a story about a store sync. It runs in the world that is compared with spec/MonSync.tla. */
import { expectDefined } from '#base/assert.ts'
import { SYNC_OP } from '#ceph/message/mon-sync.ts'
import { SYNC_MODELS } from '#conformance/graph/sync/graph.ts'
import {
  firstOf,
  initialSyncWorld,
  type Reply,
  syncSuccessors,
  type SyncWorld,
} from '#conformance/graph/sync/world.ts'
import { isSyncIncomplete } from '#monitor/commit/sync/drop.ts'

const replyText = (m: Reply): string =>
  m._tag === 'MMonProbe'
    ? `PROBE_REPLY versions ${m.paxosFirstVersion} to ${m.paxosLastVersion}`
    : `${Object.entries(SYNC_OP).find(([, op]) => op === m.op)?.[0]}${m.lastCommitted > 0n ? ` version ${m.lastCommitted}` : ''}`

const statusOf = (world: SyncWorld): string => {
  const { store, sync } = world.requester
  const providers = [...world.provider.sync.providers.values()].map(({ mode }) => `, provider.${mode}`)
  const contents = isSyncIncomplete(store)
    ? 'an incomplete store'
    : `version ${store.u64('paxos', 'last_committed')}`
  return [
    `0 has versions ${firstOf(world)} to ${world.log.length}${providers.join('')}`,
    `1 has ${contents}, requester.${sync.requester?.mode ?? 'idle'}`,
    ...world.replies.map((reply) => `  0->1 ${replyText(reply)}`),
  ].join('\n')
}

/** Returns a function that takes the actions on a line, and returns the status after them. */
export const syncStory = (): ((line: string) => string) => {
  let world = initialSyncWorld({ ...SYNC_MODELS.steps, MaxVersion: 9, MaxFaults: 0 })
  return (line) => {
    for (const name of line.split(' '))
      world = expectDefined(
        syncSuccessors(world).find(([{ action }]) => action === name),
        `the step ${name}`,
      )[1]
    return statusOf(world)
  }
}
