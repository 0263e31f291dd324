/**
 * The socket in a cluster's directory at which its launcher, `monclave run` or a program with the library, listens. Commands learn about a
 * cluster only from its launcher: a copy of the directory has the files, the ports and the keys of its original.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { lstatSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { decodeJson } from '#base/decode-json.ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import { describeSystemError, trySystemCall } from '#io/os/system-error.ts'
import { claimantOf } from '../claim.ts'

export const DAEMON_VERBS = ['kill', 'start', 'pause', 'resume'] as const

type LauncherRequest =
  | { readonly prefix: (typeof DAEMON_VERBS)[number]; readonly name: string }
  | { readonly prefix: 'ping' | 'reset' | 'stop' }

const optionalText = t.union([t.string, t.undefined])

const Description = t.type({
  pid: t.number,
  /** The path with which the cluster has started, and the `inodeOf` that path at the time. */
  directory: t.string,
  inode: optionalText,
  phase: t.keyof({ starting: null, ready: null, incomplete: null, stopping: null }),
  /** What an incomplete cluster lacks. */
  problem: optionalText,
  daemons: t.record(t.string, t.keyof({ running: null, paused: null, stopped: null })),
  gateway: t.union([
    t.undefined,
    t.type({
      ...{ url: t.string, user: t.string, accessKey: t.string, secretKey: t.string },
      ...{ address: optionalText, hostname: optionalText, ca: optionalText },
    }),
  ]),
})
export type Description = t.TypeOf<typeof Description>

export const launcherSocket = (directory: string): string => join(directory, 'monclave.asok')

/** Identifies a directory, whatever its name; undefined if there is none. */
export const inodeOf = (path: string): string | undefined =>
  E.getOrElseW(() => undefined)(
    trySystemCall(() => {
      const { dev, ino } = statSync(path, { bigint: true })
      return `${dev} ${ino}`
    }),
  )

/** The only errors which show that nobody listens. */
const isUnused = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && ['ENOENT', 'ECONNREFUSED'].includes(String(error.code))

/** What the launcher of the cluster in `directory` has started; undefined if it is certain that there is none. Errors: why that is unknown. */
export const findLauncher = async (directory: string): Promise<E.Either<string, Description | undefined>> => {
  const socket = launcherSocket(directory)
  const unknown = (why: string) => E.left(`cannot tell whether a cluster is running in ${directory}: ${why}`)
  const file = E.tryCatch(() => lstatSync(socket), E.toError)
  const reply = E.isLeft(file)
    ? E.left({ cause: file.left })
    : await queryAdminSocket(socket, { prefix: 'describe' })()
  if (E.isLeft(reply) && !isUnused(reply.left.cause))
    return unknown(
      `${socket}: ${describeSystemError(reply.left.cause)}; give the command as the user, and with the path, that have started it`,
    )
  if (E.isRight(reply)) {
    const description = decodeJson(Description, reply.right)
    if (description === undefined)
      return unknown(`another version of Monclave listens at ${socket}; give the command with that version`)
    // A copy with hard links has the socket of its original.
    if (description.inode === inodeOf(directory)) return E.right(description)
  }
  const pid = await claimantOf(directory)
  return pid === undefined
    ? E.right(undefined)
    : E.left(
        `process ${pid} runs a cluster as ${directory}, but does not listen there: it is just starting, or its directory was moved or deleted; to stop it: kill ${pid}`,
      )
}

/** Why the cluster cannot be used; undefined if it is ready. */
export const readinessProblem = ({ directory, phase, problem }: Description): string | undefined =>
  ({
    ready: undefined,
    starting: `the cluster in ${directory} is not ready; wait for it with monclave wait`,
    incomplete: `the cluster in ${directory} is not complete: ${problem ?? ''}`,
    stopping: `the cluster in ${directory} is stopping`,
  })[phase]

/** Errors: a message for the user. */
export const askLauncher = async (
  directory: string,
  request: LauncherRequest,
  timeoutMs?: number,
): Promise<E.Either<string, unknown>> => {
  const reply = await queryAdminSocket(launcherSocket(directory), request, timeoutMs)()
  if (E.isLeft(reply))
    return E.left(
      `the program that runs the cluster in ${directory} does not reply: ${reply.left.cause.message}`,
    )
  const text = reply.right.toString()
  // An error reply has the errno on its first line, followed by the message.
  return text.startsWith('ERROR:') ? E.left(text.slice(text.indexOf('\n') + 1).trimEnd()) : E.right(text)
}
