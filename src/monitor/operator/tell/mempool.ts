/**
 * The memory pools of Ceph's C++ objects, by release. This program has no such objects, so all pools are empty.
 *
 * Source: ceph src/include/mempool.h DEFINE_MEMORY_POOLS_HELPER.
 */
import { RELEASE } from '#ceph/codec/type/release.ts'
import { isInReleaseRange, type ReleaseRange } from '#service/command/release-range.ts'

const { quincy, reef, tentacle } = RELEASE
const untilQuincy = { until: quincy } as const
const sinceReef = { since: reef } as const

export const MEMPOOLS = new Map<string, ReleaseRange>([
  ['bloom_filter', {}],
  ['bluestore_alloc', {}],
  ['bluestore_cache_data', {}],
  ['bluestore_cache_onode', {}],
  ['bluestore_cache_meta', {}],
  ['bluestore_cache_other', {}],
  ['bluestore_Buffer', untilQuincy],
  ['bluestore_Extent', untilQuincy],
  ['bluestore_Blob', untilQuincy],
  ['bluestore_SharedBlob', untilQuincy],
  ['bluestore_cache_buffer', sinceReef],
  ['bluestore_extent', sinceReef],
  ['bluestore_blob', sinceReef],
  ['bluestore_shared_blob', sinceReef],
  ['bluestore_inline_bl', {}],
  ['bluestore_fsck', {}],
  ['bluestore_txc', {}],
  ['bluestore_writing_deferred', {}],
  ['bluestore_writing', {}],
  ['bluefs', {}],
  ['bluefs_file_reader', {}],
  ['bluefs_file_writer', {}],
  ['buffer_anon', {}],
  ['buffer_meta', {}],
  ['osd', {}],
  ['osd_mapbl', {}],
  ['osd_pglog', {}],
  ['osdmap', {}],
  ['osdmap_mapping', {}],
  ['pgmap', {}],
  ['mds_co', {}],
  ['ec_extent_cache', { since: tentacle }],
  ['unittest_1', {}],
  ['unittest_2', {}],
])

export const mempoolsOf = (release: number): readonly string[] =>
  [...MEMPOOLS].filter(([, releaseRange]) => isInReleaseRange(releaseRange, release)).map(([name]) => name)
