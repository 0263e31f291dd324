/** The lists in a cluster's directory that a reset returns to: the pools and buckets that any start has named, and the OSDs' first places, one on each line. */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { replaceFileSync } from '#io/os/replace-file.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import type { ClusterFiles } from './local-cluster.ts'

const FILES = { pools: 'monclave.pools', buckets: 's3.buckets', places: 'monclave.places' }

/** An empty file that exists from the beginning of a reset to its end. */
export const resetMarker = ({ directory }: ClusterFiles): string => join(directory, 'monclave.resetting')

export const isResetUnfinished = (cluster: ClusterFiles): boolean => existsSync(resetMarker(cluster))

/** Errors: a message for the user. */
export const readList = (
  { directory }: ClusterFiles,
  list: keyof typeof FILES,
): E.Either<string, readonly string[]> => {
  const path = join(directory, FILES[list])
  return E.mapLeft((why: string) => `${path}: ${why}`)(
    trySystemCall(() => (existsSync(path) ? readFileSync(path, 'utf8').split('\n').filter(Boolean) : [])),
  )
}

/** Errors: a message for the user. */
export const addToList = (
  cluster: ClusterFiles,
  list: keyof typeof FILES,
  entries: readonly string[],
): E.Either<string, void> =>
  E.flatMap(readList(cluster, list), (former) => {
    if (entries.every((entry) => former.includes(entry))) return E.right(undefined)
    const path = join(cluster.directory, FILES[list])
    return E.mapLeft((why: string) => `${path}: ${why}`)(
      trySystemCall(() => replaceFileSync(path, [...new Set([...former, ...entries])].join('\n'))),
    )
  })
