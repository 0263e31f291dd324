/**
 * A command to a single monitor, by `ceph tell` or its admin socket, as its own file defines it. Clients of `ceph tell` need
 * all rights on `mon`. `commands.ts` lists all commands.
 */
import type { MonCommand } from '../../codec/type/mon-command.ts'
import type { ArgsOf } from '../../service/command-args.ts'
import type { Command, Output, LogLevel } from '../../service/contract.ts'
import type { Offered } from '../../service/offered.ts'
import type { BackupWork } from '../backup/state.ts'
import type { Turn } from '../turn.ts'

/** The owners of the parts of the state that commands may change. */
export type ToldOwner = 'option' | 'quorum' | 'sync' | 'counter'
export type TellTurn = Turn<ToldOwner>

/** A reply, or the work after which backup/ sends the reply. */
export type Told = Output | { readonly after: BackupWork }

interface Source<S extends string> extends Offered {
  /** Literal words, then parameters; see service/command-signature.ts. */
  readonly signature: S
  /** Empty for commands that `help` does not list. */
  readonly help: string
  /** Level of its lines in the audit log. Undefined for commands that every kind of daemon has: they are not audited. */
  readonly audit?: LogLevel
  /** Options of this monitor that the command changes. */
  readonly changedOptions?: (args: ArgsOf<S>) => readonly string[]
  readonly answer: (turn: TellTurn, command: Command<ArgsOf<S>>) => Told
}

export interface TellCommand extends MonCommand, Offered {
  readonly audit?: LogLevel
  // Methods, so that handlers with arguments of any type fit.
  changedOptions?(this: void, args: unknown): readonly string[]
  answer(this: void, turn: TellTurn, command: Command): Told
}

export const tellCommand = <const S extends string>(source: Source<S>): TellCommand => ({
  module: 'mon',
  perms: 'rwx',
  flags: 0n,
  ...source,
})
