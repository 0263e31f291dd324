/** Starts the monitor's HTTP server for metrics and the status page. Its code is loaded only if `monclave_metrics_addr` is set. */
import * as E from 'fp-ts/lib/Either.js'
import { awakeMs, bootMs, now, threadCpuMs } from '#io/os/clock.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { droppedLines } from './log/line-writer.ts'
import type { MonitorSetup } from './setup.ts'
import type { PeerPoller } from './watch/peer-poller.ts'
import type { Watch } from './watch/watch.ts'

/** How much to read ahead when a value that the page needs is not in memory. */
const READ_AHEAD_BYTES = 4096

/** Starts the server if it is configured. A failure is only logged, as the monitor works without this server. */
export const startStatusServer = async (
  { options, logger, kv }: MonitorSetup,
  state: () => MonitorState,
  poller: PeerPoller,
  reportCaught: (stack: string) => void,
): Promise<Watch | undefined> => {
  const address = options.string('monclave_metrics_addr')
  if (address === '') return undefined
  const { Watch } = await import('./watch/watch.ts')
  const watch = await Watch.open({
    address,
    token: options.string('monclave_metrics_token'),
    state,
    clocks: () => ({ now: now(), bootMs: bootMs(), awakeMs: awakeMs() }),
    stepClocks: { awakeMs, threadCpuMs },
    poller,
    storeReads: kv.readCounts,
    droppedLines,
    load: (miss) => void kv.load(miss, READ_AHEAD_BYTES)(),
    reportCaught,
    warn: (text) => logger.log('mon', 0, `metrics and status page: ${text}`),
  })()
  if (E.isLeft(watch)) {
    logger.error(`metrics and status page are disabled: ${watch.left}; continuing without them`)
    return undefined
  }
  logger.log('mon', 0, `metrics and page on port ${watch.right.port} of monclave_metrics_addr ${address}`)
  return watch.right
}
