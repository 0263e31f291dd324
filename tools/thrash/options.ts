/** The command line of `make thrash`. */
import { Command, InvalidArgumentError, Option } from 'commander'
import { COMMAND_KINDS } from './commands.ts'
import { DAEMON_FAULTS } from './daemon-faults.ts'
import { LAYOUTS } from './layout.ts'
import { MONITOR_FAULTS } from './monitor-faults.ts'

export interface Options {
  readonly release: string
  readonly layouts: readonly string[]
  readonly only: readonly string[]
  readonly minutes: number
  readonly seed: number
  readonly fromRound: number
  readonly rounds?: readonly number[]
  readonly monitors: 'ours' | 'ceph' | 'mixed'
  readonly cephMon: boolean
}

const integer = (text: string): number => {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('Give a whole number.')
  return Number(text)
}

const roundList = (text: string): readonly number[] => {
  if (!/^[1-9]\d*(?:,[1-9]\d*)*$/.test(text))
    throw new InvalidArgumentError('Give numbers from 1, such as 3,7.')
  return text.split(',').map(Number)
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
      new Option(
        '--only <fault...>',
        'limits the faults of monitors, those of other daemons, or the commands',
      )
        .choices(namesOf([...MONITOR_FAULTS, ...DAEMON_FAULTS, ...COMMAND_KINDS]))
        .default([], 'all'),
    )
    .option('--minutes <n>', 'for all layouts together; each gets at least one round', integer, 10)
    .option(
      '--seed <n>',
      'determines the faults, commands and delays of each round',
      integer,
      Date.now() % 100_000,
    )
    .option('--from-round <n>', 'leaves out the earlier rounds', integer, 1)
    .option('--rounds <list>', 'runs only these rounds, however long they take', roundList)
    .addOption(
      new Option('--monitors <kind>', 'the programs of the quorum')
        .choices(['ours', 'ceph', 'mixed'])
        .default('ours'),
    )
    .option('--ceph-mon', "runs each round under Ceph's monitors too, and compares them", false)
    .parse(args, { from: 'user' })
    .opts<Options>()
