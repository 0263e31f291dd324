/** `monclave kill` and `monclave start`, and the socket at which `monclave run` serves them. */
import { Command } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { join } from 'node:path'
import { queryAdminSocket } from '../admin/client.ts'
import { listenAdminSocket } from '../admin/socket.ts'
import { awaitDaemon } from '../launch/daemon-control.ts'
import type { ClusterFiles } from '../launch/local-cluster.ts'
import type { ProcessGroup } from '../launch/process-group.ts'
import { ERRNO } from '../service/errno.ts'
import { directoryOf, directoryOption } from './cluster-directory.ts'

type Print = (text: string) => void
type Verb = 'kill' | 'start'

const RUNNING = 'running'

const socketOf = (directory: string): string => join(directory, 'monclave.asok')

/** Listens for requests, each of which is answered with whether its daemon runs; returns the function that stops listening. */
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
      if (prefix === 'start') group.start(name)
      return { code: 0, text: '', data: Buffer.from(group.isRunning(name) ? RUNNING : 'stopped') }
    },
  })()
  if (E.isLeft(socket)) print(`monclave kill and start will not work: cannot listen at ${socket.left.path}`)
  return async (): Promise<void> => {
    if (E.isRight(socket)) await socket.right.close()
  }
}

/** Returns whether the daemon runs afterwards. Errors: a message for the user. */
const ask = async (directory: string, prefix: Verb | 'status', name: string) => {
  const reply = await queryAdminSocket(socketOf(directory), { prefix, name })()
  if (E.isLeft(reply))
    return E.left(`monclave run does not reply in ${directory}: ${reply.left.cause.message}`)
  const text = reply.right.toString()
  // An error reply has the errno on its first line, followed by the message.
  return text.startsWith('ERROR:')
    ? E.left(text.slice(text.indexOf('\n') + 1).trimEnd())
    : E.right(text === RUNNING)
}

const control = async (verb: Verb, directory: string, name: string): Promise<E.Either<string, unknown>> => {
  const reply = await ask(directory, verb, name)
  if (E.isLeft(reply) || verb === 'kill') return reply
  const isRunning = async (): Promise<boolean> => E.toUnion(await ask(directory, 'status', name)) === true
  return awaitDaemon({ directory, conf: join(directory, 'ceph.conf') }, name, isRunning)
}

const daemonCommand =
  (verb: Verb, description: string) =>
  (finish: (code: number) => void, writeError: Print): Command =>
    new Command(verb)
      .description(description)
      .argument('<daemon>', 'such as osd.0, mon.a or only a, mgr.x, mds.a or rgw')
      .addOption(directoryOption())
      .action(async (given: string, _: unknown, command: Command) => {
        const name = /^[a-z]$/.test(given) ? `mon.${given}` : given
        const result = await control(verb, directoryOf(command), name)
        if (E.isLeft(result)) writeError(result.left)
        finish(E.isLeft(result) ? 1 : 0)
      })

export const killCommand = daemonCommand(
  'kill',
  'kill one daemon of a running cluster; an OSD with memstore saves its data first',
)

export const startCommand = daemonCommand('start', 'start a daemon that has exited, and wait until it serves')
