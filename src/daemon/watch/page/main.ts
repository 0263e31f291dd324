/** The entry point of the status page: reads the monitor's stream of events, and notices when it stops. */
import { hmac } from '@noble/hashes/hmac.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import type { OsdTree, View } from '../page-data.ts'
import { setText } from './dom.ts'
import { showHeader, showLost } from './header.ts'
import { showOsds } from './osds.ts'
import { showPicture } from './picture.ts'
import { showTables } from './tables.ts'

/** A view is outdated at this age. The monitor sends one every second; a hung process or a cut link causes no error, only silence. */
const SILENCE_MS = 4000
const RETRY_MS = 2000
/** Events are read for this long, and only the newest is drawn. */
const GATHER_MS = 50
/** An ordinary election ends within this time, and is not shown as an outage. */
const ELECTION_MS = 1000
/** Empty if the monitor has no token; see ../access.ts. */
const KEY = document.body.dataset['key'] ?? ''
/** A browser would add the token that was entered as a password. */
const CREDENTIALS = KEY === '' ? 'same-origin' : 'omit'
const SILENT = 'does not reply'
const LATE = 'is not shown: its updates arrive too late'
const REFUSALS: Readonly<Record<number, string>> = {
  401: 'refuses this page’s token: open the page again with the current one',
  503: 'has too many readers',
}

let last: View | undefined
let tree: OsdTree | undefined
let connection: AbortController | undefined
let timer: number | undefined
/** Whether the page shows a working quorum, with its health. */
let showsQuorum = false
let outageTimer: number | undefined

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
  connection?.abort()
}

const retryLater = (problem: string): void => {
  disconnect()
  lose(problem)
  timer = setTimeout(connect, RETRY_MS)
}

const expectView = (ageMs = 0): void => {
  clearTimeout(timer)
  timer = setTimeout(() => {
    lose(SILENT)
    // A monitor that is only slow may still use this connection.
    timer = setTimeout(connect, SILENCE_MS)
  }, SILENCE_MS - ageMs)
}

const draw = (view: View): void => {
  stopShowingQuorum()
  showsQuorum = view.health !== null
  showHeader(view, tree)
  setText('pre-vote', view.preVoteOff === null ? '' : `The pre-vote is off: ${view.preVoteOff}.`)
  showPicture(view)
  showTables(view)
}

const show = (view: View, ageMs: number): void => {
  last = view
  expectView(ageMs)
  if (view.health !== null || !showsQuorum) draw(view)
  else outageTimer ??= setTimeout(() => draw(last ?? view), ELECTION_MS)
}

/** The browser's own cryptography is missing in a page that comes from another machine without TLS. */
const sign = (nonce: string): string => bytesToHex(hmac(sha256, utf8ToBytes(KEY), utf8ToBytes(nonce)))

/** Returns the query with a pass for the process that listens now. It also replaces the token in the page's address, which a reload would send. */
const renewPass = async (signal: AbortSignal | null): Promise<string> => {
  if (KEY === '') return ''
  const nonce = await (await fetch('/nonce', { signal, credentials: CREDENTIALS })).text()
  const query = `?token=${sign(nonce.trim())}`
  history.replaceState(null, '', query + location.hash)
  document.getElementById('metrics')?.setAttribute('href', `/metrics${query}`)
  return query
}

/** The newest events that have arrived and are not drawn yet, as JSON. */
interface Undrawn {
  osds?: string
  view?: string
}

/** Returns a function that draws the events of one connection. */
const drawerOf = (): ((events: Undrawn) => void) => {
  /** How far the browser's clock is ahead of the monitor's, as the quickest view has shown. */
  let offsetMs = Infinity
  return (events) => {
    // The monitor that has served this script writes the events, from the same types.
    if (events.osds !== undefined) tree = JSON.parse(events.osds) as OsdTree
    const view = events.view === undefined ? undefined : (JSON.parse(events.view) as View)
    if (view !== undefined) {
      // eslint-disable-next-line no-restricted-properties -- The page runs in a browser, not in a monitor.
      const delayMs = Date.now() - view.nowMs
      offsetMs = Math.min(offsetMs, delayMs)
      if (delayMs - offsetMs < SILENCE_MS) show(view, delayMs - offsetMs)
      else {
        // A new connection has no backlog.
        lose(LATE)
        connect()
      }
    }
    // After the view, whose cards move the row to which the tree may scroll.
    if (events.osds !== undefined && tree !== undefined) showOsds(tree)
  }
}

/** Returns why the stream has ended. An `EventSource` could not omit the password, and does not tell the status with which it was refused. */
const readEvents = async (signal: AbortSignal): Promise<string> => {
  const { ok, status, body } = await fetch(`/events${await renewPass(signal)}`, {
    signal,
    credentials: CREDENTIALS,
  })
  if (!ok || body === null) return REFUSALS[status] ?? SILENT
  const reader = body.pipeThrough(new TextDecoderStream()).getReader()
  const drawEvents = drawerOf()
  let undrawn: Undrawn | undefined
  const drawNewest = (): void => {
    const events = undrawn
    undrawn = undefined
    if (events !== undefined && !signal.aborted) drawEvents(events)
  }
  let rest = ''
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const events = (rest + chunk.value).split('\n\n')
    rest = events.pop() ?? ''
    for (const event of events) {
      if (undrawn === undefined) setTimeout(drawNewest, GATHER_MS)
      undrawn = {
        ...undrawn,
        [event.startsWith('event: osds') ? 'osds' : 'view']: event.slice(event.indexOf('{')),
      }
    }
  }
  return SILENT
}

const connect = (): void => {
  disconnect()
  const { signal } = (connection = new AbortController())
  expectView()
  void readEvents(signal)
    .catch(() => SILENT)
    .then((problem) => signal.aborted || retryLater(problem))
}

/** A browser opens only six connections to a server, so a hidden tab gives up its own. */
const followVisibility = (): void => {
  if (!document.hidden) connect()
  else {
    disconnect()
    lose('is not watched while this tab is hidden')
  }
}

// A hidden tab does not connect. If this fails, its first connection reports that.
if (document.hidden) renewPass(null).catch(() => undefined)
document.addEventListener('visibilitychange', followVisibility)
followVisibility()
