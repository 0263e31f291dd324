/** `monclave replay`: runs the monitors of a recording again; see docs/replay.md. */
import { Command } from 'commander'

export interface ReplayArguments {
  readonly out: string
  readonly option?: readonly string[]
  readonly show?: string
  readonly traces?: string
}

const collect = (value: string, earlier: readonly string[] = []): readonly string[] => [...earlier, value]

/** Builds the command, which passes its exit code to `finish`. */
export const replayCommand = (finish: (code: number) => void): Command =>
  new Command('replay')
    .summary(
      'run recorded monitors again, also with other options or code (see monclave run --monclave-recorder)',
    )
    .description(
      'run recorded monitors again, name the steps that differ from the recording, and create the page of their trace\n\n' +
        'The exit code is 0 if all steps are as recorded, 1 if one differs or fails, and 2 if some cannot be replayed.',
    )
    .argument('<directory>', 'the directory that monclave_recorder was set to')
    .option('-o, --out <file>', 'the page', 'replay.html')
    .option('--option <name=value>', 'replay with this option of the monitors; may be repeated', collect)
    .option(
      '--show <monitor[:steps]>',
      'only print these steps with their effects and log, such as a:120 or a:100-120, or all of a monitor',
    )
    .option('--traces <directory>', 'also write the traces, for the conformance check')
    .action(async (directory: string, args: ReplayArguments) => {
      // Loaded only here: no other command needs the monitor's code.
      const { runReplay } = await import('./run.ts')
      finish(runReplay(directory, args))
    })
