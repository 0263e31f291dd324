/** What a launcher does for the requests at its socket. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import type { AdminRequest } from '#io/admin/protocol.ts'
import { listenAdminSocket } from '#io/admin/socket.ts'
import type { ProcessGroup } from '../process/process-group.ts'
import { launcherSocket } from './launcher-socket.ts'

interface Launcher {
  readonly group: ProcessGroup
  readonly reset: () => Promise<E.Either<string, void>>
  /** Begins to stop the cluster. */
  readonly stop: () => E.Either<string, void>
}

const serve = async (
  launcher: Launcher,
  { prefix, args }: AdminRequest,
): Promise<E.Either<string, string>> => {
  if (prefix === 'reset' || prefix === 'stop') return E.as(await launcher[prefix](), '')
  const { group } = launcher
  const name = String(args.get('name'))
  if (!group.daemonNames.includes(name))
    return E.left(`there is no daemon ${name}; the cluster has ${group.daemonNames.join(', ')}`)
  if (prefix === 'kill') await group.kill(name)
  const isSignal = prefix === 'start' || prefix === 'pause' || prefix === 'resume'
  const result = isSignal ? await group[prefix](name) : E.right(undefined)
  return E.as(result, group.isPaused(name) ? 'paused' : group.isRunning(name) ? 'running' : 'stopped')
}

/** Returns the function that stops listening. Errors: a message for the user. */
export const listenForControl = async (
  directory: string,
  launcher: Launcher,
): Promise<E.Either<string, () => Promise<unknown>>> => {
  const socket = await listenAdminSocket({
    path: launcherSocket(directory),
    mode: 0o600,
    onRequest: async (request) => {
      const reply = await serve(launcher, request)
      return E.isLeft(reply)
        ? { code: -ERRNO.EINVAL, text: reply.left, data: Buffer.alloc(0) }
        : { code: 0, text: '', data: Buffer.from(reply.right) }
    },
  })()
  if (E.isRight(socket)) return E.right(socket.right.close)
  const why =
    socket.left._tag === 'AdminSocketInUse' ? 'another program runs this cluster' : socket.left.cause.message
  return E.left(`cannot listen at ${socket.left.path}: ${why}`)
}
