/** `monclave simulate`: changes the simulated OSDs of a running cluster. */
import { Command } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { printBytes } from '#base/si-units.ts'
import { sendSimulationRequest } from '#toolkit/launch/simulation.ts'
import type { SimulationRequest, SimulationStatus } from '#toolkit/simulation/contract.ts'
import { directoryOption, runningClusterOf } from './cluster-directory.ts'

type Print = (text: string) => void

const NAMES_HELP = 'OSDs or CRUSH buckets, such as osd.3, host2 or rack0'

const printStatus = ({ osds, running, up, pgs, movingPgs, bytesPerSecond }: SimulationStatus): string =>
  `${osds} OSDs: ${up} up, ${running - up} booting, ${osds - running} stopped; ${pgs} PGs, ${movingPgs} with data to move; ` +
  `backfill at ${printBytes(BigInt(bytesPerSecond))}/s per OSD`

/** Builds the command, which passes its exit code to `finish`. */
export const simulateCommand = (finish: (code: number) => void, print: Print, printError: Print): Command => {
  const simulate = new Command('simulate').description(
    'change the simulated OSDs of a cluster from monclave run --simulate',
  )
  const command = (name: string, description: string): Command =>
    simulate.command(name).description(description).addOption(directoryOption())
  const send = async (self: Command, request: SimulationRequest): Promise<void> => {
    const status = await sendSimulationRequest((await runningClusterOf(self)).directory, request)
    if (E.isLeft(status)) printError(status.left)
    else print(printStatus(status.right))
    finish(E.isLeft(status) ? 1 : 0)
  }
  command('status', 'show the numbers of OSDs and PGs').action((_: unknown, self: Command) =>
    send(self, { prefix: 'status' }),
  )
  for (const [prefix, result] of [
    ['stop', 'down'],
    ['start', 'up'],
  ] as const)
    command(prefix, `${prefix} OSDs, and wait until they are ${result}`)
      .argument('<names...>', NAMES_HELP)
      .action((names: readonly string[], _: unknown, self: Command) => send(self, { prefix, names }))
  command('fill', 'set the amount of data in a pool')
    .argument('<pool>', 'name of the pool')
    .argument('<size>', 'what it stores, such as 20T; or its share of the raw capacity, such as 60%')
    .action((pool: string, size: string, _: unknown, self: Command) =>
      send(self, { prefix: 'fill', pool, size }),
    )
  command('rate', 'set the rate of backfill')
    .argument('<size>', 'what each OSD receives in a second, such as 100M or 50G; 0 stops backfill')
    .action((size: string, _: unknown, self: Command) => send(self, { prefix: 'rate', size }))
  return simulate
}
