/** The top of the page: who leads, the health, what is broken, and what to do. Also marks the cards that may be outdated. */
import type { BucketRow, MonitorView, OsdRow, OsdTree, View } from '../page-data.ts'
import { type Child, html, joined, setText, whenChanged } from './dom.ts'
import { treeIdOf } from './osds.ts'
import { duration, headline, timeOf } from './words.ts'

const HEALTH_CLASS: Readonly<Record<string, string>> = {
  HEALTH_OK: 'good',
  HEALTH_WARN: 'warn',
  HEALTH_ERR: 'bad',
}
const NAMES_SHOWN_MAX = 10

const setHeadline = (text: string): void => {
  setText('headline', text)
  document.title = `${text} – Monclave`
}

const showUnknownHealth = (sinceMs: number | undefined): void => {
  const text = `Health is unknown${sinceMs === undefined ? '' : ` since ${timeOf(sinceMs)}`}`
  whenChanged('health', text, () => [html('strong', { class: 'bad' }, text)])
}

/** Marks the cards that match `selector` as outdated since a time, and all others as current. */
const markOld = (selector: string, sinceMs: number | undefined): void => {
  for (const card of document.querySelectorAll('section'))
    if (sinceMs !== undefined && card.matches(selector))
      card.dataset['old'] = `Not updated since ${timeOf(sinceMs)}`
    else card.removeAttribute('data-old')
}

const showBanner = (isShown: boolean): void =>
  void document.getElementById('lost')?.toggleAttribute('hidden', !isShown)

const setAdvice = (advice: readonly string[]): void =>
  whenChanged('advice', advice, () =>
    advice.map((text) =>
      html('li', {}, ...text.split('`').map((part, i) => (i % 2 === 0 ? part : html('code', {}, part)))),
    ),
  )

/** A row of the tree, and the words that follow its name. */
type Place = readonly [name: string, words: string]

/** The OSDs in a state, each with its bucket. A bucket whose OSDs are all down is named in their place, so that they hide no others. */
const placesOf = ({ rows }: Pick<OsdTree, 'rows'>, state: OsdRow['state']): readonly Place[] => {
  const buckets: BucketRow[] = []
  // By name, because an OSD may be in several buckets.
  const seen = new Set<string>()
  const places = new Map<string, string>()
  for (const one of rows) {
    buckets.length = one.depth
    if (!('state' in one)) buckets.push(one)
    else if (one.state === state && !seen.has(one.name)) {
      seen.add(one.name)
      const { osds = 0 } = buckets.find(({ counts }) => counts.up === 0)?.counts ?? {}
      // The host, rather than a rack or root that has only this host.
      const whole = buckets.findLast(({ counts }) => counts.osds === osds)
      const parent = buckets.at(-1)
      if (state === 'down' && osds > 1 && whole !== undefined) places.set(whole.name, ` (all ${osds} OSDs)`)
      else places.set(one.name, parent === undefined ? '' : ` on ${parent.name}`)
    }
  }
  return [...places]
}

const drawPlaces = (title: string, places: readonly Place[]): readonly (readonly Child[])[] => {
  const links = places
    .slice(0, NAMES_SHOWN_MAX)
    .map(([name, words]) => [html('a', { href: `#${treeIdOf(name)}` }, name), words])
  const more = places.length > NAMES_SHOWN_MAX ? ` and ${places.length - NAMES_SHOWN_MAX} more` : ''
  return places.length === 0 ? [] : [[`${title}: `, ...joined(links, ', '), more]]
}

const showBroken = (monitors: View['monitors'], tree: Pick<OsdTree, 'rows'> = { rows: [] }): void => {
  const outside = monitors.filter(({ role }) => role === 'outside').map(({ name }) => `mon.${name}`)
  const [down, destroyed] = [placesOf(tree, 'down'), placesOf(tree, 'destroyed')]
  whenChanged('broken', [outside, down, destroyed], () =>
    joined(
      [
        ...(outside.length === 0 ? [] : [[`Out of quorum: ${outside.join(', ')}`]]),
        ...drawPlaces('Down', down),
        ...drawPlaces('Destroyed', destroyed),
      ],
      '. ',
    ),
  )
}

const muteWords = ({ code, text, untilMs }: NonNullable<View['health']>['muted'][number]): string =>
  `${code}${untilMs === null ? '' : ` until ${timeOf(untilMs)}`}${text && `: ${text}`}`

const pageLink = ({ name, pageUrl, isAway }: MonitorView): readonly (readonly Child[])[] =>
  pageUrl === null || isAway
    ? []
    : [[html('a', { href: pageUrl, class: 'unbroken' }, `mon.${name} at ${new URL(pageUrl).host}`)]]

export const showHeader = (view: View, tree: OsdTree | undefined): void => {
  const { self, nowMs, fsid, health, outage } = view
  setHeadline(headline(view))
  if (health === null) showUnknownHealth(outage?.sinceMs)
  else
    whenChanged('health', health, () => [
      html('strong', { class: HEALTH_CLASS[health.status] ?? '' }, health.status),
      ...health.checks.map(({ text }, i) => `${i === 0 ? ': ' : '; '}${text}`),
      health.muted.length === 0 ? '' : ` (muted: ${health.muted.map(muteWords).join('; ')})`,
    ])
  if (outage === null) showBroken(view.monitors, tree)
  else setText('broken', '')
  setText('lost', '')
  showBanner(false)
  setAdvice(outage?.advice ?? [])
  setText(
    'teller',
    `Reported by mon.${self.name} (Monclave ${self.version}, ${self.phase}, started ${duration(nowMs - self.startedMs)} ago). Cluster ${fsid}.`,
  )
  markOld('.replicated', outage?.sinceMs)
}

/** Shows that the page gets no updates. `problem` follows the monitor's name. */
export const showLost = (last: View | undefined, problem: string): void => {
  const who = last === undefined ? 'The monitor' : `mon.${last.self.name}`
  const others = (last?.monitors ?? []).flatMap(pageLink)
  setHeadline(`${who} ${problem}`)
  showUnknownHealth(last?.outage?.sinceMs ?? last?.nowMs)
  setText('broken', '')
  whenChanged('lost', [who, problem, last?.monitors], () => [
    `${who} ${problem}. Try “ceph status”${others.length === 0 ? '' : ', or the page of '}`,
    ...joined(others, ' or '),
    '. For a cluster of “monclave run”, “monclave status” prints the current addresses.',
  ])
  showBanner(true)
  setAdvice([])
  setText('teller', last === undefined ? '' : `Cluster ${last.fsid}.`)
  markOld('section', last?.outage?.sinceMs ?? last?.nowMs)
}
