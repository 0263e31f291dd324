/**
 * Reads the osdmaps from the data directory of a stopped OSD, using `ceph-objectstore-tool`.
 * Source: ceph doc/rados/troubleshooting/troubleshooting-mon.rst, Recovery using OSDs.
 */
import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describeDecodeError } from '#ceph/codec/error.ts'
import { osdMapOf } from '#ceph/map/osd-map/codec.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { STORE } from '#daemon/store/new-store.ts'
import { rethrowWithPrefix, messageOf, getOrThrow, type PrintLine } from './errors.ts'
import { type OsdmapSource, osdmapSourceOf } from './history.ts'
import type { Scope } from './scope.ts'

const OBJECTSTORE_TOOL = 'ceph-objectstore-tool'
const OUTPUT_BYTES_MAX = 64 << 20

const runObjectstoreTool = (directory: string, ...op: readonly string[]): Promise<void> =>
  new Promise((resolve, reject) => {
    const args = ['--data-path', directory, '--no-mon-config', '--op', ...op]
    execFile(OBJECTSTORE_TOOL, args, { maxBuffer: OUTPUT_BYTES_MAX }, (error, _, stderr) => {
      if (error === null) resolve()
      else if (error.code === 'ENOENT')
        reject(new Error(`${OBJECTSTORE_TOOL} is missing: it is in Ceph's package ceph-osd`))
      else reject(new Error(stderr.trim() || error.message))
    })
  })

export const readStoppedOsd = async (
  scope: Scope,
  directory: string,
  fsid: string,
  say: PrintLine,
): Promise<OsdmapSource & { readonly osd: number }> => {
  say(`reading the osdmaps in ${directory}`)
  const scratch = scope.temporary(mkdtempSync(join(tmpdir(), 'osdmaps-')))
  await runObjectstoreTool(directory, 'get-osdmap', '--file', join(scratch, 'osdmap')).catch(
    rethrowWithPrefix(`${directory} cannot be read as the data directory of a stopped OSD`),
  )
  const bytes = readFileSync(join(scratch, 'osdmap'))
  const map = getOrThrow(osdMapOf(bytes), (why) => `the osdmap in ${directory}: ${describeDecodeError(why)}`)
  if (map.fsid !== fsid)
    throw new Error(`the OSD in ${directory} belongs to cluster ${map.fsid}, but the monitor to ${fsid}`)
  const extractedStore = await runObjectstoreTool(directory, 'update-mon-db', '--mon-store-path', scratch)
    .then(async () => StoreView.over((await scope.open(join(scratch, STORE))).disk))
    .catch((error: unknown) => {
      say(`only the newest osdmap in ${directory} can be read: ${messageOf(error)}`)
      return StoreView.empty
    })
  const maps = osdmapSourceOf(
    extractedStore.apply(transactionOf([put('osdmap', `full_${map.epoch}`, bytes)])),
    directory,
  )
  // An OSD never trims a map that the monitors still keep, so no OSD needs an epoch before this OSD's oldest map.
  // Source: ceph src/osd/OSD.cc OSD::trim_maps.
  const neededFrom = extractedStore === StoreView.empty ? 0 : (maps.starts[0] ?? 0)
  return { ...maps, neededFrom, osd: Number(readFileSync(join(directory, 'whoami'), 'utf8')) }
}
