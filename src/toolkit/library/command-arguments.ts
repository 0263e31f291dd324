/**
 * Checks the names of a command's arguments against the cluster's own description of the command. A monitor would drop an argument that the
 * command does not have, and run the rest.
 */
import * as E from 'fp-ts/lib/Either.js'
import { nameDistance, nearestName } from '#base/nearest.ts'
import { type DescribedCommand, fetchCommands } from '../client/described-commands.ts'
import type { MonSession } from '../client/mon-session.ts'

/** Source: ceph src/pybind/ceph_argparse.py json_command. */
const COMMON_ARGUMENTS = ['format', 'target']

type ArgumentsByPrefix = ReadonlyMap<string, readonly string[]>

const argumentsByPrefix = (commands: readonly DescribedCommand[]): ArgumentsByPrefix => {
  const found = new Map<string, readonly string[]>()
  for (const { signature } of commands) {
    const words = signature.split(' ')
    const prefix = words.filter((word) => !word.includes('=')).join(' ')
    const names = words.flatMap((word) => /(?:^|,)name=([^,]+)/.exec(word)?.[1] ?? [])
    found.set(prefix, [...new Set([...(found.get(prefix) ?? []), ...names])])
  }
  return found
}

/** `type` is nearest to `pool_type`. */
const distance = (name: string, other: string): number =>
  Math.min(...[other, ...other.split('_')].map((part) => nameDistance(name, part)))

const ownNames = (args: object): readonly string[] =>
  Object.keys(args).filter((name) => !COMMON_ARGUMENTS.includes(name))

/** Undefined also for an unknown command, which the monitor refuses itself. */
const problemOf = (all: ArgumentsByPrefix, prefix: string, args: object): string | undefined => {
  const expected = all.get(prefix)
  const name = ownNames(args).find((one) => expected?.includes(one) === false)
  if (name === undefined || expected === undefined) return undefined
  const hint = `the nearest is ${nearestName(name, expected, distance)}, of ${expected.join(', ')}`
  return `there is no argument ${name}; ${expected.length === 0 ? 'the command takes none' : hint}`
}

/**
 * Returns the check for one session. It resolves with what is wrong with the arguments, if anything, and in the order of its calls.
 * Errors: why the descriptions could not be fetched.
 */
export const argumentCheck = (
  session: MonSession,
  onFetched: (commands: readonly DescribedCommand[]) => void,
) => {
  let known: ArgumentsByPrefix = new Map()
  let fetching: Promise<E.Either<string, unknown>> | undefined
  const fetch = async (): Promise<E.Either<string, unknown>> => {
    const commands = await fetchCommands(session)
    fetching = undefined
    if (E.isLeft(commands)) return commands
    known = argumentsByPrefix(commands.right)
    onFetched(commands.right)
    return commands
  }
  return async (prefix: string, args: object): Promise<E.Either<string, string | undefined>> => {
    const isAccepted = ownNames(args).every((name) => known.get(prefix)?.includes(name))
    // An upgrade, or a module of the manager, may have added commands since the last fetch.
    if (!isAccepted) fetching ??= fetch()
    const fetched = await fetching
    return isAccepted || fetched === undefined
      ? E.right(undefined)
      : E.map(() => problemOf(known, prefix, args))(fetched)
  }
}
