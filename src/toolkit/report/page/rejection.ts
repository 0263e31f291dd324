/** Shows why the specification does not allow an event, and what it allows instead. */
import type { TraceLine } from '#consensus/trace/line.ts'
import type { RejectedEvent, Successor } from '../page-data.ts'
import { el } from './dom.ts'
import { changedNames, fieldsText, valueText } from './state-table.ts'

const successorView = (line: TraceLine, { action, args, after, out }: Successor): HTMLElement => {
  const changes = changedNames(line.before, after).map((name) =>
    el(
      'li',
      {},
      el('b', {}, name),
      ` ${valueText(line.before[name] ?? null)} → ${valueText(after[name] ?? null)}`,
    ),
  )
  const effectItems = out.map((item) => el('li', {}, el('b', {}, 'emits'), ` ${fieldsText(item)}`))
  const isTracedAction = action === line.action
  return el(
    'details',
    isTracedAction ? { class: 'same', open: '' } : {},
    el(
      'summary',
      {},
      el('b', {}, action),
      ` ${fieldsText(args)}`,
      isTracedAction ? ' (the same action)' : '',
    ),
    el('ul', {}, ...(changes.length === 0 ? [el('li', {}, 'changes nothing')] : changes), ...effectItems),
  )
}

export const rejectionView = (
  line: TraceLine,
  title: string,
  { reason, successors }: RejectedEvent,
): HTMLElement =>
  el(
    'section',
    { class: 'rejection' },
    el('h3', {}, title),
    el('ul', {}, ...reason.split(/; |\n/).map((one) => el('li', {}, one))),
    // Not every check lists them.
    successors.length === 0
      ? ''
      : el('h4', {}, `The specification allows these events of mon.${line.node} here`),
    // Successors by the same action come first.
    ...[...successors]
      .sort((a, b) => Number(b.action === line.action) - Number(a.action === line.action))
      .map((one) => successorView(line, one)),
  )
