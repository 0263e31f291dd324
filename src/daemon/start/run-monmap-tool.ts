/** Extracts or replaces the monmap of a stopped monitor. */
import * as E from 'fp-ts/lib/Either.js'
import type { LoadedOptions } from '../conf/load-options.ts'
import type { MonArguments } from '../conf/mon-arguments.ts'
import { createLogger, type Logger } from '../log/logger.ts'
import { checkDirectory, reportFailure } from './check-directory.ts'
import { extractMonMap, injectMonMap } from './monmap-file.ts'
import { openStore, type OpenStore } from './open-monitor.ts'

/** Runs `--extract-monmap` or `--inject-monmap` and returns the exit code. */
export const runMonmapTool = async (args: MonArguments, { options }: LoadedOptions): Promise<number> => {
  const logger = createLogger(options)
  const directoryProblem = checkDirectory(options)
  if (directoryProblem !== undefined) return reportFailure(logger, directoryProblem)
  const open = await openStore(options, logger)()
  return E.isLeft(open) ? reportFailure(logger, open.left) : editMonMap(args, open.right, logger)
}

const editMonMap = async (args: MonArguments, open: OpenStore, logger: Logger): Promise<number> => {
  const result =
    args.injectMonmap === undefined
      ? E.as(extractMonMap(open.store, args.extractMonmap ?? ''), [
          `wrote monmap to ${args.extractMonmap ?? ''}`,
        ])
      : await injectMonMap(open, args.injectMonmap)()
  await open.kv.close()
  if (E.isLeft(result)) return reportFailure(logger, { code: 1, text: result.left })
  if (result.right.length > 0) logger.error(`${result.right.join('\n')}\n`)
  await logger.close()
  return 0
}
