/** The osdmap service of a given release, with OSDs that are up, each in a host of its own. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { FEATURES_20 } from '#ceph/codec/type/feature.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import type { MPoolOp } from '#ceph/message/pool-op.ts'
import type { CommandReply } from '#service/contract.ts'
import type { CommandJson } from '#tools/harness/service/command-of.ts'
import { FSID, type Harness, testOptions } from '#tools/harness/service/context.ts'
import { bootOf, sessionOf } from '#tools/harness/service/osds.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

export type Cluster = Harness<'osdmap'>

/** Runs a command that must succeed. */
export const must = (cluster: Cluster, prefix: string, fields: CommandJson = {}): CommandReply => {
  const reply = cluster.command({ prefix, ...fields })
  assert.equal(reply.code, 0, `${prefix}: ${reply.text}`)
  return reply
}

export const smallCluster = (
  osds = 0,
  options: Readonly<Record<string, string>> = {},
  release: number = RELEASE.tentacle,
): Cluster => {
  const cluster = freshOsdmap({
    release,
    options: testOptions({ mon_allow_pool_delete: 'true', ...options }),
  })
  for (let id = 0; id < osds; id++) {
    must(cluster, 'osd create')
    cluster.message({ ...bootOf(id), osdFeatures: FEATURES_20 }, sessionOf(id))
    must(cluster, 'osd crush add', { id, weight: 1, args: ['root=default', `host=h${id}`] })
  }
  return cluster
}

export const firstPool = ({ state }: Cluster): Pool => expectDefined(state.map.pools.get(1n), 'pool 1')

/** Sends a request of librados, and returns the code of its reply. */
export const poolOp = (cluster: Cluster, op: number, fields: Partial<MPoolOp> = {}): number => {
  const defaults = { version: 0n, fsid: FSID, pool: 1, snapId: 0n, name: 'p', crushRule: -1 }
  const [effect] = cluster.message({ _tag: 'MPoolOp', ...defaults, op, ...fields })
  assert.ok(effect?._tag === 'Reply' && effect.message._tag === 'MPoolOpReply')
  return effect.message.code | 0
}
