/** Checks that monitors do not reply to each other's probes and votes endlessly. Such a run would never finish, and so prove nothing. */
import assert from 'node:assert/strict'
import type { Message } from '#ceph/message/message.ts'
import type { Cluster } from '../system/cluster.ts'
import type { Monitor, Watcher } from '../system/monitor.ts'

const WINDOW_MS = 1000
/** Above what the worlds of world.ts send without a storm. */
const MESSAGES_MAX = 1500

export class StormRules implements Watcher {
  private readonly cluster: Cluster
  private beganMs = -Infinity
  private count = 0
  private epoch = 0

  constructor(cluster: Cluster) {
    this.cluster = cluster
  }

  readonly sent = ({ name, state: { monmap } }: Monitor, { _tag: tag }: Message): void => {
    if (tag !== 'MMonProbe' && tag !== 'MMonElection' && tag !== 'MMonJoin') return
    const { now } = this.cluster
    // Each monmap needs an election, and clients may ask for many in a second.
    if (now - this.beganMs >= WINDOW_MS || monmap.epoch > this.epoch) [this.beganMs, this.count] = [now, 0]
    this.epoch = Math.max(this.epoch, monmap.epoch)
    assert.ok(
      ++this.count <= MESSAGES_MAX,
      `NoStorm: more than ${MESSAGES_MAX} messages of probing and elections in a second, the last an ${tag} of mon.${name}`,
    )
  }
}
