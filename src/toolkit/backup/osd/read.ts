/** Reads the arguments of `--osd`, and writes them to one file for another machine. */
import { existsSync, statSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { append } from '#base/append.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { FILE_MODE, fsyncPath } from '#daemon/backup/files.ts'
import { readLimited } from '#io/os/read-file.ts'
import { getOrThrow, type PrintLine } from '../errors.ts'
import { type OsdmapSource, osdmapSourceOf } from '../history.ts'
import { osdNames } from '../text.ts'
import { exportBytes, type OsdContents, osdsOfExport } from './contents.ts'
import { readOsdDirectory } from './directory.ts'

export type StoppedOsd = OsdContents & OsdmapSource

const stoppedOsd = (contents: OsdContents, name: string): StoppedOsd => {
  const ops = [...contents.osdmaps].map(([key, bytes]) => put('osdmap', key, bytes))
  const maps = osdmapSourceOf(StoreView.empty.apply(transactionOf(ops)), name)
  // An OSD never trims a map that the monitors still keep, so no OSD needs an epoch before this OSD's oldest map.
  // Source: ceph src/osd/OSD.cc OSD::trim_maps.
  return { ...contents, ...maps, neededFrom: contents.hasAllOsdmaps ? (maps.starts[0] ?? 0) : 0 }
}

const readExport = (path: string): readonly StoppedOsd[] => {
  const osds = osdsOfExport(getOrThrow(readLimited(path, 'dump'), (why) => `${path}: ${why}`))
  if (osds === undefined)
    throw new Error(`${path} is damaged, or is no file of monclave export-osds: export its OSDs again`)
  return osds.map((one) => stoppedOsd(one, `osd.${one.osd} of ${path}`))
}

/** Each path is the data directory of a stopped OSD, or a file of `exportOsds`. All must be of one cluster. */
export const readStoppedOsds = async (paths: readonly string[], say: PrintLine): Promise<StoppedOsd[]> => {
  const missing = paths.find((path) => !existsSync(path))
  if (missing !== undefined)
    throw new Error(`${missing} cannot be read as the data directory of a stopped OSD: it does not exist`)
  const osds: StoppedOsd[] = []
  for (const path of paths) {
    if (statSync(path).isDirectory()) osds.push(stoppedOsd(await readOsdDirectory(path, say), path))
    else append(osds, readExport(path))
    const [first] = osds
    const foreign = osds.find(({ fsid }) => fsid !== first?.fsid)
    if (first !== undefined && foreign !== undefined)
      throw new Error(
        `${foreign.name} belongs to cluster ${foreign.fsid}, but ${first.name} to ${first.fsid}: name the OSDs of one cluster`,
      )
  }
  return osds
}

/** Runs `monclave export-osds`, and returns the final message for the user. */
export const exportOsds = async (paths: readonly string[], file: string, say: PrintLine): Promise<string> => {
  if (existsSync(file)) throw new Error(`${file} exists: remove it, or name another file`)
  if (!existsSync(dirname(file)))
    throw new Error(`${dirname(file)} does not exist: create it, or name another file`)
  const osds = await readStoppedOsds(paths, say)
  writeFileSync(file, exportBytes(osds), { flag: 'wx', mode: FILE_MODE, flush: true })
  await fsyncPath(dirname(file))
  return `${file} has the maps and keys of ${osdNames(osds.map(({ osd }) => osd))}: keep it secret`
}
