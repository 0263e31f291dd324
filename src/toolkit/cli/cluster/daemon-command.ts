/** `monclave kill`, `start`, `pause` and `resume`. */
import { Command } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import {
  askLauncher,
  DAEMON_VERBS,
  type Description,
  findLauncher,
} from '#toolkit/launch/control/launcher-socket.ts'
import { awaitDaemon, awaitResumed } from '#toolkit/launch/daemon/daemon-control.ts'
import type { ServedCluster } from '#toolkit/launch/gateway/gateway-client.ts'
import { SHUTDOWN_MS } from '#toolkit/launch/process/process-tree.ts'
import { directoryOption, runningClusterOf } from './cluster-directory.ts'

type Print = (text: string) => void

const DESCRIPTIONS = {
  kill: 'kill one daemon of a running cluster; an OSD with memstore saves its data first',
  start: 'start a daemon that has exited, and wait until it serves',
  pause: 'pause one daemon with SIGSTOP, so that it hangs with its connections open',
  resume: 'continue a paused daemon, and wait until it serves',
}
type Verb = keyof typeof DESCRIPTIONS

const control = async (
  verb: Verb,
  cluster: ServedCluster,
  name: string,
): Promise<E.Either<string, unknown>> => {
  const reply = await askLauncher(cluster.directory, { prefix: verb, name }, SHUTDOWN_MS)
  if (E.isLeft(reply) || verb === 'kill' || verb === 'pause') return reply
  const isRunning = async (): Promise<boolean> =>
    E.exists((found?: Description) => found?.daemons[name] === 'running')(
      await findLauncher(cluster.directory),
    )
  return (verb === 'start' ? awaitDaemon : awaitResumed)(cluster, name, isRunning)
}

export const daemonCommands = (finish: (code: number) => void, writeError: Print): readonly Command[] =>
  DAEMON_VERBS.map((verb) =>
    new Command(verb)
      .description(DESCRIPTIONS[verb])
      .argument('<daemon>', 'such as osd.0, mon.a or only a, mgr.x, mds.a or rgw')
      .addOption(directoryOption())
      .action(async (given: string, _: unknown, command: Command) => {
        const name = /^[a-z]$/.test(given) ? `mon.${given}` : given
        const result = await control(verb, await runningClusterOf(command), name)
        if (E.isLeft(result)) writeError(result.left)
        finish(E.isLeft(result) ? 1 : 0)
      }),
  )
