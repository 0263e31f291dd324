/** The entry point of the status page: reads the monitor's stream of events, and notices when it stops. */
import type { OsdTree, View } from '../page-data.ts'
import { setText } from './dom.ts'
import { showHeader, showLost } from './header.ts'
import { showOsds } from './osds.ts'
import { showPicture } from './picture.ts'
import { showTables } from './tables.ts'

/** The monitor sends a view every second. A hung process or a cut link causes no error, only silence. */
const SILENCE_MS = 4000
const RETRY_MS = 2000
/** An ordinary election ends within this time, and is not shown as an outage. */
const ELECTION_MS = 1000
const STREAM = `/events${location.search}`
const SILENT = 'does not reply'
const REFUSALS: Readonly<Record<number, string>> = {
  401: 'refuses this page’s token: open the page again with the current one',
  503: 'has too many readers',
}

let last: View | undefined
let tree: OsdTree | undefined
let events: EventSource | undefined
let timer: number | undefined
/** Whether the page shows a working quorum. */
let showsQuorum = false
let outageTimer: number | undefined

// The monitor that has served this script writes the events, from the same types.
const dataOf = <A>({ data }: MessageEvent<string>): A => JSON.parse(data) as A

const stopShowingQuorum = (): void => {
  showsQuorum = false
  clearTimeout(outageTimer)
  outageTimer = undefined
}

const lose = (problem: string): void => {
  stopShowingQuorum()
  showLost(last, problem)
}

const disconnect = (): void => {
  clearTimeout(timer)
  events?.close()
}

const retryLater = (problem: string): void => {
  disconnect()
  lose(problem)
  timer = setTimeout(connect, RETRY_MS)
}

const expectView = (): void => {
  clearTimeout(timer)
  timer = setTimeout(() => {
    lose(SILENT)
    // A monitor that is only slow may still use this connection.
    timer = setTimeout(connect, SILENCE_MS)
  }, SILENCE_MS)
}

const draw = (view: View): void => {
  stopShowingQuorum()
  showsQuorum = view.outage === null
  showHeader(view, tree)
  setText('pre-vote', view.preVoteOff === null ? '' : `The pre-vote is off: ${view.preVoteOff}.`)
  showPicture(view)
  showTables(view)
}

const show = (view: View): void => {
  last = view
  expectView()
  if (view.outage === null || !showsQuorum) draw(view)
  else outageTimer ??= setTimeout(() => draw(last ?? view), ELECTION_MS)
}

/** An `EventSource` does not tell the status with which it was refused. */
const explainRefusal = async (source: EventSource): Promise<void> => {
  const response = await fetch(STREAM, { method: 'HEAD', signal: AbortSignal.timeout(RETRY_MS) }).catch(
    () => undefined,
  )
  if (events === source && !document.hidden) retryLater(REFUSALS[response?.status ?? 0] ?? SILENT)
}

const connect = (): void => {
  disconnect()
  const source = new EventSource(STREAM)
  events = source
  expectView()
  source.addEventListener('message', (event: MessageEvent<string>) => show(dataOf<View>(event)))
  source.addEventListener('osds', (event: MessageEvent<string>) => {
    tree = dataOf<OsdTree>(event)
    showOsds(tree)
  })
  source.addEventListener('error', () => {
    if (source.readyState === EventSource.CLOSED) void explainRefusal(source)
    else retryLater(SILENT)
  })
}

/** A browser opens only six connections to a server, so a hidden tab gives up its own. */
const followVisibility = (): void => {
  if (!document.hidden) connect()
  else {
    disconnect()
    lose('is not watched while this tab is hidden')
  }
}

document.getElementById('metrics')?.setAttribute('href', `/metrics${location.search}`)
document.addEventListener('visibilitychange', followVisibility)
followVisibility()
