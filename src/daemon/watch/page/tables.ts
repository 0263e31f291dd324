/** Fills the tables of the page. */
import type { View } from '../page-data.ts'
import type { Election, Proposal } from '../timeline.ts'
import { cell, html, row, setRows, setText, svg } from './dom.ts'
import { duration, roleWords, size, timeOf } from './words.ts'

const LEVEL_CLASS: Readonly<Record<string, string>> = { '[WRN]': 'warn', '[ERR]': 'bad' }

/** Disk and peers work at the same time, after the queue. */
const bar = ({ queueMs, diskMs, peersMs, commitMs, applyMs }: Proposal, longestMs: number): Element => {
  const part = (ms: number | undefined): number => (100 * (ms ?? 0)) / longestMs
  const queue = part(queueMs)
  const label = `queue ${duration(queueMs)}, disk ${duration(diskMs)}, peers ${duration(peersMs)}, apply ${duration(applyMs)}`
  return svg(
    'svg',
    { class: 'bar', viewBox: '0 0 100 12', preserveAspectRatio: 'none', role: 'img', 'aria-label': label },
    svg('title', {}, label),
    svg('rect', { class: 'queue', x: 0, y: 1, width: queue, height: 10 }),
    svg('rect', { class: 'disk', x: queue, y: 1, width: part(diskMs), height: 4.5 }),
    svg('rect', { class: 'peers', x: queue, y: 6.5, width: part(peersMs), height: 4.5 }),
    svg('rect', { class: 'apply', x: queue + part(commitMs), y: 1, width: part(applyMs), height: 10 }),
  )
}

const showProposals = ({ proposals, lastCommitted }: View): void => {
  const longestMs = Math.max(1, ...proposals.map((one) => (one.queueMs ?? 0) + one.commitMs + one.applyMs))
  setText('proposals-note', `The last committed version is ${lastCommitted}.`)
  const draw = (one: Proposal): HTMLElement =>
    row(
      cell(timeOf(one.atMs), 'time'),
      cell(String(one.version), 'number'),
      cell(one.services.join(', ') || 'housekeeping'),
      cell(size(one.bytes), 'number wide'),
      cell(duration(one.commitMs), 'number'),
      cell(one.diskMs === undefined ? '' : bar(one, longestMs), 'wide'),
    )
  setRows('proposals', proposals, draw, 'None since this monitor started', 6)
}

const showMonitors = ({ monitors, self }: View): void =>
  setRows(
    'monitors',
    monitors.map((one) => ({ ...one, leaseMs: Math.sign(one.leaseMs) })),
    (one) =>
      row(
        html('th', { scope: 'row', class: 'wraps' }, `mon.${one.name}`),
        cell(roleWords(one), one.role === 'outside' || one.isAway ? 'bad' : ''),
        html(
          'td',
          { class: 'wraps' },
          html('span', { class: 'address' }, one.address),
          one.host && ` on\u00a0${one.host}`,
        ),
        cell(one.version, 'wide'),
        cell(one.leaseMs > 0 ? 'held' : one.name === self.name ? 'none' : '–', 'number wide'),
        cell(duration(one.commitMs), 'number wide'),
        cell(one.skewMs === null ? '–' : duration(Math.abs(one.skewMs)), 'number wide'),
      ),
    'None',
    7,
  )

const drawElection = (one: Election): HTMLElement =>
  row(
    cell(timeOf(one.atMs - one.tookMs), 'time'),
    cell(`mon.${one.leader}`, 'wraps'),
    cell(one.members.map((name) => `mon.${name}`).join(', '), 'wide wraps'),
    cell(one.why, 'wraps'),
    html(
      'td',
      { class: 'number' },
      duration(one.tookMs),
      one.isSinceStart === true ? html('div', { class: 'quiet' }, 'or longer') : '',
    ),
  )

const showCluster = ({ daemons, hasMoreDaemons, pools, poolCount }: View['cluster']): void => {
  setText('daemons-title', hasMoreDaemons ? `Daemons (first ${daemons.length})` : 'Daemons')
  setRows(
    'daemons',
    daemons,
    (one) => row(cell(one.name), cell(one.state), cell(one.address)),
    'No manager, metadata server or gateway',
    3,
  )
  setText(
    'pools-title',
    `Pools (${poolCount === pools.length ? '' : `first ${pools.length} of `}${poolCount})`,
  )
  setRows(
    'pools',
    pools,
    (one) =>
      row(
        cell(one.name),
        cell(one.type, 'wide'),
        cell(String(one.size), 'number'),
        cell(String(one.pgs), 'number'),
        cell(one.applications.join(', '), 'wide'),
      ),
    'None',
    5,
  )
}

export const showTables = (view: View): void => {
  const { cluster, elections, lines, sessions } = view
  showCluster(cluster)
  showMonitors(view)
  showProposals(view)
  setRows('elections', elections, drawElection, 'None since this monitor started', 5)
  setRows(
    'lines',
    lines,
    (one) =>
      row(
        cell(timeOf(one.atMs), 'time'),
        cell(one.who, 'wide'),
        cell(`${one.level} ${one.text}`, LEVEL_CLASS[one.level]),
      ),
    'Nothing since this monitor started',
    3,
  )
  const counts = Object.entries(sessions.byType).map(([type, count]) => `${count} ${type}`)
  const cut = sessions.shown.length < sessions.count ? `; the first ${sessions.shown.length} are listed` : ''
  setText('session-counts', (counts.join(', ') || 'None') + cut)
  setRows(
    'sessions',
    sessions.shown,
    (one) => row(cell(one.name), cell(one.address), cell(timeOf(one.sinceMs), 'time')),
    'None',
    3,
  )
}
