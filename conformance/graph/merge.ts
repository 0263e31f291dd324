/**
 * Converts TLC's dump to a graph of texts. States with the same text become one node, which is sound only if they differ in hidden parts
 * alone, and if those parts have no influence on the steps that follow. Both are checked.
 */
import { hash } from 'node:crypto'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { readStateGraph, type StateGraph } from '../tlc/dot.ts'
import { stateChanges } from '../tlc/steps.ts'
import { formatState } from '../tlc/tla-value.ts'
import { HOW_TO_COMPARE, NotCompared, type SpecText, visibleText } from './spec-text.ts'

/** Reads the dump again, because it is too large to be kept for this message. */
const differenceOf = async (dump: string, pair: readonly [number, number]): Promise<string> => {
  const { nodes } = await readStateGraph(dump, (state, at) => (pair.includes(at) ? formatState(state) : ''))
  const [before = '', after = ''] = pair.map((at) => nodes[at])
  return stateChanges(before, after)
    .map(([name, change]) => `  ${name}: ${change}`)
    .join('\n')
}

const checkedGraph = async (
  dump: string,
  textOf: SpecText,
): Promise<E.Either<string, StateGraph<string>>> => {
  const hasHidden = Object.keys(textOf.hidden).length > 0
  const visible: string[] = []
  const graph = await readStateGraph(dump, (state, at) => {
    visible[at] = hasHidden ? hash('sha1', visibleText(state, textOf.hidden), 'base64') : String(at)
    return textOf(state)
  })
  const firstWithText = new Map<string, number>()
  for (const [at, text] of graph.nodes.entries()) if (!firstWithText.has(text)) firstWithText.set(text, at)
  const firsts = graph.nodes.map((text) => expectDefined(firstWithText.get(text), 'a state with this text'))
  // A step that changes only hidden parts leads to a state that has the same other steps.
  const stepsOf = (at: number): string =>
    [
      ...new Set(
        graph.edges[at]?.flatMap(({ action, to }) =>
          firsts[to] === firsts[at] ? [] : `${action} ${firsts[to]}`,
        ),
      ),
    ]
      .sort()
      .join()
  for (const [at, first] of firsts.entries()) {
    if (at === first) continue
    if (visible[at] !== visible[first])
      return E.left(
        `Two states of the specification have the same text, so this difference is not compared with the code:\n${await differenceOf(dump, [first, at])}\n${HOW_TO_COMPARE}`,
      )
    if (stepsOf(at) !== stepsOf(first))
      return E.left(
        `Two states of the specification have different steps, although their difference is declared as hidden:\n${await differenceOf(dump, [first, at])}\n${HOW_TO_COMPARE}`,
      )
  }
  return E.right(graph)
}

/** Errors: a message that names what the texts leave out. */
export const readComparedGraph = (
  dump: string,
  textOf: SpecText,
): Promise<E.Either<string, StateGraph<string>>> =>
  checkedGraph(dump, textOf).catch((error: unknown) => {
    if (error instanceof NotCompared) return E.left(error.message)
    throw error
  })
