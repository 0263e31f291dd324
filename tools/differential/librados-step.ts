/** Steps that are requests of librados other than commands. */
import type { Message } from '#ceph/message/message.ts'
import type { Step } from './step.ts'

/** By the prefix of the step. */
export const REQUESTS: Readonly<Record<string, (fsid: string, step: Step) => Message>> = {
  'pool-op': (fsid, { pool = 0, op, name, snap = 0, rule = -1 }) => ({
    _tag: 'MPoolOp',
    ...{ version: 0n, fsid, pool: Number(pool), op: Number(op), name: String(name) },
    ...{ snapId: BigInt(Number(snap)), crushRule: Number(rule) },
  }),
  'pool-stats': (fsid, { name }) => ({ _tag: 'MGetPoolStats', version: 0n, fsid, pools: [String(name)] }),
  statfs: (fsid, { pool }) => ({
    _tag: 'MStatfs',
    ...{ version: 0n, fsid, pool: pool === undefined ? undefined : BigInt(Number(pool)) },
  }),
}
