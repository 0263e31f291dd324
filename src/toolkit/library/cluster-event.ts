/** The events of a cluster, for tests. */
import { setTimeout as sleep } from 'node:timers/promises'
import { Channel } from './channel.ts'
import type { Client } from './client.ts'
import type { Maps } from './map-feed.ts'
import type { Quorum } from './quorum.ts'

export type ClusterEvent =
  /** An election has completed. */
  | ({ readonly type: 'quorum' } & Quorum)
  /** A new epoch of a map was committed. The first event of each map has the epoch that was current when iteration began. */
  | { readonly type: 'commit'; readonly map: keyof Maps; readonly epoch: number }

const POLL_MS = 50
const MAPS = ['monmap', 'osdmap', 'mgrmap', 'fsmap'] as const

/** The stream of events. It begins with the current state, and ends when the reader stops iterating or the client is closed. */
export const createEventStream = (
  client: Client,
  readQuorum: () => Promise<Quorum | undefined>,
): AsyncIterableIterator<ClusterEvent> => {
  const maps = MAPS.map((name) => ({ name, epochs: client.subscribe(name) }))
  let isClosed = false
  const channel = new Channel<ClusterEvent>(() => {
    isClosed = true
    for (const { epochs } of maps) void epochs.return?.()
  })
  const fail = (error: unknown): void =>
    channel.end(error instanceof Error ? error : new Error(String(error)))
  const followMap = async ({ name, epochs }: (typeof maps)[number]): Promise<void> => {
    for await (const { epoch } of epochs) channel.push({ type: 'commit', map: name, epoch })
    channel.end()
  }
  const followQuorum = async (): Promise<void> => {
    let lastElectionEpoch = 0
    while (!isClosed) {
      const quorum = await readQuorum()
      if (quorum !== undefined && quorum.electionEpoch !== lastElectionEpoch) {
        lastElectionEpoch = quorum.electionEpoch
        channel.push({ type: 'quorum', ...quorum })
      }
      await sleep(POLL_MS)
    }
  }
  for (const task of [followQuorum(), ...maps.map(followMap)]) task.catch(fail)
  return channel
}
