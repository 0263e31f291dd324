/**
 * The definition of a command to a single monitor, sent with `ceph tell` or over the admin socket. Clients of `ceph tell` need `rwx` caps
 * on `mon`. `commands.ts` lists all commands.
 */
import type { MonCommand } from '#ceph/codec/type/mon-command.ts'
import type { Turn } from '#monitor/core/turn.ts'
import type { ArgsOf } from '#service/command/command-args.ts'
import type { ReleaseRange } from '#service/command/release-range.ts'
import type { Command, Output, LogLevel } from '#service/contract.ts'
import type { BackupWork } from '../backup/state.ts'
import type { MessengerQuery } from './state.ts'

/** The parts of the monitor's state that tell commands may change, named by their owners; see turn.ts. */
export type TellOwner = 'option' | 'quorum' | 'sync' | 'counter' | 'tell'
export type TellTurn = Turn<TellOwner>

/** An immediate reply, or work of the runtime whose completion sends the reply. */
export type TellOutcome = Output | { readonly after: BackupWork | MessengerQuery }

interface Definition<S extends string> extends ReleaseRange {
  /** Literal words, then parameters; see service/command/command-signature.ts. */
  readonly signature: S
  /** Empty for commands that `help` does not list. */
  readonly help: string
  /** The command's audit log level. Undefined for commands that every kind of daemon has: they are not audited. */
  readonly audit?: LogLevel
  /** Options of this monitor that the command changes. */
  readonly changedOptions?: (args: ArgsOf<S>) => readonly string[]
  readonly run: (turn: TellTurn, command: Command<ArgsOf<S>>) => TellOutcome
}

export interface TellCommand extends MonCommand, ReleaseRange {
  readonly audit?: LogLevel
  // Declared as methods, whose parameters are bivariant, so that handlers with any argument type are assignable.
  changedOptions?(this: void, args: unknown): readonly string[]
  run(this: void, turn: TellTurn, command: Command): TellOutcome
}

export const tellCommand = <const S extends string>(source: Definition<S>): TellCommand => ({
  module: 'mon',
  perms: 'rwx',
  flags: 0n,
  ...source,
})
