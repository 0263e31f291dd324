/** Computes the state graph of a modified copy of the specification, to test that the comparison with the code detects the change. */
import { ok } from 'node:assert/strict'
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { SPEC } from '../tlc/manifest.ts'
import type { TextGraph } from './graph.ts'

const MODULE = /\.(tla|cfg)$/

/** Returns the state graph after replacing `from` with `to` in `module`. `from` must occur exactly once. */
export const graphOfChangedSpec = async (
  module: string,
  from: string,
  to: string,
  graphOf: (directory: string) => Promise<E.Either<string, TextGraph>>,
): Promise<TextGraph> => {
  const directory = await mkdtemp(join(tmpdir(), 'monclave-changed-spec-'))
  try {
    await cp(SPEC, directory, {
      recursive: true,
      filter: (source) => source === SPEC || MODULE.test(source),
    })
    const text = await readFile(join(directory, module), 'utf8')
    ok(text.split(from).length === 2, `${module} has ${text.split(from).length - 1} times ${from}`)
    await writeFile(join(directory, module), text.replace(from, to))
    const graph = await graphOf(directory)
    ok(E.isRight(graph), E.isLeft(graph) ? graph.left : '')
    return graph.right
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}
