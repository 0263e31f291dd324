/** The top of the page: who leads, the health, what is broken, and what to do. Also marks the cards that may be outdated. */
import type { OsdTree, View } from '../page-data.ts'
import { html, setText, whenChanged } from './dom.ts'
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

const setBanner = (text: string): void => {
  setText('lost', text)
  document.getElementById('lost')?.toggleAttribute('hidden', text === '')
}

const setAdvice = (advice: readonly string[]): void =>
  whenChanged('advice', advice, () =>
    advice.map((text) =>
      html('li', {}, ...text.split('`').map((part, i) => (i % 2 === 0 ? part : html('code', {}, part)))),
    ),
  )

const brokenWords = ({ monitors }: View, tree: OsdTree | undefined): string => {
  const outside = monitors.filter(({ role }) => role === 'outside').map(({ name }) => `mon.${name}`)
  const buckets: string[] = []
  // By name, because an OSD may be in several buckets.
  const places = new Map<string, string>()
  for (const one of tree?.rows ?? []) {
    buckets.length = one.depth
    if (!('state' in one)) buckets.push(one.name)
    else if (one.state === 'down' && !places.has(one.name))
      places.set(one.name, [one.name, ...buckets.slice(-1)].join(' on '))
  }
  const down = [...places.values()]
  const more = down.length > NAMES_SHOWN_MAX ? ` and ${down.length - NAMES_SHOWN_MAX} more` : ''
  return [
    ...(outside.length === 0 ? [] : [`Out of quorum: ${outside.join(', ')}`]),
    ...(down.length === 0 ? [] : [`Down: ${down.slice(0, NAMES_SHOWN_MAX).join(', ')}${more}`]),
  ].join('. ')
}

export const showHeader = (view: View, tree: OsdTree | undefined): void => {
  const { self, nowMs, fsid, health, outage } = view
  setHeadline(headline(view))
  if (health === null) showUnknownHealth(outage?.sinceMs)
  else
    whenChanged('health', health, () => [
      html('strong', { class: HEALTH_CLASS[health.status] ?? '' }, health.status),
      ...health.checks.map(({ text }, i) => `${i === 0 ? ': ' : '; '}${text}`),
      health.muted.length === 0 ? '' : ` (muted: ${health.muted.join(' ')})`,
    ])
  setText('broken', outage === null ? brokenWords(view, tree) : '')
  setBanner('')
  setAdvice(outage?.advice ?? [])
  setText(
    'teller',
    `Reported by Monclave’s mon.${self.name} (${self.phase}, started ${duration(nowMs - self.startedMs)} ago), which asks the others. Cluster ${fsid}.`,
  )
  markOld('.replicated', outage?.sinceMs)
}

/** Shows that the page gets no updates. `problem` follows the monitor's name. */
export const showLost = (last: View | undefined, problem: string): void => {
  const who = last === undefined ? 'The monitor' : `mon.${last.self.name}`
  const others = (last?.monitors ?? [])
    .filter(({ name }) => name !== last?.self.name)
    .map(({ name, address }) => `mon.${name} on ${address.slice(0, address.lastIndexOf(':'))}`)
  setHeadline(`${who} ${problem}`)
  showUnknownHealth(last?.outage?.sinceMs ?? last?.nowMs)
  setText('broken', '')
  setBanner(
    `${who} ${problem}. Try “ceph status”${others.length === 0 ? '' : `, or the page of ${others.join(' or ')}`}.`,
  )
  setAdvice([])
  setText('teller', last === undefined ? '' : `Cluster ${last.fsid}.`)
  markOld('section', last?.outage?.sinceMs ?? last?.nowMs)
}
