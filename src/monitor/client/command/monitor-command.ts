/** A command that the monitor handles itself, from its own state and without a service. */
import type { MonCommand } from '#ceph/codec/type/mon-command.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Task } from '#monitor/core/task.ts'
import type { ArgsOf } from '#service/command/command-args.ts'
import type { ReleaseRange } from '#service/command/release-range.ts'
import type { Command, Output, Context, Session } from '#service/contract.ts'

interface Definition<S extends string> extends Omit<MonCommand, 'signature' | 'flags'>, ReleaseRange {
  /** Literal words, then parameters; see service/command/command-signature.ts. */
  readonly signature: S
  readonly flags?: bigint
  /** If set, a peon forwards the command to the leader, because only the leader has the data of all monitors. */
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

/** A definition with its argument types erased, for the registry; compare ServiceCommand in service/command/command.ts. */
export interface MonitorCommand extends MonCommand, ReleaseRange {
  readonly service?: undefined
  readonly isLeaderOnly?: true
  readonly task?: Task
  // Declared as a method, whose parameters are bivariant, so that a handler with any argument type is assignable.
  run(this: void, state: MonitorState, context: Context, command: Command, session: Session): Output
}

export const monitorCommand = <const S extends string>(source: Definition<S>): MonitorCommand => ({
  flags: 0n,
  ...source,
})
