/** `make pages`: copies the results of the last complete benchmarks to docs/figures.json. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { format, resolveConfig } from 'prettier'
import { FIGURES_DIRECTORY } from '../bench/figures.ts'
import { BENCHMARKS } from './benchmarks.ts'
import { FIGURES_FILE } from './figures-page.ts'

const read = (path: string): object => JSON.parse(readFileSync(path, 'utf8')) as object

const left = BENCHMARKS.map(({ name }) => [name, join(FIGURES_DIRECTORY, `${name}.json`)] as const)
const fresh = left.filter(([, path]) => existsSync(path)).map(([name, path]) => [name, read(path)] as const)
const text = JSON.stringify({ ...read(FIGURES_FILE), ...Object.fromEntries(fresh) })
writeFileSync(
  FIGURES_FILE,
  await format(text, { ...(await resolveConfig(FIGURES_FILE)), filepath: FIGURES_FILE }),
)
