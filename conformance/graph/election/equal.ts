/**
 * Compares the election's state graph in the production code with TLC's, under the given bounds:
 *
 *   node conformance/graph/election/equal.ts [--epoch 6] [--faults 2] [--queue 2] [--writes 1]
 *
 * The tests do this with smaller bounds. Memory: about 2 KB per state.
 */
import * as E from 'fp-ts/lib/Either.js'
import { electionGraph } from './graph.ts'
import { worldText } from './text.ts'
import { initialWorld, successors, type WorldBounds } from './world.ts'
import { edgeCountOf, enumerate, graphDifference } from '../graph.ts'

const NODES_MAX = 5_000_000

const numericOption = (args: readonly string[], name: string, defaultValue: number): number => {
  const at = args.indexOf(name)
  return at < 0 ? defaultValue : Number(args[at + 1])
}

const main = async (args: readonly string[]): Promise<number> => {
  const bounds: WorldBounds = {
    size: 3,
    maxEpoch: numericOption(args, '--epoch', 6),
    maxFaults: numericOption(args, '--faults', numericOption(args, '--troubles', 2)),
    maxQueue: numericOption(args, '--queue', 2),
    maxWrites: numericOption(args, '--writes', 1),
  }
  const print = (text: string): boolean => process.stdout.write(`${text}\n`)
  const spec = await electionGraph(bounds)
  if (E.isLeft(spec)) {
    print(spec.left)
    return 1
  }
  print(`the model checker: ${spec.right.size} states, ${edgeCountOf(spec.right)} edges`)
  const code = enumerate(initialWorld(3), worldText, (world) => successors(world, bounds), NODES_MAX)
  print(`the code:          ${code.size} states, ${edgeCountOf(code)} edges`)
  const { onlyInLeft, onlyInRight } = graphDifference(code, spec.right)
  for (const text of onlyInLeft) print(`only in the code:\n${text}`)
  for (const text of onlyInRight) print(`only in the specification:\n${text}`)
  const isEqual = onlyInLeft.length + onlyInRight.length === 0
  print(isEqual ? 'the graphs are equal' : 'THE GRAPHS DIFFER')
  return isEqual ? 0 : 1
}

process.exitCode = await main(process.argv.slice(2))
