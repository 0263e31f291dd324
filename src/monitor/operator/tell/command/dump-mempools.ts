/** `dump_mempools`: the memory pools, all of them empty. Source: ceph src/common/mempool.cc mempool::dump. */
import { releaseOf } from '#monitor/core/context.ts'
import { prettyOutput } from '#service/command/reply.ts'
import { mempoolsOf } from '../mempool.ts'
import { tellCommand } from '../tell-command.ts'

const EMPTY_POOL = { items: 0, bytes: 0 }

export const dumpMempools = tellCommand({
  signature: 'dump_mempools',
  help: 'get mempool stats',
  run: ({ state }, command) =>
    prettyOutput(command, {
      mempool: {
        by_pool: new Map(mempoolsOf(releaseOf(state)).map((pool) => [pool, EMPTY_POOL])),
        total: EMPTY_POOL,
      },
    }),
})
