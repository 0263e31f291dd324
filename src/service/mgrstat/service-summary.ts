/**
 * Formats the daemons of the manager's service map (rgw, iscsi, nfs, …) for `ceph status`.
 *
 * Source: ceph src/mgr/ServiceMap.cc Service::get_summary, get_task_summary, dump; src/mon/Monitor.cc get_cluster_status.
 */
import type { Json, JsonRecord } from '#base/json.ts'
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { legacyAddrText } from '#ceph/codec/type/entity-addr-json.ts'
import { printUtime } from '#ceph/codec/type/utime.ts'
import type { Service, ServiceDaemon, ServiceMap } from '#ceph/map/service-map.ts'

/** Ceph's core entity types, which `ceph status` does not list from the service map. */
const CEPH_DAEMONS: ReadonlySet<string> = new Set(['osd', 'client', 'mon', 'mds', 'mgr'])

/** The services that are not in `CEPH_DAEMONS`, sorted by name. */
export const otherServices = ({ services }: ServiceMap): readonly (readonly [string, Service])[] =>
  sortedEntries(services, byBytes).filter(([name]) => !CEPH_DAEMONS.has(name))

const GROUPS = [
  ['host', 'hostname'],
  ['zone', 'zone_id'],
] as const

/** Summarizes a service like `2 gateways active (1 hosts, 1 zones)`. */
const printService = ({ summary, daemons }: Service): string => {
  if (summary !== '') return summary
  if (daemons.size === 0) return 'no daemons active'
  const metadata = sortedEntries(daemons, byBytes).map(([, daemon]) => daemon.metadata)
  const type = metadata.reduce((known, fields) => fields.get('daemon_type') ?? known, 'daemon')
  const groups = GROUPS.flatMap(([name, key]) => {
    const { size } = new Set(metadata.flatMap((fields) => fields.get(key) ?? []))
    return size === 0 ? [] : [`${size} ${name}s`]
  })
  const count = `${daemons.size} ${type}${daemons.size > 1 ? 's' : ''} active`
  return groups.length === 0 ? count : `${count} (${groups.join(', ')})`
}

/** Prints one line per service; names are padded to `width`. */
export const printServices = (map: ServiceMap, width: number): string =>
  otherServices(map)
    .map(([name, service]) => `    ${name}: ${' '.repeat(width - name.length)}${printService(service)}\n`)
    .join('')

/** Prints the task status that daemons report, grouped by task; empty if there is none. */
export const printTasks = ({ services }: ServiceMap): string => {
  const tasks = sortedEntries(services, byBytes).flatMap(([name, { daemons }]) => {
    const byTask = new Map<string, string[]>()
    for (const [id, { taskStatus }] of sortedEntries(daemons, byBytes))
      for (const [task, status] of taskStatus)
        byTask.getOrInsert(task, []).push(`        ${name}.${id}: ${status}\n`)
    return sortedEntries(byTask, byBytes).map(([task, lines]) => `    ${task}:\n${lines.join('')}`)
  })
  return tasks.length === 0 ? '' : `\n \n  task status:\n${tasks.join('')}`
}

const daemonJson = (daemon: ServiceDaemon): Json => ({
  start_epoch: daemon.startEpoch,
  start_stamp: printUtime(daemon.startStamp),
  gid: daemon.gid,
  addr: legacyAddrText([daemon.addr]),
  metadata: new Map(sortedEntries(daemon.metadata, byBytes)),
  task_status: new Map(sortedEntries(daemon.taskStatus, byBytes)),
})

const serviceJson = ({ summary, daemons }: Service): Json => ({
  daemons: new Map<string, Json>([
    ['summary', summary],
    ...sortedEntries(daemons, byBytes).map(([id, daemon]) => [id, daemonJson(daemon)] as const),
  ]),
})

export const serviceMapJson = (map: ServiceMap): JsonRecord => ({
  epoch: map.epoch,
  modified: printUtime(map.modified),
  services: new Map(
    sortedEntries(map.services, byBytes).map(([name, service]) => [name, serviceJson(service)]),
  ),
})
