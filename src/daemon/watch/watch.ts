/**
 * Serves metrics for Prometheus and the status page over HTTP. It observes the monitor's steps
 * and never takes part in one.
 *
 * Limits: the event stream is updated every second, and also SOON_MS after a change of quorum or peer reachability.
 *         Without readers, no event is built, and no peer is polled.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { randomUUID } from 'node:crypto'
import type { RawMessage } from '#ceph/message/raw.ts'
import { catchMiss, type StoreMiss } from '#ceph/store/read-error.ts'
import type { ReadCounts } from '#io/rocksdb/kv.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { isAway } from '#monitor/detection/peer/access.ts'
import { gatherHealth } from '#service/health/gather.ts'
import type { Health } from '#service/health/status.ts'
import { pageKeyOf, parseServedAddress, passOf, printWatchAddress, type WatchAddress } from './access.ts'
import type { Step } from './history.ts'
import { listenHttp, type Document, type HttpServer, type StreamEvent } from './http.ts'
import { LongSteps, type StepClocks } from './long-steps.ts'
import { Metrics } from './metrics.ts'
import { buildOsdTree } from './osd-tree.ts'
import { readPage } from './page.ts'
import type { PeerPoller } from './peer-poller.ts'
import type { Proposal } from './peer-report.ts'
import { RUNNING_NOTE_MS } from './quorum-gaps.ts'
import { TrafficCounts, type Direction } from './traffic.ts'
import { buildView, isRecovering, type Clocks } from './view.ts'

/** The delay before an update is published, which is usually long enough for the peers to reply. */
const SOON_MS = 50

interface WatchOptions {
  /** The value of monclave_metrics_addr. */
  readonly address: string
  /** The access token; empty if none is required. */
  readonly token: string
  readonly state: () => MonitorState
  readonly clocks: () => Clocks
  readonly stepClocks: StepClocks
  readonly poller: PeerPoller
  readonly storeReads: ReadCounts
  readonly droppedLines: () => number
  /** Loads a value from the disk into the store's cache after a miss. */
  readonly load: (miss: StoreMiss) => void
  /** Reports an error of the running server. */
  readonly warn: (text: string) => void
  /** Leaves a crash report for an internal error. */
  readonly reportCaught?: (stack: string) => void
}

/** The cached stream event with the OSD tree, and the parts of the osdmap from which it was built. */
interface OsdTreeEvent {
  readonly crush: object
  readonly osds: object
  readonly event: StreamEvent
}

export class Watch {
  readonly longSteps: LongSteps
  private readonly options: WatchOptions
  private readonly traffic = new TrafficCounts()
  private readonly metrics: Metrics
  private server: HttpServer | undefined
  private health: Health | undefined
  private osds: OsdTreeEvent | undefined
  /** The OSD tree that was last sent to the readers. */
  private sentOsds: OsdTreeEvent | undefined
  private readonly pollTimer: NodeJS.Timeout
  private publishTimer: NodeJS.Timeout | undefined

  private constructor(options: WatchOptions) {
    this.options = options
    const { state, clocks, poller, storeReads, droppedLines } = options
    this.longSteps = new LongSteps(options.stepClocks)
    const { traffic, longSteps } = this
    this.metrics = new Metrics({
      state,
      clocks,
      history: poller.history,
      traffic,
      storeReads,
      droppedLines,
      longSteps,
    })
    this.pollTimer = setInterval(() => {
      poller.history.gaps.noteRunning(state(), clocks())
      this.pollPeers()
    }, RUNNING_NOTE_MS)
  }

  /** Starts the HTTP server. Errors: a message for the operator. */
  static open(options: WatchOptions): TE.TaskEither<string, Watch> {
    const { monmap, config } = options.state()
    const key = pageKeyOf(options.token, monmap.fsid, config.name)
    return pipe(
      TE.fromEither(parseServedAddress(options.address, options.token)),
      TE.bindTo('address'),
      TE.bind('page', () => TE.fromEither(E.tryCatch(() => readPage(key), String))),
      TE.flatMap(({ address, page }) => new Watch(options).listen(address, page, key)),
    )
  }

  private listen(address: WatchAddress, page: Document, key: string): TE.TaskEither<string, Watch> {
    const nonce = randomUUID()
    const server = listenHttp({
      address,
      token: this.options.token,
      nonce,
      pass: passOf(key, nonce),
      documents: new Map<string, (accepted: string) => Promise<Document>>([
        ['/', () => Promise.resolve(page)],
        ['/metrics', (accepted) => this.metrics.print(accepted)],
      ]),
      stream: {
        path: '/events',
        first: () => {
          this.pollPeers()
          return [this.readOsds().event, this.view()]
        },
      },
      onError: ({ message }) => this.options.warn(message),
    })
    return pipe(
      server,
      TE.bimap(
        ({ message }) => {
          this.stop()
          return message
        },
        (listening) => {
          this.server = listening
          this.options.poller.page = {
            address: printWatchAddress({ ...address, port: listening.port }),
            nonce,
          }
          return this
        },
      ),
    )
  }

  /** The port on which the server listens. */
  get port(): number {
    return this.server?.port ?? 0
  }

  /** Called after each step, with the proposal that was committed in it, if any. */
  onStep({ before, after }: Step, proposal: Proposal | undefined): void {
    if (proposal !== undefined) this.metrics.observe(proposal)
    const hasAwayChanged = (name: string): boolean => isAway(before.peers, name) !== isAway(after.peers, name)
    if (
      before.quorum !== after.quorum ||
      isRecovering(before) !== isRecovering(after) ||
      (before.peers.links !== after.peers.links && after.monmap.ranks.some(hasAwayChanged))
    )
      this.pollPeers()
  }

  count(direction: Direction, type: string, raw: RawMessage): void {
    this.traffic.add(direction, type, raw)
  }

  async close(): Promise<void> {
    this.stop()
    await this.server?.close()
  }

  private stop(): void {
    clearInterval(this.pollTimer)
    clearTimeout(this.publishTimer)
    this.metrics.close()
  }

  /** Polls the peers, and soon afterwards publishes the result to the readers. */
  private pollPeers(): void {
    if (this.server === undefined || this.server.readerCount() === 0) return
    this.options.poller.poll()
    this.publishTimer ??= setTimeout(() => this.publishOrWarn(), SOON_MS)
  }

  /** A bug in the page must not end the monitor. */
  private publishOrWarn(): void {
    const published = E.tryCatch(() => this.publish(), E.toError)
    if (E.isRight(published)) return
    const stack = published.left.stack ?? published.left.message
    this.options.warn(`internal error: ${stack}`)
    this.options.reportCaught?.(stack)
  }

  private publish(): void {
    this.publishTimer = undefined
    const osds = this.readOsds()
    if (osds !== this.sentOsds) this.server?.publish(osds.event)
    this.sentOsds = osds
    this.server?.publish(this.view())
  }

  private view(): StreamEvent {
    const { state: read, clocks, poller } = this.options
    const state = read()
    const { history } = poller
    const input = {
      state,
      history,
      replies: poller.replies(),
      health: this.readHealth(state),
      clocks: clocks(),
      token: this.options.token,
    }
    return { data: JSON.stringify(buildView(input)) }
  }

  /** The event with the OSD tree. It is rebuilt only when the OSDs or the CRUSH map have changed: there may be thousands of OSDs. */
  private readOsds(): OsdTreeEvent {
    const { map } = this.options.state().services.osdmap
    const { crush, osds } = map
    if (this.osds?.crush !== crush || this.osds.osds !== osds)
      this.osds = { crush, osds, event: { name: 'osds', data: JSON.stringify(buildOsdTree(map)) } }
    return this.osds
  }

  /** The cluster's health; its last known value when the store would have to read from the disk. */
  private readHealth({ store, services }: MonitorState): Health | undefined {
    const read = (): void => {
      this.health = { checks: gatherHealth({ store }), mutes: services.health.mutes }
    }
    // A permanent read error is ignored here: it is raised when the monitor itself needs the value.
    const miss = E.tryCatch(() => catchMiss(read), String)
    if (E.isRight(miss) && miss.right !== undefined) this.options.load(miss.right)
    return this.health
  }
}
