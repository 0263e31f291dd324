/**
 * Ceph's object corpus, which is not part of the project. CEPH_OBJECT_CORPUS names its directory, in the layout TYPE/HASH.bin or in
 * that of the public archive, archive/VERSION/objects/TYPE/HASH.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const ARCHIVE = 'archive/16.2.0-90-g50f1821b4c/objects'

const directory = process.env['CEPH_OBJECT_CORPUS'] ?? ''
export const archive = join(directory, ARCHIVE)
export const objects = directory !== '' && existsSync(archive) ? archive : directory
export const available = existsSync(join(objects, 'OSDMap')) && directory !== ''

interface Blob {
  readonly name: string
  readonly bytes: Buffer
}

// The archive spells `::`, the flat layout `__`.
const directoryOf = (type: string): string =>
  [type, type.replaceAll('__', '::')].map((name) => join(objects, name)).find(existsSync) ?? ''

export const blobsOf = (type: string): readonly Blob[] =>
  directoryOf(type) === ''
    ? []
    : readdirSync(directoryOf(type))
        .sort()
        .map((name) => ({ name, bytes: readFileSync(join(directoryOf(type), name)) }))
