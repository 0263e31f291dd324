/** The newest osdmap in the data folder of a stopped OSD, read with Ceph's own program. */
import * as E from 'fp-ts/lib/Either.js'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describeDecodeError } from '../codec/error.ts'
import { osdMapOf } from '../map/osd-map/codec.ts'
import type { OsdMap } from '../map/osd-map/osd-map.ts'
import { systemError } from '../node/os/system-error.ts'
import type { FullOsdmap } from './renew.ts'

const TOOL = 'ceph-objectstore-tool'

/** Errors: a sentence. */
export const osdmapIn = (folder: string): E.Either<string, FullOsdmap> => {
  const place = mkdtempSync(join(tmpdir(), 'osdmap-'))
  const file = join(place, 'osdmap')
  const { error, status, stderr } = spawnSync(
    TOOL,
    ['--data-path', folder, '--no-mon-config', '--op', 'get-osdmap', '--file', file],
    { encoding: 'utf8' },
  )
  const bytes = systemError(() => readFileSync(file))
  rmSync(place, { recursive: true })
  if (error !== undefined)
    return E.left(`${TOOL} cannot be started (${error.message}): it is in Ceph's package ceph-osd`)
  if (status !== 0 || E.isLeft(bytes))
    return E.left(
      `${folder} cannot be read: ${stderr.trim()}\nis the OSD stopped, and is this its data folder?`,
    )
  return E.bimap(
    (why: Parameters<typeof describeDecodeError>[0]) =>
      `the osdmap in ${folder}: ${describeDecodeError(why)}`,
    (map: OsdMap) => ({ map, bytes: bytes.right }),
  )(osdMapOf(bytes.right))
}
