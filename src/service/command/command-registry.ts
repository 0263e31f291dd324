/** Looks up commands by prefix, with the signatures of a given release, and decodes their arguments. */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import type { Command, CommandReply, ParsedCommand } from '../contract.ts'
import { decodeArguments, withFormerChoice } from './command-args.ts'
import { parseSignature, prefixOf, signatureAt, type Parameter } from './command-signature.ts'
import { isInReleaseRange, type ReleaseRange } from './release-range.ts'

interface HasSignature extends ReleaseRange {
  readonly signature: string
}

interface Arguments {
  /** Includes the parameters of other releases, which a handler sees as omitted arguments. */
  readonly parameters: readonly Parameter[]
  readonly names: ReadonlySet<string>
}

/** A command as defined by the releases that have this signature. */
interface Entry<C> {
  readonly prefix: string
  readonly command: C
  /** The command as our sources define it, with the parameters of all releases. */
  readonly source: C
  /** Parsed on the command's first use: parsing hundreds of signatures would slow down startup. */
  arguments?: Arguments
}

interface Table<C> {
  readonly commands: readonly C[]
  readonly byPrefix: ReadonlyMap<string, readonly Entry<C>[]>
}

const isRequired = (parameter: Parameter): boolean =>
  !parameter.has('n') && (parameter.get('req') ?? 'true') === 'true'

const nameOf = (parameter: Parameter): string => parameter.get('name') ?? ''

const argumentsOf = (entry: Entry<HasSignature>): Arguments => {
  if (entry.arguments !== undefined) return entry.arguments
  const { parameters } = parseSignature(entry.command.signature)
  const names = new Set(parameters.map(nameOf))
  const otherReleaseParameters = parseSignature(entry.source.signature).parameters.filter(
    (one) => !names.has(nameOf(one)),
  )
  entry.arguments = {
    parameters: [...parameters, ...otherReleaseParameters].map((one) => withFormerChoice(entry.prefix, one)),
    names,
  }
  return entry.arguments
}

export class CommandRegistry<C extends HasSignature> {
  private readonly sources: readonly C[]
  private readonly order: readonly string[]
  /** Entries by signature, and tables by release. Both are built on first use, as a monitor needs only one or two releases. */
  private readonly entries = new Map<string, Entry<C>>()
  private readonly tables = new Map<number, Table<C>>()

  /** `order` lists the prefixes in the order of Ceph's command table. */
  constructor(sources: readonly C[], order = sources.map(({ signature }) => prefixOf(signature))) {
    this.sources = sources
    this.order = order
  }

  commandsOf(release: number): readonly C[] {
    return this.tableOf(release).commands
  }

  /** Finds the command that matches a request. `osd crush set` has two signatures: the first that accepts all the given fields is used. */
  find({ prefix, fields }: ParsedCommand, release: number): C | undefined {
    const entries = this.tableOf(release).byPrefix.get(prefix) ?? []
    const fits = (entry: Entry<C>): boolean =>
      [...fields.keys()].every((name) => argumentsOf(entry).names.has(name))
    return ((entries.length > 1 ? entries.find(fits) : undefined) ?? entries.at(-1))?.command
  }

  /** Returns the command for a signature that `find` returned earlier. */
  get(signature: string): C | undefined {
    return this.entries.get(signature)?.command
  }

  lacksArgument(command: C, { fields }: ParsedCommand): boolean {
    return this.parametersOf(command).some((one) => isRequired(one) && !fields.has(nameOf(one)))
  }

  /** Returns `parsed` with its arguments decoded by the command's signature, or an error reply if they do not match. */
  withArguments(command: C, parsed: ParsedCommand): E.Either<CommandReply, Command> {
    const args = decodeArguments(this.parametersOf(command), parsed.fields)
    return E.isRight(args)
      ? E.right(Object.assign({}, parsed, { signature: command.signature, args: args.right }))
      : args
  }

  private parametersOf({ signature }: C): readonly Parameter[] {
    return argumentsOf(expectDefined(this.entries.get(signature), 'a command that was found')).parameters
  }

  private entryOf(source: C, release: number): Entry<C> {
    const signature = signatureAt(source.signature, release)
    const cached = this.entries.get(signature)
    if (cached?.source === source) return cached
    const entry = { prefix: prefixOf(signature), command: { ...source, signature }, source }
    this.entries.set(signature, entry)
    return entry
  }

  private tableOf(release: number): Table<C> {
    const cached = this.tables.get(release)
    if (cached !== undefined) return cached
    const byPrefix = new Map<string, Entry<C>[]>()
    for (const source of this.sources.filter((one) => isInReleaseRange(one, release))) {
      const entry = this.entryOf(source, release)
      byPrefix.getOrInsert(entry.prefix, []).push(entry)
    }
    // When several commands share a prefix, the nth occurrence of that prefix in `order` stands for the nth command.
    const counts = new Map<string, number>()
    const commands = this.order.flatMap((prefix) => {
      const occurrence = counts.get(prefix) ?? 0
      counts.set(prefix, occurrence + 1)
      return byPrefix.get(prefix)?.[occurrence]?.command ?? []
    })
    const table = { commands, byPrefix }
    this.tables.set(release, table)
    return table
  }
}
