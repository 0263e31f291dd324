/**
 * `compact`: starts a RocksDB compaction, which frees the space of erased keys. The reply is sent before the compaction is done, as in
 * Ceph.
 */
import { output } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const compact = tellCommand({
  signature: 'compact',
  help: "cause compaction of monitor's leveldb/rocksdb storage",
  audit: 'info',
  run: (turn) => {
    turn.emit({ _tag: 'Maintain', task: 'CompactStore' })
    return output('compacted rocksdb in 0 seconds\n')
  },
})
