/**
 * The values of all options as one immutable value. Each option may be set on several levels; the highest that is
 * set wins:
 *
 *   default < mon (the cluster's config database) < file < env (CEPH_KEYRING) < cmdline < override (at run time)
 *
 * Text is expanded (`$cluster`, `$id`, …) when it is read, never when it is stored.
 *
 * Source: ceph src/common/config.h, config_values.h.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import type { Json } from '#base/json.ts'
import { memoizeByValue } from '#base/memo.ts'
import { byBytes, withEntry, withoutEntry } from '#base/ordered.ts'
import { RELEASE } from '../codec/type/release.ts'
import { expand, type Identity } from './expand.ts'
import { OPTIONS, optionNamed, optionsForRelease, type OptionValue } from './option.ts'
import { defaultValue, optionValueJson, parseOptionValue, printOptionValue } from './option-value.ts'
import type { OptionsView } from './view.ts'

/** In ascending precedence: a later level overrides the earlier ones. */
export const LEVELS = ['default', 'mon', 'file', 'env', 'cmdline', 'override'] as const
type Level = (typeof LEVELS)[number]

export type OptionError =
  | { readonly _tag: 'UnknownOption'; readonly name: string }
  /** `why` is Ceph's wording, possibly empty. */
  | { readonly _tag: 'InvalidValue'; readonly name: string; readonly text: string; readonly why: string }
  | { readonly _tag: 'NotAtRuntime'; readonly name: string }

type LevelValues = ReadonlyMap<Level, OptionValue>

const MS_PER_SECOND = 1000

/** Returns an option's built-in default. Defaults are parsed on first use, because a monitor needs few of them. */
const builtInDefault = memoizeByValue((name: string): OptionValue => defaultValue(optionNamed(name)))

export class Options implements OptionsView {
  readonly identity: Identity
  /** The values that were set, by option name and level. */
  readonly values: ReadonlyMap<string, LevelValues>
  // Cached results of `value`, which is called for the same few names again and again. Not part of the logical value.
  private readonly memo = new Map<string, OptionValue>()

  private constructor(identity: Identity, values: ReadonlyMap<string, LevelValues>) {
    this.identity = identity
    this.values = values
  }

  /** Creates an instance with all options at their defaults, except for `values`. */
  static of(identity: Identity, values: Options['values'] = new Map()): Options {
    return new Options(identity, values)
  }

  withIdentity(identity: Identity): Options {
    return new Options(identity, this.values)
  }

  /** Returns a copy with `name` set on `level`. `schema` contains the options of a release, whose types and limits may have changed. */
  with(level: Level, name: string, text: string, schema = OPTIONS): E.Either<OptionError, Options> {
    const option = schema.get(name) ?? OPTIONS.get(name)
    if (option === undefined) return E.left({ _tag: 'UnknownOption', name })
    const value = parseOptionValue(option, text)
    if (E.isLeft(value)) return E.left({ _tag: 'InvalidValue', name, text, why: value.left })
    const levels = withEntry(this.values.get(name) ?? new Map<Level, OptionValue>(), level, value.right)
    return E.right(new Options(this.identity, withEntry(this.values, name, levels)))
  }

  /** A copy with all `entries` set on `level`. Entries that cannot be set are skipped, and returned as errors. */
  withAll(
    level: Level,
    entries: Iterable<readonly [name: string, text: string]>,
    schema = OPTIONS,
  ): { readonly options: Options; readonly errors: readonly OptionError[] } {
    const values = new Map(this.values)
    const errors: OptionError[] = []
    for (const [name, text] of entries) {
      const updated = this.with(level, name, text, schema)
      if (E.isLeft(updated)) errors.push(updated.left)
      else {
        const value = expectDefined(
          updated.right.values.get(name)?.get(level),
          `the value of ${name} just set`,
        )
        values.set(name, withEntry(values.get(name) ?? new Map<Level, OptionValue>(), level, value))
      }
    }
    return { options: new Options(this.identity, values), errors }
  }

  /** Returns a copy with run-time overrides, such as those of injectargs and `config set`. */
  withOverrides(entries: ReadonlyMap<string, string>): E.Either<OptionError, Options> {
    return [...entries].reduce<E.Either<OptionError, Options>>(
      (options, [name, text]) => E.flatMap(options, (o) => o.withRuntimeChange(name, text)),
      E.right(this),
    )
  }

  /** Like `with`, but fails if the value of a startup-only option would change. */
  withRuntimeChange(
    name: string,
    text: string,
    level: 'default' | 'override' = 'override',
    schema = OPTIONS,
  ): E.Either<OptionError, Options> {
    return E.flatMap(this.with(level, name, text, schema), (next) =>
      optionNamed(name).runtime !== true &&
      schema.get(name)?.runtime !== true &&
      !APPLIED_STARTUP_OPTIONS.has(name) &&
      !OBSERVED_STARTUP_OPTIONS.has(name) &&
      next.rawValue(name) !== this.rawValue(name)
        ? E.left<OptionError, Options>({ _tag: 'NotAtRuntime', name })
        : E.right(next),
    )
  }

  /** Returns the run-time override of `name`, if any. */
  override(name: string): OptionValue | undefined {
    return this.values.get(name)?.get('override')
  }

  /** Returns a copy without the value of `name` on `level`. */
  without(level: Level, name: string): Options {
    const levels = withoutEntry(this.values.get(name) ?? new Map<Level, OptionValue>(), level)
    return new Options(
      this.identity,
      levels.size === 0 ? withoutEntry(this.values, name) : withEntry(this.values, name, levels),
    )
  }

  /** Returns a copy whose level `mon` is exactly `entries`, this daemon's values from the config database. */
  withMonValues(entries: ReadonlyMap<string, string>): {
    readonly options: Options
    readonly errors: readonly OptionError[]
  } {
    const cleared = [...this.values.keys()].reduce<Options>(
      (options, name) => options.without('mon', name),
      this,
    )
    const allowedEntries = [...entries].filter(
      ([name]) => OPTIONS.get(name)?.flags?.includes('no_mon_update') !== true,
    )
    return cleared.withAll('mon', allowedEntries)
  }

  /** Returns the effective value, with its variables expanded. */
  value(name: string): OptionValue {
    const memo = this.memo.get(name)
    if (memo !== undefined) return memo
    const raw = this.rawValue(name)
    const value = typeof raw === 'string' && raw.includes('$') ? this.expanded(raw, [name]) : raw
    this.memo.set(name, value)
    return value
  }

  /** Returns the effective value as Ceph prints it: `5.000000`, `true`. */
  text(name: string): string {
    return printOptionValue(this.value(name))
  }

  int(name: string): number {
    return Number(this.value(name))
  }

  float(name: string): number {
    return Number(this.value(name))
  }

  bool(name: string): boolean {
    return this.value(name) === true
  }

  string(name: string): string {
    return String(this.value(name))
  }

  ms(name: string): number {
    const unit = optionNamed(name).type === 'millisecs' ? 1 : MS_PER_SECOND
    return Number(this.value(name)) * unit
  }

  /** Expands the variables in any text, as in an option's value. */
  expanded(text: string, optionStack: readonly string[] = []): string {
    return expand(text, this.identity, (name) => this.lookup(name), optionStack)
  }

  /** Returns the level that the effective value comes from. */
  levelOf(name: string): Level {
    const levels = this.values.get(name)
    return LEVELS.findLast((level) => levels?.has(level)) ?? 'default'
  }

  /** Returns the names of the options that were set on any level, in byte order. */
  changed(): readonly string[] {
    return [...this.values.keys()].sort(byBytes)
  }

  /** Returns every option that was set, in byte order, with its text on each level that it is set on. */
  levelTexts(): ReadonlyMap<string, ReadonlyMap<Level, string>> {
    return new Map(
      this.changed().map((name) => [
        name,
        new Map([...(this.values.get(name) ?? [])].map(([level, value]) => [level, printOptionValue(value)])),
      ]),
    )
  }

  /** Returns every option's default as text. */
  defaultTexts(): ReadonlyMap<string, string> {
    return new Map([...OPTIONS.keys()].map((name) => [name, printOptionValue(this.defaultOf(name))]))
  }

  /** Builds the output of `config diff`: each changed option, level by level. `notFinite` replaces `inf` and `nan`. */
  diff(names = this.changed(), notFinite?: Json): Json {
    const options = names.map((name): [string, Json] => {
      const option = optionNamed(name)
      const json = (value: OptionValue): Json =>
        (typeof value === 'number' && !Number.isFinite(value) ? notFinite : undefined) ??
        optionValueJson(option, value)
      const levels = LEVELS.flatMap((level): readonly [string, Json][] => {
        const value = level === 'default' ? this.defaultOf(name) : this.values.get(name)?.get(level)
        return value === undefined ? [] : [[level, json(value)]]
      })
      return [name, new Map([...levels, ['final', json(this.value(name))]])]
    })
    return { diff: new Map(options) }
  }

  /** Builds the output of `config show`: the daemon's name and cluster, then the value of every option in `release`. */
  show(release: number = RELEASE.pacific): ReadonlyMap<string, string> {
    const { type, id, cluster } = this.identity
    const names = [...optionsForRelease(release).keys()].sort(byBytes)
    return new Map([
      ['name', `${type}.${id}`],
      ['cluster', cluster],
      ...names.map((name): [string, string] => [name, this.text(name)]),
    ])
  }

  private defaultOf(name: string): OptionValue {
    return this.values.get(name)?.get('default') ?? builtInDefault(name)
  }

  private rawValue(name: string): OptionValue {
    const levels = this.values.get(name)
    const level = levels === undefined ? undefined : LEVELS.findLast((l) => levels.has(l))
    return (level === undefined ? undefined : levels?.get(level)) ?? this.defaultOf(name)
  }

  private lookup(name: string): string | undefined {
    const option = OPTIONS.get(name)
    return option === undefined ? undefined : printOptionValue(this.rawValue(name))
  }
}

// According to their flags, these options are read only at startup, but Ceph changes them at run time because they have an observer.
// Other options, such as log_file, are `observed` too; this monitor would not apply a change to them, so it refuses the change.
const OBSERVED_STARTUP_OPTIONS: ReadonlySet<string> = new Set(['host', 'fsid', 'admin_socket_mode'])

/** Such options that also take effect from the configuration database. */
export const APPLIED_STARTUP_OPTIONS: ReadonlySet<string> = new Set([
  'ms_mon_cluster_mode',
  'ms_mon_service_mode',
  'log_graylog_host',
  'log_stderr_prefix',
])
