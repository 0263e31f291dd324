/** `osd numa-status`: which NUMA node serves each OSD's network and storage. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import type { Json } from '#base/json.ts'
import { type Column, printTableWork } from '#base/text-table.ts'
import { mapItems } from '#base/work.ts'
import type { StringMap } from '#ceph/codec/type/string-map.ts'
import type { StoreWork } from '#ceph/store/long-range.ts'
import { serviceCommand } from '#service/command/command.ts'
import { longFormatted } from '#service/command/long-reply.ts'
import { metadataOfOsds } from '../metadata.ts'

export const osdNumaStatus = serviceCommand({
  service: 'osdmap',
  signature: 'osd numa-status',
  help: 'show NUMA status of OSDs',
  module: 'osd',
  perms: 'r',
  query: (context, _request, command) => {
    const osds = metadataOfOsds(context, 'hostname', 'numa_node_cpus', ...NUMA_NUMBERS, ...NUMA_LISTS)
    function* buildRows<A>(show: (osd: number, fields: StringMap) => A): StoreWork<A[]> {
      return yield* mapItems(yield* osds, ([osd, fields]) => show(osd, fields))
    }
    return longFormatted(command, buildRows(numaJson), printTableWork(NUMA_COLUMNS, buildRows(numaCells)))
  },
})

const rightColumn = (heading: string): Column => ({ heading, align: 'right' })
const leftColumn = (heading: string): Column => ({ heading, align: 'left' })
const NUMA_COLUMNS: readonly Column[] = [
  { heading: 'OSD', align: 'right', headingAlign: 'left' },
  leftColumn('HOST'),
  rightColumn('NETWORK'),
  rightColumn('STORAGE'),
  rightColumn('AFFINITY'),
  leftColumn('CPUS'),
]

const NUMA_NUMBERS = ['network_numa_node', 'objectstore_numa_node', 'numa_node'] as const
const NUMA_LISTS = ['network_numa_nodes', 'objectstore_numa_nodes'] as const

const parseIntOrZero = (text: string): number => Number.parseInt(text, 10) || 0

const numaJson = (osd: number, fields: StringMap): Json =>
  new Map<string, Json>([
    ['osd', osd],
    ['host', fields.get('hostname') ?? ''],
    ...NUMA_NUMBERS.flatMap((name) => {
      const value = fields.get(name)
      return value === undefined ? [] : [[name, parseIntOrZero(value)] as const]
    }),
    ...NUMA_LISTS.flatMap((name) => {
      const value = fields.get(name)
      return value === undefined ? [] : [[name, value.split(',').map(parseIntOrZero)] as const]
    }),
    ...cpusJson(fields.get('numa_node_cpus')),
  ])

/** The most CPUs that are listed for one OSD, which reports the list itself. Source: CPU_SETSIZE in CPU_SET(3). */
const CPUS_MAX = 1024

// Expands a CPU list such as `0-3,8` into a JSON field with an array of numbers.
const cpusJson = (text: string | undefined): readonly (readonly [string, Json])[] => {
  if (text === undefined) return []
  const cpus: number[] = []
  for (const part of text.split(',')) {
    const [first = 0, last = first] = part.split('-').map(parseIntOrZero)
    for (let cpu = first; cpu <= last && cpus.length < CPUS_MAX; cpu++) cpus.push(cpu)
  }
  return [['numa_node_cpus', cpus]]
}

const numaCells = (osd: number, fields: StringMap): readonly string[] => {
  const node = fields.get('numa_node')
  const cpus = fields.get('numa_node_cpus')
  const isBound = node !== undefined && cpus !== undefined
  return [
    osd.toString(),
    fields.get('hostname') ?? '',
    fields.get('network_numa_nodes') ?? '-',
    fields.get('objectstore_numa_nodes') ?? '-',
    isBound ? node : '-',
    isBound ? cpus : '-',
  ]
}
