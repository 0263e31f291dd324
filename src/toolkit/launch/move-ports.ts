/** Gives the monitors of a stopped cluster free ports, so that a copy can run beside its original. */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeDecodeError } from '#ceph/codec/error.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { type EntityAddrvec, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { moveMons } from '#ceph/map/mon-map/edit.ts'
import { decodeMonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { type CephMonitor, runCephMonitorTool } from './ceph/ceph-monitor.ts'
import { findFreePortBase } from './cluster-location.ts'
import { addrsOf, findCluster, type LocalCluster, type LocalMonitor, portsOf } from './local-cluster.ts'
import { runMonitorTool } from './process/monitor-process.ts'
import { saveSettings } from './setting/settings.ts'

type Moves = ReadonlyMap<string, EntityAddrvec>

/** It is written first, and replaces the cluster's monmap last. */
const nextMonmap = ({ monmap }: LocalCluster): string => `${monmap}.next`

/** Whether a move was interrupted, so that the monitors may disagree about their ports. */
export const isMoving = (cluster: LocalCluster): boolean => existsSync(nextMonmap(cluster))

const writeMoved = (from: string, to: string, moves: Moves): E.Either<string, void> => {
  const bytes = trySystemCall(() => readFileSync(from))
  const map = E.flatMap(bytes, (found) => E.mapLeft(describeDecodeError)(decodeFrom(decodeMonMap, found)))
  return E.mapLeft((why: string) => `${from}: ${why}`)(
    E.flatMap(map, (found) => trySystemCall(() => writeFileSync(to, monMapBytes(moveMons(found, moves))))),
  )
}

const moveMonitor = async (
  cluster: LocalCluster,
  monitor: LocalMonitor,
  moves: Moves,
  cephMon?: CephMonitor,
) => {
  const run = (options: readonly string[]) =>
    cephMon
      ? runCephMonitorTool(cephMon, cluster, monitor, options)
      : runMonitorTool(cluster, monitor, options)
  if (!existsSync(join(monitor.directory, 'store.db'))) return E.right(undefined)
  const path = `${cluster.monmap}.${monitor.name}`
  const extracted = await run(['--extract-monmap', path])
  const moved = E.flatMap(extracted, () => writeMoved(path, path, moves))
  const injected = E.isLeft(moved) ? moved : await run(['--inject-monmap', path])
  trySystemCall(() => rmSync(path))
  return injected
}

/** Returns the cluster with its new ports. Errors: a message for the user. */
export const moveToFreePorts = async (
  cluster: LocalCluster,
  cephMon: CephMonitor | undefined,
): Promise<E.Either<string, LocalCluster>> => {
  const { monitors, monmap, conf, directory } = cluster
  const ports = portsOf(monitors.length, await findFreePortBase(monitors.length))
  const moves = new Map(monitors.map(({ name }, i) => [name, addrsOf(ports[i] ?? [0, 0])]))
  const begun = writeMoved(monmap, nextMonmap(cluster), moves)
  if (E.isLeft(begun)) return begun
  const results = await Promise.all(monitors.map((monitor) => moveMonitor(cluster, monitor, moves, cephMon)))
  const saved =
    results.find(E.isLeft) ??
    saveSettings(conf, [['mon host', [...moves.values()].map(printAddrvec).join(' ')]])
  const ended = E.flatMap(saved, () => trySystemCall(() => renameSync(nextMonmap(cluster), monmap)))
  return E.flatMap(
    E.flatMap(ended, () => findCluster(directory)),
    E.fromNullable(`${monmap} is gone`),
  )
}
