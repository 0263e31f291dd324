/** Parses the list of OSDs in a device class command. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import * as E from 'fp-ts/lib/Either.js'
import { osdExists, osdIds } from '#ceph/map/osd-map/osd-map.ts'
import type { Context } from '#service/contract.ts'
import { isEveryOsd, readOsdId } from '../osd/osd-id.ts'

interface ListedOsds {
  readonly osds: readonly number[]
  /** Whether the list is a wildcard for all OSDs, such as `any`. */
  readonly isAll: boolean
  /** An error message for each id that is not an OSD of the map. */
  readonly errors: readonly string[]
}

export const parseOsdList = (context: Context, ids: readonly string[]): ListedOsds => {
  const { map } = context.services.osdmap
  if (isEveryOsd(ids)) return { osds: osdIds(map), isAll: true, errors: [] }
  const osds: number[] = []
  const errors: string[] = []
  for (const id of ids) {
    const osd = readOsdId(id)
    if (E.isLeft(osd)) errors.push(`${osd.left}, unable to parse osd id:"${id}". `)
    else if (!osdExists(map, osd.right)) errors.push(`osd.${osd.right} does not exist. `)
    else osds.push(osd.right)
  }
  return { osds, isAll: false, errors }
}

/** Formats OSD ids as a sorted list, such as `0,2,5`. */
export const printOsds = (ids: Iterable<number>): string => [...ids].sort((a, b) => a - b).join(',')
