/** A trace of any length: the recorded run, repeated. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const RECORDED = join(import.meta.dirname, '../../test/fixture/trace/without-effects')

/** Writes traces with at least `eventsMin` events to a directory; returns the number of events. */
export const writeLongTrace = (directory: string, eventsMin: number): number => {
  const texts = readdirSync(RECORDED).map(
    (name) => [name, readFileSync(join(RECORDED, name), 'utf8')] as const,
  )
  const once = texts.reduce((sum, [, text]) => sum + text.split('\n').length - 1, 0)
  const times = Math.ceil(eventsMin / once)
  for (const [name, text] of texts) writeFileSync(join(directory, name), text.repeat(times))
  return once * times
}
