/** The objects in a monitor's state that are not plain objects, and the plain data from which each is rebuilt. */
import { expectDefined } from '#base/assert.ts'
import { JsonNumber, JsonSections } from '#base/json.ts'
import { SharedMap } from '#base/shared-map.ts'
import { Table } from '#base/table.ts'
import { Options } from '#ceph/config/options.ts'
import { commandOfSignature } from '#monitor/client/command/registry.ts'
import { RequestTable } from '#monitor/client/request/request-table.ts'
import { WaiterTable } from '#monitor/client/request/waiter-table.ts'
import { redactSetting } from './redact-option.ts'

interface Kind {
  /** The name of the kind in recordings. */
  readonly name: string
  /** Splits an object into its parts, or returns undefined for an object of another kind. */
  readonly partsOf: (value: object) => readonly unknown[] | undefined
  readonly make: (parts: readonly unknown[]) => unknown
}

const defineKind = <A, Part>(
  name: string,
  is: (value: unknown) => value is A,
  partsOf: (value: A) => readonly Part[],
  make: (parts: readonly Part[]) => unknown,
): Kind => ({
  name,
  partsOf: (value) => (is(value) ? partsOf(value) : undefined),
  // The cast is safe: `partsOf` returned these parts when the object was recorded.
  make: (parts) => make(parts as readonly Part[]),
})

/** Flattens entries to alternating keys and values, which take less space than pairs. */
const flattenEntries = (entries: Iterable<readonly [unknown, unknown]>): readonly unknown[] => {
  const parts: unknown[] = []
  for (const [key, value] of entries) parts.push(key, value)
  return parts
}

const defineMapKind = (
  name: string,
  is: (value: unknown) => value is Iterable<readonly [unknown, unknown]>,
  make: (entries: (readonly [never, never])[]) => unknown,
): Kind =>
  defineKind(name, is, flattenEntries, (parts) =>
    // The cast is safe: the keys and values go back into the kind of collection that they were taken from.
    make(
      Array.from({ length: parts.length / 2 }, (_, i) => [parts[2 * i], parts[2 * i + 1]] as [never, never]),
    ),
  )

const optionParts = ({ identity, values }: Options): readonly Pick<Options, 'identity' | 'values'>[] => {
  const redacted = [...values].map(([name, levels]) => {
    const entries = [...levels].map(
      ([level, value]) => [level, typeof value === 'string' ? redactSetting(name, value) : value] as const,
    )
    return [name, new Map(entries)] as const
  })
  return [{ identity, values: new Map(redacted) }]
}

/** Whether `value` is a command definition. Its functions cannot be recorded, so only its signature is. */
const isCommand = (value: unknown): value is { readonly signature: string } =>
  typeof value === 'object' &&
  value !== null &&
  'signature' in value &&
  Object.values(value).some((field) => typeof field === 'function')

const onlyPart = <A>([part]: readonly A[]): A => expectDefined(part, 'the one part of an object')

export const COMMAND_KIND: Kind = defineKind(
  'Command',
  isCommand,
  ({ signature }) => [signature],
  (parts) =>
    expectDefined(commandOfSignature({ signature: onlyPart(parts) }), `the command '${onlyPart(parts)}'`),
)

export const KINDS: readonly Kind[] = [
  defineKind(
    'Array',
    Array.isArray,
    (items): readonly unknown[] => items,
    (items) => items,
  ),
  defineMapKind(
    'Map',
    (value) => value instanceof Map,
    (entries) => new Map(entries),
  ),
  defineKind(
    'Set',
    (value) => value instanceof Set,
    (set): readonly unknown[] => [...set],
    (items) => new Set(items),
  ),
  defineMapKind(
    'Table',
    (value) => value instanceof Table,
    (entries) => Table.of(entries),
  ),
  defineMapKind(
    'SharedMap',
    (value) => value instanceof SharedMap,
    (entries) => SharedMap.of(entries),
  ),
  defineMapKind(
    'RequestTable',
    (value) => value instanceof RequestTable,
    (entries) => RequestTable.of(entries),
  ),
  defineKind(
    'WaiterTable',
    (value) => value instanceof WaiterTable,
    (table) => [...table.values()],
    (waiters) => WaiterTable.of(waiters),
  ),
  defineKind(
    'Options',
    (value) => value instanceof Options,
    optionParts,
    (parts) => Options.of(onlyPart(parts).identity, onlyPart(parts).values),
  ),
  defineKind(
    'JsonNumber',
    (value) => value instanceof JsonNumber,
    ({ text }) => [text],
    (parts) => new JsonNumber(onlyPart(parts)),
  ),
  defineKind(
    'JsonSections',
    (value) => value instanceof JsonSections,
    ({ name, items }) => [{ name, items }],
    (parts) => new JsonSections(onlyPart(parts).name, onlyPart(parts).items),
  ),
  COMMAND_KIND,
]
