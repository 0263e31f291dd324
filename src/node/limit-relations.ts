/** How the limits of bytes depend on each other. With one of these relations broken, a message could never be delivered. */
import { invariant } from '../base/assert.ts'
import { BATCH_BYTES_MAX, NEWS_BYTES_MAX, SHARE_BYTES_MAX, VALUE_BYTES_MAX } from '../monitor/commit/limit.ts'
import {
  ACK_BYTES_MAX,
  FRAME_BYTES_MAX,
  MON_FRAME_BYTES_MAX,
  QUEUE_BYTES_MAX,
  UNSENT_BYTES_MAX,
} from '../net/limit.ts'
import { OUTPUT_BYTES_MAX } from '../service/long-reply.ts'

export const BYTE_LIMITS = {
  batch: BATCH_BYTES_MAX,
  value: VALUE_BYTES_MAX,
  share: SHARE_BYTES_MAX,
  news: NEWS_BYTES_MAX,
  output: OUTPUT_BYTES_MAX,
  frame: FRAME_BYTES_MAX,
  monFrame: MON_FRAME_BYTES_MAX,
  queue: QUEUE_BYTES_MAX,
  ack: ACK_BYTES_MAX,
  unsent: UNSENT_BYTES_MAX,
}

/** For the other fields of a message, and for a chunk of the default mon_sync_max_payload_size. */
const MARGIN_BYTES = 2 << 20

/** Errors: an assertion that names the first broken relation. */
export const assertLimitRelations = (limits: typeof BYTE_LIMITS): void => {
  const { batch, value, share, news, output, frame, monFrame, queue, ack, unsent } = limits
  const relations: readonly (readonly [relation: string, bytes: number, limit: number])[] = [
    ['a full batch of config-keys fits a value', 2 * batch, value],
    // Earlier versions of Monclave accept no larger frames from monitors than from clients.
    ["a value fits a client's frame", value, frame],
    ['shared values and an accepted one fit a queue', ack + Math.max(share, value) + value, queue],
    ['a chunk of a store copy fits a queue', ack + news + 2 * value, queue],
    ['a forwarded request fits a queue', ack + frame, queue],
    ['a routed reply fits a queue', ack + output, queue],
    ['a reply fits the unsent bytes of a client', output, unsent],
    ["a message that fits a queue fits a monitor's frame", queue, monFrame],
  ]
  for (const [relation, bytes, limit] of relations)
    invariant(
      bytes + MARGIN_BYTES <= limit,
      `the limits violate that ${relation}: ${bytes} of ${limit} bytes`,
    )
}
