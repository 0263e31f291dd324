/**
 * Shared by `osd tree` and `osd tree-from`: prints the CRUSH hierarchy with each OSD's status, optionally filtered by OSD state.
 * Source: ceph src/osd/OSDMap.cc OSDMap::print_tree, src/mon/OSDMonitor.cc OSDMonitor::preprocess_command.
 */
import { type Json, jsonFloat } from '#base/json.ts'
import { printTableWork } from '#base/text-table.ts'
import { mapItems, type Work } from '#base/work.ts'
import { ERRNO } from '#ceph/errno.ts'
import { itemIdOfName } from '#ceph/map/crush/location.ts'
import {
  crushTree,
  printWeight,
  type TreeItem,
  treeItemChildren,
  treeItemFields,
} from '#ceph/map/crush/tree.ts'
import { PRIMARY_AFFINITY_DEFAULT } from '#ceph/map/osd-map/constant.ts'
import { weightFraction } from '#ceph/map/osd-map/dump.ts'
import {
  osdExists,
  osdIds,
  osdIsDestroyed,
  osdIsDown,
  osdIsIn,
  osdIsOut,
  osdIsUp,
  osdStatus,
  type OsdMap,
} from '#ceph/map/osd-map/osd-map.ts'
import { longLines } from '#service/command/long-reply.ts'
import { failed } from '#service/command/reply.ts'
import type { Command, CommandReply, Context, Output } from '#service/contract.ts'
import {
  ITEM_COLUMNS,
  itemCells,
  itemName,
  NAME_COLUMN,
  strayItems,
  treeColumn,
} from '../crush/tree-table.ts'
import { cacheReplyPerMap, withMapOfEpoch } from '../epoch-map.ts'

interface TreeArgs {
  readonly epoch: number | undefined
  readonly states: readonly string[]
}

const STATE_TESTS = {
  up: osdIsUp,
  down: osdIsDown,
  in: osdIsIn,
  out: osdIsOut,
  destroyed: osdIsDestroyed,
} as const
type StateName = keyof typeof STATE_TESTS

const isStateName = (text: string): text is StateName => Object.hasOwn(STATE_TESTS, text)

/** Replies with an epoch's CRUSH tree, or with the subtree of `bucket`. The bucket is looked up in the newest map. */
export const treeReply = (context: Context, command: Command<TreeArgs>, bucket?: string): Output => {
  const { epoch, states } = command.args
  return withMapOfEpoch(context, epoch, (map) => {
    const root = bucket === undefined ? undefined : itemIdOfName(context.services.osdmap.map.crush, bucket)
    if (bucket !== undefined && root === undefined)
      return failed(ERRNO.ENOENT, `bucket '${bucket}' does not exist`)
    if (root !== undefined && root >= 0) return failed(ERRNO.EINVAL, `"${bucket}" is not a bucket`)
    const unknownState = states.find((state) => !isStateName(state))
    if (unknownState !== undefined) return failed(ERRNO.EINVAL, `unrecognized state '${unknownState}'`)
    const stateFilter = new Set(states.filter(isStateName))
    return (
      checkStateFilter(stateFilter) ??
      cacheReplyPerMap(map, command, () => showTree(command, map, root, stateFilter))
    )
  })
}

const checkStateFilter = (stateFilter: ReadonlySet<StateName>): CommandReply | undefined => {
  if (stateFilter.has('in') && stateFilter.has('out'))
    return failed(ERRNO.EINVAL, "cannot specify both 'in' and 'out'")
  const conditions = (['up', 'down', 'destroyed'] as const).filter((state) => stateFilter.has(state))
  return conditions.length > 1
    ? failed(ERRNO.EINVAL, "can specify only one of 'up', 'down' and 'destroyed'")
    : undefined
}

const showTree = (
  command: Command,
  map: OsdMap,
  root: number | undefined,
  stateFilter: ReadonlySet<StateName>,
): Output => {
  const showDevice = (osd: number): boolean => [...stateFilter].some((state) => STATE_TESTS[state](map, osd))
  const items = crushTree(map.crush, {
    ...(root === undefined ? {} : { root }),
    ...(stateFilter.size === 0 ? {} : { showDevice }),
  })
  const treeIds = new Set(items.map((item) => item.id))
  const strayIds = osdIds(map).filter(
    (osd) => !treeIds.has(osd) && (stateFilter.size === 0 || showDevice(osd)),
  )
  const stray = root === undefined ? strayItems(strayIds) : []
  function* buildJson(): Work<Json> {
    const nodes = yield* mapItems(items, (item) => itemJson(map, item))
    return { nodes, ...(root === undefined ? { stray: stray.map((item) => itemJson(map, item)) } : {}) }
  }
  const rows = mapItems([...items, ...stray], (item) => [
    ...itemCells(map.crush, item),
    itemName(map.crush, item),
    ...osdCells(map, item),
  ])
  return longLines(command, buildJson(), printTableWork([...ITEM_COLUMNS, NAME_COLUMN, ...OSD_COLUMNS], rows))
}

const OSD_COLUMNS = ['STATUS', 'REWEIGHT', 'PRI-AFF'].map(treeColumn)

const affinityOf = (map: OsdMap, osd: number): number =>
  (map.osds[osd]?.primaryAffinity ?? PRIMARY_AFFINITY_DEFAULT) / PRIMARY_AFFINITY_DEFAULT

const osdCells = (map: OsdMap, { id }: TreeItem): readonly string[] => {
  if (id < 0) return []
  if (!osdExists(map, id)) return ['DNE', '0']
  return [
    osdStatus(map, id),
    printWeight(weightFraction(map.osds[id]?.weight ?? 0)),
    printWeight(affinityOf(map, id)),
  ]
}

const itemJson = (map: OsdMap, item: TreeItem): Json => {
  const { id } = item
  return new Map<string, Json>([
    ...treeItemFields(map.crush, item, map.poolNames),
    ...(id < 0
      ? []
      : ([
          ['exists', Number(osdExists(map, id))],
          ['status', osdStatus(map, id)],
          ['reweight', jsonFloat(Math.fround(weightFraction(map.osds[id]?.weight ?? 0)))],
          ['primary_affinity', jsonFloat(Math.fround(affinityOf(map, id)))],
        ] as const)),
    ...treeItemChildren(item),
  ])
}
