/** `monclave whatif`: predicts what a change would do to a cluster; see docs/whatif.md. */
import { Command } from 'commander'

const DESCRIPTION = `predict what commands or failures would do to a cluster, without changing it

  monclave whatif osd out 12 13 14
  monclave whatif down rack2 then out rack2
  monclave whatif osd setcrushmap -i crush.bin

A step is a command of Ceph on OSDs, pools, PGs or CRUSH, or one of these:
  down|up|out|in NAME...    for OSDs, or for all OSDs of hosts, racks or other CRUSH buckets
  add NEW_HOST like HOST    a new host with the same OSDs, in the same place

Options, anywhere among the arguments:
  --from DIRECTORY          read saved dumps instead of a running cluster
  --save DIRECTORY          save the dumps, which have no secrets; needs no step
  --set NAME=VALUE          an option of the monitors; may be repeated
  -f json|json-pretty       print everything, with each PG and OSD
  -i FILE, -o FILE          the input of the commands, and the output of the last one
  -c, -d, -m, -n, --id, -k, --connect-timeout
                            as for monclave ceph; a key with mon 'allow r' mgr 'allow r' suffices

Exit code: 0 if no data would become unavailable, 1 if some would, 2 if a command would be refused, 3 for other errors.`

/** Builds the command, which passes its exit code to `finish`. */
export const whatifCommand = (finish: (code: number) => void): Command =>
  new Command('whatif')
    .summary('predict what commands or failures would do to a cluster, without changing it')
    .description(DESCRIPTION)
    .argument('[words...]', 'steps, with `then` between them')
    .helpOption(false)
    .passThroughOptions()
    .allowUnknownOption()
    .action(async (words: readonly string[], _: unknown, command: Command) => {
      // Loaded only here: other commands do not need the prediction code.
      const { runWhatif } = await import('./run.ts')
      finish(await runWhatif(words, command.helpInformation()))
    })
