/** `osd crush tree [--show-shadow]`: buckets and devices with their weights. Source: ceph src/crush/CrushWrapper.cc dump_tree. */
import type { Json } from '#base/json.ts'
import { byBigint, sortedEntries } from '#base/ordered.ts'
import { printTableWork } from '#base/text-table.ts'
import { mapWorkResult, mapItems } from '#base/work.ts'
import type { CrushMap } from '#ceph/map/crush/crush-map.ts'
import {
  crushTree as treeOf,
  printWeight,
  type TreeItem,
  treeItemChildren,
  treeItemFields,
  weightSetName,
  weightSetsOf,
} from '#ceph/map/crush/tree.ts'
import { serviceCommand } from '#service/command/command.ts'
import { longFormatted } from '#service/command/long-reply.ts'
import { ITEM_COLUMNS, itemCells, itemName, NAME_COLUMN, strayItems, treeColumn } from '../tree-table.ts'

export const crushTree = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush tree name=shadow,type=CephChoices,strings=--show-shadow,req=false,until=16 name=show_shadow,type=CephBool,req=false,since=17',
  help: 'dump crush buckets and items in a tree view',
  module: 'osd',
  perms: 'r',
  undeclared: ['shadow'],
  query: ({ services }, _request, command) => {
    const { crush, poolNames } = services.osdmap.map
    const { shadow = false, show_shadow: showShadow = shadow } = command.args
    const items = treeOf(crush, { showShadow })
    const treeIds = new Set(items.map((item) => item.id))
    const itemJson = (item: TreeItem): Json =>
      new Map([...treeItemFields(crush, item, poolNames), ...treeItemChildren(item)])
    const strayIds = [...crush.itemNames.keys()].filter((id) => id >= 0 && !treeIds.has(id))
    const stray = strayItems(strayIds.sort((a, b) => a - b))
    const sets = sortedEntries(crush.chooseArgs, byBigint).map(([set]) => set)
    return longFormatted(
      command,
      mapWorkResult(mapItems(items, itemJson), (nodes) => ({ nodes, stray: stray.map(itemJson) })),
      printTableWork(
        [...ITEM_COLUMNS, ...sets.map((set) => treeColumn(weightSetName(set, poolNames))), NAME_COLUMN],
        mapItems(items, (item) => [
          ...itemCells(crush, item),
          ...weightSetCells(crush, item, sets),
          itemName(crush, item),
        ]),
      ),
    )
  },
})

const weightSetCells = (crush: CrushMap, item: TreeItem, sets: readonly bigint[]): readonly string[] => {
  const weights = new Map(weightSetsOf(crush, item))
  return sets.map((set) => {
    const firstWeight = weights.get(set)?.[0]
    return firstWeight === undefined ? '' : printWeight(firstWeight)
  })
}
