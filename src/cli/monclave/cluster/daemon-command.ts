/** `monclave kill`, `start`, `pause` and `resume`, and the socket at which `monclave run` serves them. */
import { Command } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { join } from 'node:path'
import { queryAdminSocket } from '../../../admin/client.ts'
import { listenAdminSocket } from '../../../admin/socket.ts'
import { awaitDaemon, awaitResumed } from '../../../launch/daemon/daemon-control.ts'
import type { ClusterFiles } from '../../../launch/local-cluster.ts'
import type { ProcessGroup } from '../../../launch/process/process-group.ts'
import { ERRNO } from '../../../service/errno.ts'
import { directoryOf, directoryOption } from './cluster-directory.ts'

type Print = (text: string) => void

const DESCRIPTIONS = {
  kill: 'kill one daemon of a running cluster; an OSD with memstore saves its data first',
  start: 'start a daemon that has exited, and wait until it serves',
  pause: 'pause one daemon with SIGSTOP, so that it hangs with its connections open',
  resume: 'continue a paused daemon, and wait until it serves',
}
type Verb = keyof typeof DESCRIPTIONS

const socketOf = (directory: string): string => join(directory, 'monclave.asok')

/** Listens for requests, each of which is answered with the state of its daemon's process; returns the function that stops listening. */
export const listenForControl = async ({ directory }: ClusterFiles, group: ProcessGroup, print: Print) => {
  const socket = await listenAdminSocket({
    path: socketOf(directory),
    mode: 0o600,
    onRequest: async ({ prefix, args }) => {
      const name = String(args.get('name'))
      if (!group.daemonNames.includes(name)) {
        const text = `there is no daemon ${name}; the cluster has ${group.daemonNames.join(', ')}`
        return { code: -ERRNO.ENOENT, text, data: Buffer.alloc(0) }
      }
      if (prefix === 'kill') await group.kill(name)
      const signalled =
        prefix === 'start' || prefix === 'pause' || prefix === 'resume'
          ? group[prefix](name)
          : E.right(undefined)
      if (E.isLeft(signalled)) return { code: -ERRNO.ENOENT, text: signalled.left, data: Buffer.alloc(0) }
      const state = group.isPaused(name) ? 'paused' : group.isRunning(name) ? 'running' : 'stopped'
      return { code: 0, text: '', data: Buffer.from(state) }
    },
  })()
  if (E.isLeft(socket))
    print(`monclave kill, start and pause will not work: cannot listen at ${socket.left.path}`)
  return async (): Promise<void> => {
    if (E.isRight(socket)) await socket.right.close()
  }
}

/** Returns the state of the process afterwards. Errors: a message for the user. */
const ask = async (directory: string, prefix: Verb | 'status', name: string) => {
  const reply = await queryAdminSocket(socketOf(directory), { prefix, name })()
  if (E.isLeft(reply))
    return E.left(`monclave run does not reply in ${directory}: ${reply.left.cause.message}`)
  const text = reply.right.toString()
  // An error reply has the errno on its first line, followed by the message.
  return text.startsWith('ERROR:') ? E.left(text.slice(text.indexOf('\n') + 1).trimEnd()) : E.right(text)
}

/** A paused daemon would leave its admin socket without a reply. */
export const isPaused = async (directory: string, name: string): Promise<boolean> =>
  E.toUnion(await ask(directory, 'status', name)) === 'paused'

const control = async (verb: Verb, directory: string, name: string): Promise<E.Either<string, unknown>> => {
  const reply = await ask(directory, verb, name)
  if (E.isLeft(reply) || verb === 'kill' || verb === 'pause') return reply
  if (reply.right === 'paused') return E.left(`${name} is paused; continue it with: monclave resume ${name}`)
  const isRunning = async (): Promise<boolean> =>
    E.toUnion(await ask(directory, 'status', name)) === 'running'
  const cluster = { directory, conf: join(directory, 'ceph.conf') }
  return (verb === 'start' ? awaitDaemon : awaitResumed)(cluster, name, isRunning)
}

export const daemonCommands = (finish: (code: number) => void, writeError: Print): readonly Command[] =>
  (['kill', 'start', 'pause', 'resume'] as const).map((verb) =>
    new Command(verb)
      .description(DESCRIPTIONS[verb])
      .argument('<daemon>', 'such as osd.0, mon.a or only a, mgr.x, mds.a or rgw')
      .addOption(directoryOption())
      .action(async (given: string, _: unknown, command: Command) => {
        const name = /^[a-z]$/.test(given) ? `mon.${given}` : given
        const result = await control(verb, directoryOf(command), name)
        if (E.isLeft(result)) writeError(result.left)
        finish(E.isLeft(result) ? 1 : 0)
      }),
  )
