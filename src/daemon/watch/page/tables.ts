/** Fills the tables of the page. */
import type { QuorumGap, View } from '../page-data.ts'
import type { Proposal } from '../timeline.ts'
import { cell, html, row, setRows, setText, svg, wrapping } from './dom.ts'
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
        wrapping('th', `mon.${one.name}`, { scope: 'row' }),
        cell(roleWords(one), one.role === 'outside' || one.isAway ? 'bad' : ''),
        wrapping('td', one.address + (one.host && ` on\u00a0${one.host}`)),
        html(
          'td',
          { class: 'wide' },
          one.program,
          html('div', { class: 'quiet' }, one.version && `Ceph\u00a0${one.version}`),
        ),
        cell(one.leaseMs > 0 ? 'held' : one.name === self.name ? 'none' : '–', 'number wide'),
        cell(duration(one.commitMs), 'number wide'),
        cell(one.skewMs === null ? '–' : duration(Math.abs(one.skewMs)), 'number wide'),
      ),
    'None',
    7,
  )

const drawGap = ({ lastHeard, againMs, leader, members, why }: QuorumGap): HTMLElement =>
  row(
    cell(lastHeard === null ? '–' : timeOf(lastHeard.atMs), 'time'),
    cell(timeOf(againMs), 'time wide'),
    cell(duration(lastHeard?.gapMs), 'number'),
    wrapping('td', why),
    wrapping('td', members.map((name) => `mon.${name}${name === leader ? ' (leader)' : ''}`).join(', '), {
      class: 'wide',
    }),
  )

const showGaps = ({ gaps, self }: View): void => {
  setText('gaps-title', `When mon.${self.name} was without its quorum`)
  setRows('gaps', gaps, drawGap, 'It has been in no quorum since it started', 5)
}

const showCluster = ({ daemons, hasMoreDaemons, pools, poolCount }: View['cluster']): void => {
  setText('daemons-title', hasMoreDaemons ? `Daemons (first ${daemons.length})` : 'Daemons')
  setRows(
    'daemons',
    daemons,
    (one) => row(cell(one.name), cell(one.state), wrapping('td', one.address)),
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
  const { cluster, lines, sessions } = view
  showCluster(cluster)
  showMonitors(view)
  showProposals(view)
  showGaps(view)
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
