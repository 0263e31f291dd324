/**
 * Columns and cells that the tables of `osd tree` and `osd crush tree` share. Source: ceph src/osd/OSDMap.cc
 * OSDMap::print_tree.
 */
import type { Column } from '#base/text-table.ts'
import { bucketOf, type CrushMap } from '#ceph/map/crush/crush-map.ts'
import { classOfItem, printWeight, type TreeItem } from '#ceph/map/crush/tree.ts'

export const treeColumn = (heading: string): Column => ({ heading, align: 'right', headingAlign: 'left' })

/** Columns of `itemCells`. */
export const ITEM_COLUMNS: readonly Column[] = ['ID', 'CLASS', 'WEIGHT'].map(treeColumn)
/** Column of `itemName`. */
export const NAME_COLUMN: Column = { heading: 'TYPE NAME', align: 'left' }

export const itemCells = (crush: CrushMap, item: TreeItem): readonly string[] => [
  item.id.toString(),
  classOfItem(crush, item.id) ?? '',
  printWeight(item.weight),
]

const INDENT = '    '

/** Formats an item's type and name, such as `root default`, indented by the item's depth. */
export const itemName = (crush: CrushMap, { id, depth }: TreeItem): string => {
  const name =
    id >= 0
      ? `osd.${id}`
      : `${crush.typeNames.get(bucketOf(crush, id)?.type ?? 0) ?? ''} ${crush.itemNames.get(id) ?? ''}`
  return INDENT.repeat(depth) + name
}

/** Tree items for devices that are in no bucket. */
export const strayItems = (ids: readonly number[]): readonly TreeItem[] =>
  ids.map((id) => ({ id, parent: 0, depth: 0, weight: 0, children: [] }))
