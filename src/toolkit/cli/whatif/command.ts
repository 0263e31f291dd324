/** `monclave whatif`: predicts what a change would do to a cluster; see docs/whatif.md. */
import { Command } from 'commander'

const DESCRIPTION = `predict what commands or failures would do to a cluster, without changing it

  monclave whatif osd out 12 13 14
  monclave whatif down rack2 then out rack2
  monclave whatif osd setcrushmap -i crush.txt
  monclave whatif out host7 then wait then down host7 then osd purge 70
  monclave whatif --from report.json --each host osd set noout

A step is a command of Ceph on OSDs, pools, PGs or CRUSH, or one of these:
  down|up NAME...         stop or start daemons, or the machines of hosts, racks
                          or other CRUSH buckets
  out|in NAME...          for OSDs, or for all OSDs of CRUSH buckets
  wait                    until all PGs are active+clean
  add NEW_HOST like HOST  a new host with the same OSDs, in the same place
  orch ...                cephadm's commands that add, replace and remove OSDs
                          and hosts

Options, anywhere among the arguments:
  --each TYPE             after the steps, rank the failures of all hosts, racks
                          or other buckets
  --steps FILE            read further steps from lines of \`ceph ...\` commands;
                          - is stdin
  --hold FILE             write the upmap commands that would keep the data
                          where it is
  --from PATH             instead of a running cluster, read a \`ceph report\`,
                          dumps, an osdmap, or the directory of a sosreport or
                          must-gather; - is stdin; may be repeated
  --save DIRECTORY        save the dumps, which have no secrets; needs no step
  --set NAME=VALUE        an option that the prediction uses, and the input
                          lacks; may be repeated
  --default-options       if the input has no options, as a report, assume that
                          all others have their defaults
  --mon NAME=BUCKET|none  where a monitor or mds.NAME runs, if the input does
                          not show it; may be repeated
  --clients RELEASE       the release whose features all clients have
  --every-step            also judge a long sequence of weights step by step
  -f json|json-pretty     print everything, with each PG and OSD
  -i FILE, -o FILE        the input of the commands, and the output of the last
  -c, -d, -m, -n, --id, -k, --connect-timeout
                          as for monclave ceph; a key with mon 'allow r'
                          mgr 'allow r' suffices

Exit code: 0 if no data would become unavailable, 1 if some would, 2 if a command would be refused, 3 for other errors, 4 if whatif cannot tell.`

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
