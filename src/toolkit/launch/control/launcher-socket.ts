/**
 * The socket in a cluster's directory at which its launcher, `monclave run` or a program with the library, listens. Only that socket shows
 * that the cluster runs: a copy of the directory has the pid files, the sockets' names, the ports and the keys of its original.
 */
import * as E from 'fp-ts/lib/Either.js'
import { statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describeSilence, queryAdminSocket } from '#io/admin/client.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { confValue } from '../setting/settings.ts'

export const DAEMON_VERBS = ['kill', 'start', 'pause', 'resume'] as const

/** The reply to a request about a daemon is `running`, `paused` or `stopped`. */
type LauncherRequest =
  | { readonly prefix: (typeof DAEMON_VERBS)[number] | 'status'; readonly name: string }
  | { readonly prefix: 'reset' | 'stop' }

export const launcherSocket = (directory: string): string => join(directory, 'monclave.asok')

const inodeOf = (path: string): string | undefined =>
  E.getOrElseW(() => undefined)(
    trySystemCall(() => {
      const { dev, ino } = statSync(path, { bigint: true })
      return `${dev} ${ino}`
    }),
  )

/** Whether the ceph.conf in `directory` still names another directory that exists. A copy with hard links shares even the sockets of that. */
export const isUnstartedCopy = (directory: string): boolean => {
  const socket = confValue({ conf: join(directory, 'ceph.conf') }, 'admin_socket')
  const original = socket === undefined ? undefined : inodeOf(dirname(socket))
  return original !== undefined && original !== inodeOf(directory)
}

/** Needs no reply, because a program with the library may be blocked while it waits for the command that asks. */
export const isLaunched = async (directory: string): Promise<boolean> =>
  !isUnstartedCopy(directory) && (await describeSilence(launcherSocket(directory))) !== 'not running'

/** Errors: a message for the user. */
export const askLauncher = async (
  directory: string,
  request: LauncherRequest,
  timeoutMs?: number,
): Promise<E.Either<string, string>> => {
  const reply = await queryAdminSocket(launcherSocket(directory), request, timeoutMs)()
  if (E.isLeft(reply))
    return E.left(
      `the program that runs the cluster in ${directory} does not reply: ${reply.left.cause.message}`,
    )
  const text = reply.right.toString()
  // An error reply has the errno on its first line, followed by the message.
  return text.startsWith('ERROR:') ? E.left(text.slice(text.indexOf('\n') + 1).trimEnd()) : E.right(text)
}
