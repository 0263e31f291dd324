/**
 * A JSON value as Ceph's XMLFormatter prints it: each field an element, no header, no attributes.
 *
 * JSON has no names for the elements of a list, nor for the outermost value: `nameItems` and `root` supply these names.
 *
 * Source: ceph src/common/Formatter.cc XMLFormatter, src/common/escape.cc xml_stream_escaper.
 */
import { formatJson, type Json, JsonFields, JsonNumber, JsonSections, printGeneral } from './json.ts'
import { isMap } from './shared-map.ts'

/** The name of an element of the list `list`, which is in the section `parent`. */
type NameItems = (list: string, parent: string, item: Json) => string

export interface XmlNames {
  readonly root: string
  readonly nameItems: NameItems
}

/** Prints the element for a scalar. */
type PrintLeaf = (name: string, value: Json) => string

const xmlLeaf: PrintLeaf = (name, value) =>
  `<${elementName(name)}>${escapedText(value)}</${elementName(name)}>`

/** Source: ceph src/common/HTMLFormatter.cc HTMLFormatter::dump_template. */
const htmlLeaf: PrintLeaf = (name, value) =>
  `<li>${name}: ${withStreamPrecision(escapedText(value), value)}</li>`

// Rounds a float to six significant digits, as a C++ stream does. A number with six decimals is kept: Ceph has already formatted it as
// text.
const withStreamPrecision = (text: string, value: Json): string =>
  value instanceof JsonNumber && !/^-?\d+\.\d{6}$/.test(text) ? printGeneral(Number(text)) : text

/** Yields the XML text in chunks. Compact XML has no line breaks; pretty XML is indented by one space and ends in an empty line. */
export const xmlChunks = (value: Json, names: XmlNames, isPretty = false): Generator<string> =>
  elementChunks(value, names, isPretty, xmlLeaf)

/** Yields HTML in chunks: sections as in XML, and scalars as list items. */
export const htmlChunks = (value: Json, names: XmlNames, isPretty = false): Generator<string> =>
  elementChunks(value, names, isPretty, htmlLeaf)

function* elementChunks(
  value: Json,
  { root, nameItems }: XmlNames,
  isPretty: boolean,
  printLeaf: PrintLeaf,
): Generator<string> {
  const lineEnd = isPretty ? '\n' : ''
  function* nodeChunks(name: string, node: Json, parent: string, indent: string): Generator<string> {
    const inner = fieldsOf(name, node, parent, nameItems)
    if (inner === undefined) {
      yield `${indent}${printLeaf(name, node)}${lineEnd}`
      return
    }
    yield `${indent}<${elementName(name)}>${lineEnd}`
    for (const [field, item] of inner) yield* nodeChunks(field, item, name, isPretty ? `${indent} ` : '')
    yield `${indent}</${elementName(name)}>${lineEnd}`
  }
  yield* nodeChunks(root, value, '', '')
  yield lineEnd
}

// Converts a field name to an element name. Spaces become underscores, except in the two monmap field names that end in a space.
const elementName = (name: string): string => (name.endsWith(' ') ? name : name.replaceAll(' ', '_'))

/** Returns the names and values within a section; undefined for a scalar. */
export const fieldsOf = (
  name: string,
  value: Json,
  parent: string,
  nameItems: NameItems,
): Iterable<Field> | undefined => {
  if (typeof value !== 'object' || value instanceof JsonNumber) return undefined
  if (value instanceof JsonFields) return value.entries
  if (value instanceof JsonSections) return namedItems(value.items, () => value.name)
  if (isList(value)) return namedItems(value, (item) => nameItems(name, parent, item))
  return isMap(value)
    ? value
    : Object.entries(value).filter((field): field is [string, Json] => field[1] !== undefined)
}

type Field = readonly [name: string, value: Json]

function* namedItems(items: readonly Json[], nameOf: (item: Json) => string): Generator<Field> {
  for (const item of items) yield [nameOf(item), item]
}

const isList = (value: object): value is readonly Json[] => Array.isArray(value)

/** Prints a scalar without escaping it. */
export const plainText = (value: Json): string => (typeof value === 'string' ? value : formatJson(value))

const escapedText = (value: Json): string =>
  typeof value === 'string' ? escapeXml(value) : formatJson(value)

const ESCAPES: ReadonlyMap<string, string> = new Map([
  ['<', '&lt;'],
  ['>', '&gt;'],
  ['&', '&amp;'],
  ["'", '&apos;'],
  ['"', '&quot;'],
])

const escapeXml = (text: string): string =>
  text.replace(
    // eslint-disable-next-line no-control-regex -- the pattern is meant to match control characters
    /[<>&'"\x00-\x08\x0b-\x1f\x7f]/g,
    (c) => ESCAPES.get(c) ?? `&#x${c.charCodeAt(0).toString(16).padStart(2, '0')};`,
  )
