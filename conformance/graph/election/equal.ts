/**
 * Compares the election's state graph in the production code with TLC's, under the given bounds:
 *
 *   node conformance/graph/election/equal.ts [--epoch 6] [--faults 2] [--queue 2] [--writes 1]
 *
 * The tests do this with smaller bounds. Memory: about 2 KB per state.
 */
import * as E from 'fp-ts/lib/Either.js'
import { firstDifference } from '../first-difference.ts'
import { edgeCountOf } from '../graph.ts'
import { electionCode, electionGraph } from './graph.ts'
import type { WorldBounds } from './world.ts'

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
  const difference = firstDifference(electionCode(bounds), spec.right, 'MonElection')
  print(difference ?? 'the graphs are equal')
  return difference === undefined ? 0 : 1
}

process.exitCode = await main(process.argv.slice(2))
