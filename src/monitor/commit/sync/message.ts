/** Creates the messages of a store sync, most of which use only a few fields. */
import type { MMonSync } from '#ceph/message/mon-sync.ts'

const NO_BYTES = Buffer.alloc(0)

export const syncMessage = (fields: Pick<MMonSync, 'op'> & Partial<MMonSync>): MMonSync => ({
  _tag: 'MMonSync',
  cookie: 0n,
  lastCommitted: 0n,
  lastKey: ['', ''],
  chunk: NO_BYTES,
  ...fields,
})
