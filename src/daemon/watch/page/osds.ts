/** Draws the CRUSH tree, whose branches the reader can close. */
import type { BucketRow, Counts, OsdRow, OsdTree } from '../page-data.ts'
import { cell, html, row, setText, whenChanged } from './dom.ts'

const countWords = ({ osds, up, in: inside }: Counts): string => {
  if (osds === 0) return 'no OSDs'
  return up === osds && inside === osds ? `all ${osds} up` : `${up} of ${osds} up, ${inside} in`
}

const osdWords = ({ state, isIn, reweight }: OsdRow): string =>
  `${state}, ${!isIn ? 'out' : reweight === 1 ? 'in' : `in by ${Math.round(100 * reweight)} %`}`

export const treeIdOf = (name: string): string => `tree-${name}`

const drawRow = (one: BucketRow | OsdRow): HTMLElement => {
  const [kind, words, isBad] =
    'counts' in one
      ? [one.type, countWords(one.counts), one.counts.up < one.counts.osds]
      : [one.deviceClass, osdWords(one), one.state !== 'up' || !one.isIn]
  return html(
    'span',
    { class: 'place' },
    html('span', {}, html('b', {}, one.name), ' ', html('span', { class: 'quiet' }, kind)),
    html('span', isBad ? { class: 'bad' } : {}, words),
    html('span', { class: 'quiet wide' }, `weight ${Number(one.weight.toPrecision(3))}`),
  )
}

/** Branches stay closed when the tree changes. */
const closed = new Set<string>()

const drawBranch = (one: BucketRow | OsdRow, below: HTMLElement): HTMLElement => {
  const summary = html('summary', { id: `bucket-${one.name}` }, drawRow(one))
  const branch = html('details', closed.has(one.name) ? {} : { open: '' }, summary, below)
  branch.addEventListener('toggle', () => {
    if (branch.open) closed.delete(one.name)
    else closed.add(one.name)
  })
  return branch
}

const drawTree = ({ rows }: OsdTree): readonly Node[] => {
  const top = html('ul')
  /** An OSD may be in several buckets; a link leads to the first. */
  const named = new Set<string>()
  /** The lists of the buckets above a row, by depth. */
  const lists: ParentNode[] = [top]
  for (const [i, one] of rows.entries()) {
    lists.length = one.depth + 1
    const isBranch = (rows[i + 1]?.depth ?? 0) > one.depth
    const below = html('ul')
    const id = named.has(one.name) ? {} : { id: treeIdOf(one.name) }
    named.add(one.name)
    lists[one.depth]?.append(html('li', id, isBranch ? drawBranch(one, below) : drawRow(one)))
    if (isBranch) lists.push(below)
  }
  return [...top.children]
}

/** The row that the page's address names, once it has been brought into view. */
let revealedId: string | undefined

/** Outlines the row that the page's address names. `:target` would not: it misses rows that are drawn later, or drawn again. */
const markLinked = (): void => {
  document.querySelector('.linked')?.classList.remove('linked')
  const linked = [...document.querySelectorAll('#osds li')].find(({ id }) => `#${id}` === location.hash)
  linked?.classList.add('linked')
  if (linked?.id !== revealedId) linked?.scrollIntoView()
  revealedId = linked?.id
}
addEventListener('hashchange', markLinked)

export const showOsds = (tree: OsdTree): void => {
  const { counts, hiddenCount } = tree
  setText(
    'osd-counts',
    `${countWords(counts)}${hiddenCount === 0 ? '' : `; ${hiddenCount} of them are not listed`}`,
  )
  const focused = document.activeElement?.id ?? ''
  whenChanged('osds', tree, () => drawTree(tree))
  markLinked()
  if (focused.startsWith('bucket-')) document.getElementById(focused)?.focus({ preventScroll: true })
  whenChanged('osd-summary', counts, () => [
    row(cell('OSDs'), cell(countWords(counts), counts.up < counts.osds ? 'bad' : ''), cell('')),
  ])
}
