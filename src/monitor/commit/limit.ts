/** The sizes of what monitors send each other for Paxos. node/limits.ts relates them to those of the messenger. */

/** The requests of one proposal; a larger request has a proposal of its own. A config-key is in the value twice. */
export const BATCH_BYTES_MAX = 4 * 1024 * 1024
/** One Paxos value. Commands whose changes need more get `EFBIG`. */
export const VALUE_BYTES_MAX = 60 * 1024 * 1024
/**
 * The values that a monitor may lack when it joins, unless it is only one. If it lacks more, it first copies them in chunks.
 * Also the values that a monitor applies in one write at the end of a full copy.
 */
export const SHARE_BYTES_MAX = 16 * 1024 * 1024
/** Values committed since the last chunk of a store copy, which the next chunk has in addition. A few epochs of 10,000 OSDs. */
export const NEWS_BYTES_MAX = 16 * 1024 * 1024
/** A larger mon_sync_max_payload_size counts as this, so that a chunk of a store copy fits the queue for its peer. */
export const CHUNK_BYTES_MAX = 32 * 1024 * 1024
