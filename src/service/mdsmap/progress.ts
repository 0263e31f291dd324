/** What each step of a tick passes on to the next: the pending values, and lines for the cluster log. */
import type { Filesystem, FsMap } from '../../map/fs-map/fs-map.ts'
import type { Context, ServiceEffect, ServicePendings } from '../contract.ts'
import { clusterLog } from '../effects.ts'

export interface Progress {
  readonly pendings: ServicePendings
  readonly log: readonly ServiceEffect[]
}

export type Step = (context: Context, progress: Progress) => Progress

export const withLogLine = (
  { log }: Progress,
  pendings: ServicePendings,
  text: string,
  level: 'info' | 'warn' = 'info',
): Progress => ({ pendings, log: [...log, clusterLog(level, text)] })

export const mapOf = ({ pendings }: Progress): FsMap => pendings.mdsmap.map

export const overFilesystems = (
  progress: Progress,
  run: (progress: Progress, fs: Filesystem) => Progress,
): Progress =>
  [...mapOf(progress).filesystems.keys()].reduce((next, fscid) => {
    const fs = mapOf(next).filesystems.get(fscid)
    return fs === undefined ? next : run(next, fs)
  }, progress)
