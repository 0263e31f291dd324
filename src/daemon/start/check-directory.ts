/** Checks whether the data directory can be used, before its store is opened. */
import * as E from 'fp-ts/lib/Either.js'
import { existsSync, readdirSync, statfsSync } from 'node:fs'
import type { Options } from '#ceph/config/options.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import type { Logger } from '../log/logger.ts'

/** Why a monitor cannot start: exit code and message. */
export interface StartProblem {
  readonly code: number
  readonly text: string
  /** The store or its disk has failed, so a crash report is written. */
  readonly isCrash?: boolean
}

/** Creates a `StartProblem`; the default exit code is 1. */
export const problem = (text: string, code = 1): StartProblem => ({ code, text })

const ENOSPC = 28

/** Checks that the data directory exists, is not empty and has enough free space. */
export const checkDirectory = (options: Options): StartProblem | undefined => {
  const directory = options.string('mon_data')
  if (!existsSync(directory))
    return problem(`monitor data directory at '${directory}' does not exist: have you run 'mkfs'?`)
  const names = trySystemCall(() => readdirSync(directory))
  if (E.isLeft(names)) return problem(`error accessing '${directory}': ${names.left}`)
  if (names.right.length === 0)
    return problem(`monitor data directory at '${directory}' is empty: have you run 'mkfs'?`)
  return checkSpace(directory, options.int('mon_data_avail_crit'), options.int('monclave_data_avail_enough'))
}

const checkSpace = (
  directory: string,
  percentCritical: number,
  sufficientBytes: number,
): StartProblem | undefined => {
  const stats = trySystemCall(() => statfsSync(directory))
  if (E.isLeft(stats)) return problem(`error checking monitor data's fs stats: ${stats.left}`)
  const { bavail, blocks, bsize } = stats.right
  const percent = Math.floor((bavail / Math.max(blocks, 1)) * 100)
  const isEnough = sufficientBytes > 0 && bavail * bsize >= sufficientBytes
  return isEnough || percent > percentCritical
    ? undefined
    : problem(
        'error: monitor data filesystem reached concerning levels of available storage space ' +
          `(available: ${percent}% ${Math.floor((bavail * bsize) / (1 << 20))} MiB)\n` +
          "you may adjust 'mon data avail crit' to a lower value to make this go away " +
          `(default: ${percentCritical}%)\n`,
        ENOSPC,
      )
}

/** Logs the problem and closes the log; returns the exit code. */
export const reportFailure = async (logger: Logger, { text, code }: StartProblem): Promise<number> => {
  logger.error(`${text}\n`)
  await logger.close()
  return code
}
