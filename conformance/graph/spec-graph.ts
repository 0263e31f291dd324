/**
 * Computes the state graph of a TLA+ module with TLC, and caches it on disk.
 */
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import * as E from 'fp-ts/lib/Either.js'
import { writeCounterexamplePage } from '../tlc/counterexample-page.ts'
import type { StateGraph } from '../tlc/dot.ts'
import { SPEC } from '../tlc/manifest.ts'
import { modelHash } from '../tlc/model-hash.ts'
import { counterexampleText } from '../tlc/steps.ts'
import { runTlc } from '../tlc/tlc.ts'
import { textGraph, type TextGraph } from './graph.ts'
import { readComparedGraph } from './merge.ts'
import type { SpecText } from './spec-text.ts'

/** The cache directory. Each file is named after the hash of its graph's inputs. */
const CACHE_DIRECTORY = join(import.meta.dirname, '../../.cache/graph')

interface GraphRequest {
  /** The name of the module and of its .cfg file, such as `MCMonPaxos`. */
  readonly module: string
  readonly constants: Readonly<Record<string, string>>
  /** `textOf` formats a state. `textFiles` are the files in conformance/graph/ that implement it; they are part of the cache key. */
  readonly textOf: SpecText
  readonly textFiles: readonly string[]
  readonly isSmall: boolean
  /** Checked in place of the invariants of the .cfg file; `TypeOK` by default. */
  readonly invariant?: string
}

const fingerprintOf = ({ module, constants, textFiles }: GraphRequest, directory: string): Promise<string> =>
  modelHash(
    join(directory, `${module}.tla`),
    constants,
    [...textFiles, 'merge.ts', 'spec-text.ts', '../tlc/dot.ts', '../tlc/tla-value.ts'].map((name) =>
      join(import.meta.dirname, name),
    ),
  )

const readCachedGraph = async (file: string): Promise<StateGraph<string> | undefined> =>
  // The cast is safe: only `writeCachedGraph` writes these files.
  existsSync(file)
    ? (JSON.parse(gunzipSync(await readFile(file)).toString()) as StateGraph<string>)
    : undefined

const writeCachedGraph = async (file: string, graph: StateGraph<string>): Promise<void> => {
  await mkdir(CACHE_DIRECTORY, { recursive: true })
  // Another process may write the same file, so it is written under a temporary name and renamed.
  const temporaryFile = `${file}.${process.pid}`
  await writeFile(temporaryFile, gzipSync(JSON.stringify(graph)))
  await rename(temporaryFile, file)
}

/**
 * Runs the model checker and returns its graph. `directory` is the directory of the modules. Graphs are cached in
 * .cache/graph, because several tests and `make conformance` need the same graphs, which can take minutes to compute.
 *
 * Errors: a message when the model checker cannot be run or finds an error, or when the texts leave out a part of the states.
 */
export const specGraph = async (
  request: GraphRequest,
  directory = SPEC,
): Promise<E.Either<string, TextGraph>> => {
  const file = join(CACHE_DIRECTORY, `${await fingerprintOf(request, directory)}.json.gz`)
  const cached = await readCachedGraph(file)
  if (cached !== undefined) return E.right(textGraph(cached))
  const dumpDirectory = await mkdtemp(join(tmpdir(), 'monclave-graph-'))
  try {
    const dump = join(dumpDirectory, 'graph.dot')
    const run = await runTlc({
      module: join(directory, `${request.module}.tla`),
      config: join(directory, `${request.module}.cfg`),
      constants: request.constants,
      invariants: [request.invariant ?? 'TypeOK'],
      dump,
      isSmall: request.isSmall,
    })
    if (E.isLeft(run)) return run
    const { verdict } = run.right
    if (verdict._tag === 'Violated')
      return E.left(
        [
          `${request.module} violates ${verdict.property}:`,
          counterexampleText(request.module, verdict),
          ...writeCounterexamplePage({ name: request.module, module: request.module }, verdict),
        ].join('\n'),
      )
    if (verdict._tag !== 'Ok')
      return E.left(
        `TLC failed on ${request.module}: ${verdict._tag === 'Failed' ? verdict.message : 'stopped'}`,
      )
    const graph = await readComparedGraph(dump, request.textOf)
    if (E.isLeft(graph)) return E.left(`${request.module}: ${graph.left}`)
    await writeCachedGraph(file, graph.right)
    return E.right(textGraph(graph.right))
  } finally {
    await rm(dumpDirectory, { recursive: true, force: true })
  }
}
