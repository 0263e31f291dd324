/** The command line of `make thrash`. */
import { Command, InvalidArgumentError, Option } from 'commander'
import { DAEMON_FAULTS, MONITOR_FAULTS } from './faults.ts'
import { LAYOUTS } from './layout.ts'

export interface Options {
  readonly release: string
  readonly layouts: readonly string[]
  readonly only: readonly string[]
  readonly minutes: number
  readonly seed: number
  readonly real: boolean
}

const integer = (text: string): number => {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('Give a whole number.')
  return Number(text)
}

const namesOf = (list: readonly { readonly name: string }[]): readonly string[] =>
  list.map(({ name }) => name)

export const parseOptions = (args: readonly string[]): Options =>
  new Command('thrash')
    .description('Lets daemons fail under clients that check their data.')
    .addOption(
      new Option('--release <major>', "the release of the cluster and of Ceph's daemons")
        .choices(['16', '18', '20'])
        .default('20'),
    )
    .addOption(
      new Option('--layouts <name...>', 'the clusters, which run one after the other')
        .choices(namesOf(LAYOUTS))
        .default(namesOf(LAYOUTS)),
    )
    .addOption(
      new Option('--only <fault...>', 'limits the faults of monitors, of other daemons, or both')
        .choices(namesOf([...MONITOR_FAULTS, ...DAEMON_FAULTS]))
        .default([], 'all'),
    )
    .option('--minutes <n>', 'for all layouts together; each gets at least one round', integer, 10)
    .option(
      '--seed <n>',
      'determines the order of the faults, but not their timing',
      integer,
      Date.now() % 100_000,
    )
    .option('--real', "use Ceph's monitors", false)
    .parse(args, { from: 'user' })
    .opts<Options>()
