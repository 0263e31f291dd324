/** A command that the monitor handles itself, from its own state and without a service. */
import type { MonCommand } from '../../codec/type/mon-command.ts'
import type { ArgsOf } from '../../service/command-args.ts'
import type { Command, Output, Context, Session } from '../../service/contract.ts'
import type { Offered } from '../../service/offered.ts'
import type { MonitorState } from '../state.ts'
import type { Task } from '../task.ts'

interface Definition<S extends string> extends Omit<MonCommand, 'signature' | 'flags'>, Offered {
  /** Literal words, then parameters; see service/command-signature.ts. */
  readonly signature: S
  readonly flags?: bigint
  /** Only the leader has the data of all monitors: a peon forwards the command to it. */
  readonly isLeaderOnly?: true
  readonly run: (
    state: MonitorState,
    context: Context,
    command: Command<ArgsOf<S>>,
    session: Session,
  ) => Output
  /** The task that the command starts in addition to its reply. */
  readonly task?: Task
}

/** See ServiceCommand in service/command.ts. */
export interface MonitorCommand extends MonCommand, Offered {
  readonly service?: undefined
  readonly isLeaderOnly?: true
  readonly task?: Task
  // A method, so that a handler with arguments of any type fits.
  run(this: void, state: MonitorState, context: Context, command: Command, session: Session): Output
}

export const monitorCommand = <const S extends string>(source: Definition<S>): MonitorCommand => ({
  flags: 0n,
  ...source,
})
