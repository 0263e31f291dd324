/**
 * Two files next to the store record which release created the data directory, and when; `ceph mon metadata` shows them.
 *
 * Directories created by a release before 18 lack these files.
 * Source: ceph src/mon/MonitorDBStore.h MonitorDBStore::create_and_open; src/mon/Monitor.cc Monitor::collect_metadata.
 * Differs (output): for a data directory from before release 18, `mon metadata` omits `created_at` and `ceph_version_when_created`. Ceph
 * shows them as empty.
 */
import * as E from 'fp-ts/lib/Either.js'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { printUtimeZ, utimeOfMs } from '#ceph/codec/type/utime.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { printVersion, type ReleaseInfo } from '#ceph/map/release.ts'
import { trySystemCall } from '#io/os/system-error.ts'

export const CREATED_BY_FILES = ['ceph_version_when_created', 'created_at'] as const

/** Returns the name and content of each file to write into a new data directory. */
export const createdByFiles = (
  releaseInfo: ReleaseInfo,
  nowMs: number,
): readonly (readonly [string, string])[] =>
  releaseInfo.release < SINCE.createdByFiles
    ? []
    : [
        ['ceph_version_when_created', `${printVersion(releaseInfo)}\n`],
        ['created_at', `${printUtimeZ(utimeOfMs(nowMs))}\n`],
      ]

/** Returns the name and content of each of CREATED_BY_FILES that exists in `directory`. */
export const readCreatedBy = (directory: string): readonly (readonly [string, string])[] =>
  CREATED_BY_FILES.flatMap((name) => {
    const text = trySystemCall(() => readFileSync(join(directory, name), 'utf8'))
    return E.isLeft(text) ? [] : [[name, text.right.trimEnd()] as const]
  })
