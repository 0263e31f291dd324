/** Finds and replays the files of a recording. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { parseNumberedFile } from '#base/numbered-file.ts'
import { parseFile, RECORDING_SUFFIX } from '#daemon/replay/file.ts'
import { MonitorReplay, type ReplayResult, type ReplaySettings } from '#daemon/replay/replay.ts'
import { readLimited } from '#io/os/read-file.ts'
import { trySystemCall } from '#io/os/system-error.ts'

export interface RecordedMonitor {
  readonly name: string
  /** The monitor's recording files, oldest first. */
  readonly paths: readonly string[]
}

/** Lists the monitors recorded in `directory`, in alphabetical order. Errors: system errors, and a directory without a recording. */
export const listRecordedMonitors = (directory: string): E.Either<string, readonly RecordedMonitor[]> => {
  const files = trySystemCall(() => readdirSync(directory).sort())
  if (E.isLeft(files)) return E.left(`${directory}: ${files.left}`)
  const names = [
    ...new Set(files.right.flatMap((file) => parseNumberedFile(file, RECORDING_SUFFIX)?.name ?? [])),
  ]
  if (names.length === 0)
    return E.left(
      `${directory} has no files NAME.NUMBER.recording: specify the directory that monclave_recorder was set to`,
    )
  return E.right(
    names.map((name) => ({
      name,
      paths: files.right
        .filter((file) => parseNumberedFile(file, RECORDING_SUFFIX)?.name === name)
        .map((file) => join(directory, file)),
    })),
  )
}

/**
 * Replays the files in order. `shouldContinue` is called every few hundred steps and can stop the replay.
 * Errors: the first file that cannot be read, and why.
 */
export const replayFiles = (
  paths: readonly string[],
  settings: ReplaySettings = {},
  shouldContinue: (result: ReplayResult) => boolean = () => true,
): E.Either<string, ReplayResult> => {
  const replay = new MonitorReplay(settings)
  for (const path of paths) {
    const file = E.flatMap(readLimited(path, 'dump'), parseFile)
    if (E.isLeft(file)) return E.left(`${path}: ${file.left}`)
    if (file.right === undefined) continue
    const blocks = replay.play(file.right)
    let next = blocks.next()
    for (; next.done !== true; next = blocks.next())
      if (!shouldContinue(replay.result)) return E.right(replay.result)
    if (next.value !== undefined)
      return E.left(`${path}: ${next.value}; it was recorded by Monclave ${file.right.head.version}`)
  }
  return E.right(replay.result)
}
