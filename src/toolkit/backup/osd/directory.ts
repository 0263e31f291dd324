/**
 * Reads the data directory of a stopped OSD, using `ceph-objectstore-tool`. None of these operations changes an object, a map or a log of it.
 * Source: ceph doc/rados/troubleshooting/troubleshooting-mon.rst, Recovery using OSDs.
 */
import { execFile } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve as resolvePath } from 'node:path'
import { describeDecodeError } from '#ceph/codec/error.ts'
import { printPgKey } from '#ceph/codec/type/pg-key.ts'
import { osdMapOf } from '#ceph/map/osd-map/codec.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { STORE } from '#daemon/store/new-store.ts'
import { rethrowWithPrefix, messageOf, getOrThrow, type PrintLine } from '../errors.ts'
import { buildOsdmapHistory, osdmapSourceOf } from '../history.ts'
import { inScope } from '../scope.ts'
import { type OsdContents, SECOND_RANK_OBJECT, secondRankPgs } from './contents.ts'

const OBJECTSTORE_TOOL = 'ceph-objectstore-tool'
const OUTPUT_BYTES_MAX = 64 << 20

const runObjectstoreTool = (directory: string, ...op: readonly string[]): Promise<string> =>
  new Promise((resolve, reject) => {
    const args = ['--data-path', resolvePath(directory), '--no-mon-config', '--op', ...op]
    execFile(OBJECTSTORE_TOOL, args, { maxBuffer: OUTPUT_BYTES_MAX }, (error, stdout, stderr) => {
      if (error === null) resolve(stdout)
      else if (error.code === 'ENOENT')
        reject(new Error(`${OBJECTSTORE_TOOL} is missing: it is in Ceph's package ceph-osd`))
      else reject(new Error(stderr.trim() || error.message))
    })
  })

/** Leaves out each full map that follows from the incrementals, which are far smaller. */
const withoutDerivedMaps = (store: StoreView, say: PrintLine): OsdContents['osdmaps'] => {
  const source = osdmapSourceOf(store, '')
  const { fromFull, first } = buildOsdmapHistory([source], undefined, say)
  const isNeeded = (key: string): boolean => {
    const [, full, digits] = /^(full_)?(\d+)$/.exec(key) ?? []
    const epoch = Number(digits)
    return full === undefined ? epoch > 0 : epoch < first || fromFull.has(epoch) || epoch === source.last
  }
  const keys = [...store.keys('osdmap')].filter(isNeeded)
  return new Map(keys.map((key) => [key, Buffer.from(store.get('osdmap', key) ?? [])]))
}

const readOsdmaps = (directory: string, say: PrintLine) =>
  inScope(async (scope) => {
    const scratch = scope.temporary(mkdtempSync(join(tmpdir(), 'osdmaps-')))
    await runObjectstoreTool(directory, 'get-osdmap', '--file', join(scratch, 'osdmap')).catch(
      rethrowWithPrefix(`${directory} cannot be read as the data directory of a stopped OSD`),
    )
    const bytes = readFileSync(join(scratch, 'osdmap'))
    const map = getOrThrow(
      osdMapOf(bytes),
      (why) => `the osdmap in ${directory}: ${describeDecodeError(why)}`,
    )
    const extracted = await runObjectstoreTool(directory, 'update-mon-db', '--mon-store-path', scratch)
      .then(async () => StoreView.over((await scope.open(join(scratch, STORE))).disk))
      .catch((error: unknown) => {
        say(`only the newest osdmap in ${directory} can be read: ${messageOf(error)}`)
        return StoreView.empty
      })
    const all = extracted.apply(transactionOf([put('osdmap', `full_${map.epoch}`, bytes)]))
    return { map, osdmaps: withoutDerivedMaps(all, say), hasAllOsdmaps: extracted !== StoreView.empty }
  })

const readPgs = async (directory: string, map: OsdMap) => {
  // The name of a shard of an erasure-coded PG ends with `s` and its number.
  const pgs = (await runObjectstoreTool(directory, 'list-pgs')).match(/^\d+\.[\da-f]+/gm) ?? []
  const secondRanks = new Map<string, boolean>()
  for (const pg of secondRankPgs(map).values().map(printPgKey))
    if (pgs.some((own) => own === pg)) {
      const found = await runObjectstoreTool(directory, 'list', '--pgid', pg, SECOND_RANK_OBJECT)
      secondRanks.set(pg, found.includes(SECOND_RANK_OBJECT))
    }
  return { pgs, secondRanks }
}

export const readOsdDirectory = async (directory: string, say: PrintLine): Promise<OsdContents> => {
  say(`reading the osdmaps in ${directory}`)
  const { map, ...maps } = await readOsdmaps(directory, say)
  const textIn = (name: string): string => readFileSync(join(directory, name), 'utf8')
  return {
    osd: Number(textIn('whoami')),
    uuid: textIn('fsid').trim(),
    fsid: map.fsid,
    keyring: existsSync(join(directory, 'keyring')) ? textIn('keyring') : '',
    // Source: ceph src/ceph-volume/ceph_volume/util/encryption.py write_lockbox_keyring.
    isEncrypted: existsSync(join(directory, 'lockbox.keyring')),
    ...maps,
    ...(await readPgs(directory, map).catch(rethrowWithPrefix(`the PGs in ${directory} cannot be listed`))),
  }
}
