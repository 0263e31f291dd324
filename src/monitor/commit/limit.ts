/** Size limits for the Paxos data that monitors exchange. node/limits.ts relates them to the messenger's limits. */

/** The total size of the requests in one proposal; a larger request gets its own proposal. A Paxos value contains a config-key twice. */
export const BATCH_BYTES_MAX = 4 * 1024 * 1024
/** The size of one Paxos value. Commands whose changes need more get `EFBIG`. */
export const VALUE_BYTES_MAX = 60 * 1024 * 1024
/**
 * The total size of the values that a monitor may lack when it joins; a single value may be larger. A monitor that lacks more first
 * copies them in chunks. This also limits the values that a monitor applies in one write at the end of a full copy.
 */
export const SHARE_BYTES_MAX = 16 * 1024 * 1024
/** A chunk of a store copy also carries the values committed since the last chunk, up to this size: a few osdmap epochs of 10,000 OSDs. */
export const RECENT_VALUES_BYTES_MAX = 16 * 1024 * 1024
/** The upper bound of mon_sync_max_payload_size, so that a chunk of a store copy fits the queue for its peer. */
export const CHUNK_BYTES_MAX = 32 * 1024 * 1024
