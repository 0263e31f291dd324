/**
 * The definition of a command that a service handles: its releases, signature, help, required capability and handlers.
 * `monitor/client/command/registry.ts` lists all commands.
 */
import type { Left } from 'fp-ts/lib/Either.js'
import type { MonCommand } from '#ceph/codec/type/mon-command.ts'
import type {
  Command,
  CommandReply,
  Output,
  Context,
  Request,
  ServiceName,
  ServicePendings,
  UpdateResult,
} from '../contract.ts'
import type { ArgsOf } from './command-args.ts'
import type { ReleaseRange } from './release-range.ts'
import { replied } from './reply.ts'

/** The result of a command's update. A `Left` is sent to the client as the reply, and nothing changes. */
export type CommandUpdate = UpdateResult | Left<CommandReply>

export interface CommandSource<S extends string> extends ReleaseRange {
  /** The service whose state the command reads or changes. */
  readonly service: ServiceName
  /** Literal words, then parameters; see command-signature.ts. */
  readonly signature: S
  readonly help: string
  /** The service for which the client needs a capability. */
  readonly module: string
  /** The required permissions: a subset of `rwx`. */
  readonly perms: string
  /** See COMMAND_FLAG. */
  readonly flags?: bigint
  /** Ceph's error text for a missing required argument. If this field is not set, a missing string argument is read as empty. */
  readonly absent?: string
  /** Arguments that the command reads although its signature, in some or all releases, does not declare them. */
  readonly undeclared?: readonly string[]
  /** Replies from committed state, on any monitor; returns undefined if the leader must prepare an update. */
  readonly query?: (context: Context, request: Request, command: Command<ArgsOf<S>>) => Output | undefined
  /** Changes pending values, on the leader. */
  readonly update?: (
    context: Context,
    pendings: ServicePendings,
    request: Request,
    command: Command<ArgsOf<S>>,
  ) => CommandUpdate
}

/** A command whose arguments are decoded by its own signature before a handler sees them. */
export interface ServiceCommand extends MonCommand, ReleaseRange {
  readonly service: ServiceName
  readonly absent?: string
  readonly undeclared?: readonly string[]
  // Declared as methods, whose parameters are bivariant, so that handlers with any argument type are assignable.
  query?(this: void, context: Context, request: Request, command: Command): Output | undefined
  update?(
    this: void,
    context: Context,
    pendings: ServicePendings,
    request: Request,
    command: Command,
  ): UpdateResult
}

export const serviceCommand = <const S extends string>({
  update,
  ...source
}: CommandSource<S>): ServiceCommand => ({
  flags: 0n,
  ...source,
  ...(update && {
    update: (context, pendings, request, command: Command<ArgsOf<S>>) => {
      const result = update(context, pendings, request, command)
      return result._tag === 'Left' ? replied(request, result.left) : result
    },
  }),
})
