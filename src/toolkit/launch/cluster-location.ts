/** Checks the directory and the ports for a new cluster. */
import * as E from 'fp-ts/lib/Either.js'
import { randomInt } from 'node:crypto'
import { existsSync, readdirSync } from 'node:fs'
import { describeSystemError, trySystemCall } from '#io/os/system-error.ts'
import { MONITORS_MAX, PORT_END, portsOf } from './local-cluster.ts'
import { portProblem } from './process/monitor-process.ts'

/** The lowest port that is chosen for a temporary cluster. */
export const PORT_MIN = 10_000
const PORT_TRIES = 100
/** These characters have a special meaning in ceph.conf and in lists of files. A value in ceph.conf loses a blank at its end. */
export const SPECIAL_CHARACTERS = /[,;#$"\\\p{Cc}]|\s$/u

/** Why no cluster can run in `directory`, whether it is new or has been moved there. */
export const directoryNameProblem = (directory: string): string | undefined =>
  SPECIAL_CHARACTERS.test(directory)
    ? `${directory}: the name of a cluster's directory must not contain a control character or any of , ; # $ " \\, or end with a blank`
    : undefined

/** Returns an error message if `directory`, or the ports from `port` on, cannot be used for a new cluster of `count` monitors. */
export const checkClusterLocation = (directory: string, count: number, port: number): string | undefined =>
  checkNumbers(count, port) ?? checkDirectory(directory)

const checkNumbers = (count: number, port: number): string | undefined => {
  if (!Number.isInteger(count) || count < 1 || count > MONITORS_MAX)
    return `the number of monitors must be from 1 to ${MONITORS_MAX}`
  if (!Number.isInteger(port) || port < 1 || port + 2 * count > PORT_END)
    return `ports must be below ${PORT_END}: the system uses higher ones for outgoing connections; 0 chooses free ports`
  return undefined
}

const checkDirectory = (directory: string): string | undefined => {
  if (!existsSync(directory)) return undefined
  const names = trySystemCall(() => readdirSync(directory))
  if (E.isLeft(names)) return `${directory}: ${names.left}`
  return names.right.length === 0
    ? undefined
    : `${directory} is not empty and does not contain a cluster; choose another directory`
}

/** Returns an error message about the first of `ports` that cannot be listened on; undefined if all are free. */
export const checkPortsFree = async (ports: readonly number[]): Promise<string | undefined> => {
  for (const port of ports) {
    const problem = await portProblem(port)
    if (problem !== undefined) return `port ${port} is not available: ${describeSystemError(problem)}`
  }
  return undefined
}

/** The first port for a temporary cluster, chosen at random, so that clusters started at the same time rarely conflict. */
export const findFreePortBase = async (monitors: number): Promise<number> => {
  let port = PORT_MIN
  for (let tries = 0; tries < PORT_TRIES; tries++) {
    port = randomInt(PORT_MIN, PORT_END - 2 * monitors)
    if ((await checkPortsFree(portsOf(monitors, port).flat())) === undefined) break
  }
  return port
}
