/** The state that the steps of the MDS tick accumulate: the pending values and the cluster log lines. */
import type { Filesystem, FsMap } from '#ceph/map/fs-map/fs-map.ts'
import type { Context, ServiceEffect, ServicePendings } from '../contract.ts'
import { clusterLog } from '../proposal/effects.ts'

export interface TickProgress {
  readonly pendings: ServicePendings
  readonly log: readonly ServiceEffect[]
}

export type TickStep = (context: Context, progress: TickProgress) => TickProgress

export const withLogLine = (
  { log }: TickProgress,
  pendings: ServicePendings,
  text: string,
  level: 'info' | 'warn' = 'info',
): TickProgress => ({ pendings, log: [...log, clusterLog(level, text)] })

export const pendingFsMap = ({ pendings }: TickProgress): FsMap => pendings.mdsmap.map

export const foldFilesystems = (
  progress: TickProgress,
  run: (progress: TickProgress, fs: Filesystem) => TickProgress,
): TickProgress =>
  [...pendingFsMap(progress).filesystems.keys()].reduce((next, fscid) => {
    const fs = pendingFsMap(next).filesystems.get(fscid)
    return fs === undefined ? next : run(next, fs)
  }, progress)
