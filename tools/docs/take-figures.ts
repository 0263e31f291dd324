/** `make pages`: copies the results of the last complete benchmarks to docs/figures.json. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { format, resolveConfig } from 'prettier'
import { FIGURES_DIRECTORY } from '../bench/figures.ts'
import { BENCHMARKS } from './benchmarks.ts'
import { FIGURES_FILE } from './figures-page.ts'

const read = (path: string): Readonly<Record<string, unknown>> =>
  JSON.parse(readFileSync(path, 'utf8')) as Record<string, unknown>

const published = read(FIGURES_FILE)
const newest = BENCHMARKS.map(({ name }) => {
  const path = join(FIGURES_DIRECTORY, `${name}.json`)
  return [name, existsSync(path) ? read(path) : published[name]] as const
})
const text = JSON.stringify(Object.fromEntries(newest))
writeFileSync(
  FIGURES_FILE,
  await format(text, { ...(await resolveConfig(FIGURES_FILE)), filepath: FIGURES_FILE }),
)
