/**
 * Computes the state graph of a TLA+ module with TLC, and caches it on disk.
 */
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import * as E from 'fp-ts/lib/Either.js'
import { cachedPath, cacheDirectories } from '#io/download/cache-directory.ts'
import { saveInCache } from '#io/download/download.ts'
import { writeCounterexamplePage } from '../tlc/counterexample-page.ts'
import type { StateGraph } from '../tlc/dot.ts'
import { SPEC } from '../tlc/manifest.ts'
import { modelHash } from '../tlc/model-hash.ts'
import { counterexampleText } from '../tlc/steps.ts'
import { runTlc } from '../tlc/tlc.ts'
import { textGraph, type TextGraph } from './graph.ts'
import { readComparedGraph } from './merge.ts'
import type { SpecText } from './spec-text.ts'

/** Each file is named after the hash of its graph's inputs. */
const CACHE_DIRECTORIES = cacheDirectories('graph')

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

const fingerprintOf = (
  { module, constants, textOf, textFiles, invariant = '' }: GraphRequest,
  directory: string,
): Promise<string> =>
  modelHash(
    join(directory, `${module}.tla`),
    { ...constants, '(invariant)': invariant, '(hidden)': Object.keys(textOf.hidden).join() },
    [...textFiles, 'merge.ts', 'spec-text.ts', '../tlc/dot.ts', '../tlc/tla-value.ts'].map((name) =>
      join(import.meta.dirname, name),
    ),
  )

const readCachedGraph = async (name: string): Promise<StateGraph<string> | undefined> => {
  const file = cachedPath(CACHE_DIRECTORIES, name)
  // The cast is safe: only `specGraph` writes these files.
  return file === undefined
    ? undefined
    : (JSON.parse(gunzipSync(await readFile(file)).toString()) as StateGraph<string>)
}

/**
 * Runs the model checker and returns its graph. `directory` is the directory of the modules. Graphs are cached in
 * the machine's cache, because several tests and `make conformance` need the same graphs, which can take minutes to compute.
 *
 * Errors: a message when the model checker cannot be run or finds an error, or when the texts leave out a part of the states.
 */
export const specGraph = async (
  request: GraphRequest,
  directory = SPEC,
): Promise<E.Either<string, TextGraph>> => {
  const name = `graph-${await fingerprintOf(request, directory)}.json.gz`
  const cached = await readCachedGraph(name)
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
    const saved = await saveInCache(CACHE_DIRECTORIES, name, gzipSync(JSON.stringify(graph.right)))
    return E.isLeft(saved) ? saved : E.right(textGraph(graph.right))
  } finally {
    await rm(dumpDirectory, { recursive: true, force: true })
  }
}
