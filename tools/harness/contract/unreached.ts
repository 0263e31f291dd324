/** Finds the branches of some source files that a run never takes, with V8's block coverage. */
import { readFileSync } from 'node:fs'
import { Session } from 'node:inspector/promises'
import { pathToFileURL } from 'node:url'

/**
 * Returns the first line of each such branch whose text matches `pattern`. `run` must import the files: V8 counts only in code that it compiles
 * later. So call this in a new process.
 */
export const unreachedIn = async (
  files: readonly string[],
  pattern: RegExp,
  run: () => Promise<void>,
): Promise<string[]> => {
  const session = new Session()
  session.connect()
  await session.post('Profiler.enable')
  await session.post('Profiler.startPreciseCoverage', { detailed: true })
  await run()
  const { result } = await session.post('Profiler.takePreciseCoverage')
  session.disconnect()
  return files.flatMap((file) => {
    const script = result.find(({ url }) => url === pathToFileURL(file).href)
    if (script === undefined) return `${file} was not loaded`
    const text = readFileSync(file, 'utf8')
    return script.functions
      .flatMap(({ ranges }) => ranges.filter(({ count }) => count === 0))
      .filter(({ startOffset, endOffset }) => pattern.test(text.slice(startOffset, endOffset)))
      .map(({ startOffset, endOffset }) => {
        const at = startOffset + text.slice(startOffset, endOffset).search(/\S/)
        return `${file}: ${text.slice(text.lastIndexOf('\n', at) + 1, text.indexOf('\n', at)).trim()}`
      })
  })
}
