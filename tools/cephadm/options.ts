/** The command line of `make check-cephadm`. */
import { Command } from 'commander'

interface Options {
  readonly short: boolean
  readonly real: boolean
}

export const parseOptions = (args: readonly string[]): Options =>
  new Command('check-cephadm')
    .description("Follows the manual on four hosts under Ceph's cephadm, while a client checks its data.")
    .option(
      '--short',
      'only replace the monitors, export an OSD, restore a backup and go back, in release 18',
      false,
    )
    .option('--real', "use Ceph's monitors throughout, for comparison", false)
    .parse(args, { from: 'user' })
    .opts<Options>()
