/**
 * The results of benchmarks: one file for each in .cache/bench/. `make pages` copies them to docs/figures.json, from
 * which docs/reference/figures.md and the README's benchmark table are generated.
 */
import * as t from 'io-ts'
import { spawnSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { cpus, totalmem } from 'node:os'
import { join } from 'node:path'

export const FIGURES_DIRECTORY = '.cache/bench'

/** Rows of a printed table; the first row is its head. */
const Table = t.readonlyArray(t.readonlyArray(t.string))
export type Table = t.TypeOf<typeof Table>

export const Figures = t.strict({
  /** Day on which they were measured, `2026-12-19`. */
  date: t.string,
  commit: t.string,
  machine: t.string,
  tables: t.readonlyArray(Table),
})
export type Figures = t.TypeOf<typeof Figures>

const machine = (): string => {
  const processors = cpus()
  const gigabytes = (totalmem() / 2 ** 30).toFixed(0)
  return `${processors.length} × ${processors[0]?.model ?? 'unknown'}, ${gigabytes} GB, Node.js ${process.versions.node}`
}

export const currentCommit = (): string => {
  const git = spawnSync('git', ['describe', '--always', '--dirty', '--exclude=*'], { encoding: 'utf8' })
  return git.status === 0 ? git.stdout.trim() : 'unknown'
}

/** Writes the tables of a complete run to a file with the benchmark's name. */
export const leaveFigures = (name: string, tables: readonly Table[]): void => {
  mkdirSync(FIGURES_DIRECTORY, { recursive: true })
  const figures: Figures = {
    date: new Date().toISOString().slice(0, 10),
    commit: currentCommit(),
    machine: machine(),
    tables,
  }
  writeFileSync(join(FIGURES_DIRECTORY, `${name}.json`), `${JSON.stringify(figures, undefined, 2)}\n`)
}
