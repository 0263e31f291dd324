/** Size limits for the Paxos data that monitors exchange. daemon/limits.ts relates them to the messenger's limits. */

/**
 * The maximum total size of the requests in one proposal; a larger request gets its own proposal. The Paxos value can be twice this size,
 * because it contains a config-key's data twice.
 */
export const BATCH_BYTES_MAX = 4 * 1024 * 1024
/** The maximum size of one Paxos value. A command that needs a larger value fails with `EFBIG`. */
export const VALUE_BYTES_MAX = 60 * 1024 * 1024
/**
 * The maximum total size of the Paxos values that a monitor may be missing when it joins; a single value may be larger. A monitor that is
 * further behind first syncs the values in chunks. Also limits the values that are applied in one write at the end of a full sync.
 */
export const SHARE_BYTES_MAX = 16 * 1024 * 1024
/** The maximum size of the newly committed values that accompany a store sync chunk: enough for a few osdmap epochs of 10,000 OSDs. */
export const RECENT_VALUES_BYTES_MAX = 16 * 1024 * 1024
/** The upper bound of mon_sync_max_payload_size, so that a store sync chunk fits into the send queue to a monitor. */
export const CHUNK_BYTES_MAX = 32 * 1024 * 1024
