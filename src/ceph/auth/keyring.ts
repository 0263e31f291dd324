/**
 * Keyring files: entities with their keys and capabilities, as text or binary.
 *
 * Grammar: text   = { "[" entity "]" newline { name "=" value newline } }
 *          name   = "key" | "pending key" | "caps" service | "auid" (ignored); blanks and underscores are equivalent
 *          value  = "…" | '…' | unquoted text; a backslash escapes the next character, # and ; begin a comment
 *          binary = u8 1, map EntityName → EntityAuth
 * Source:  ceph src/auth/KeyRing.cc, src/common/ConfUtils.cc.
 * Differs (output): the error message for a malformed keyring gives the line number. Ceph prints the offending value, which may be a key.
 * Differs (accepts): the last line of a keyring needs no line end, and binary keyrings are read in every release. Ceph 20 reads only text.
 */
import * as E from 'fp-ts/lib/Either.js'
import { sortedEntries, byBytes } from '#base/ordered.ts'
import { fileText, indexOfUnescaped } from '#base/text.ts'
import { finishWork, type Work } from '#base/work.ts'
import { decodeFrom, type Reader } from '../codec/reader.ts'
import {
  type EntityName,
  entityNameKey,
  parseEntityName,
  printEntityName,
} from '../codec/type/entity-name.ts'
import { type CryptoKey, NO_KEY, parseCryptoKey, printCryptoKey } from './crypto-key.ts'
import {
  capsBytes,
  capsText,
  type EntityAuth,
  type KeyEntry,
  type KeyMap,
  pendingKeyOf,
} from './entity-auth.ts'
import { decodeKeyMap, entriesInOrder } from './key-server-data.ts'

/** A keyring parse error, worded as in Ceph's error messages. */
interface KeyringError {
  readonly _tag: 'BadKeyring'
  readonly what: string
}

const keyringError = (what: string): E.Either<KeyringError, never> => E.left({ _tag: 'BadKeyring', what })

/** Parses a keyring file: as binary if that succeeds, otherwise as text. */
export function* parseKeyringWork(bytes: Buffer): Work<E.Either<KeyringError, KeyMap>> {
  const binary = decodeFrom(decodeBinary, bytes)
  return E.isRight(binary) ? binary : yield* parseText(fileText(bytes))
}

export const parseKeyring = (bytes: Buffer): E.Either<KeyringError, KeyMap> =>
  finishWork(parseKeyringWork(bytes))

const decodeBinary = (r: Reader): KeyMap => {
  r.u8()
  return decodeKeyMap(r)
}

/** Prints `keyring` in the format of ceph-authtool. */
export const printKeyring = (keyring: KeyMap): string =>
  entriesInOrder(keyring)
    .map(
      ({ name, auth }) =>
        `[${printEntityName(name)}]\n\tkey = ${printCryptoKey(auth.key)}\n${printPendingKey(auth)}${printCaps(auth)}`,
    )
    .join('')

const printPendingKey = (auth: EntityAuth): string => {
  const key = pendingKeyOf(auth)
  return key === undefined ? '' : `\tpending key = ${printCryptoKey(key)}\n`
}

const printCaps = (auth: EntityAuth): string =>
  sortedEntries(auth.caps, byBytes)
    .map(([service, caps]) => `\tcaps ${service} = "${(capsText(caps) ?? '').replaceAll('"', '\\"')}"\n`)
    .join('')

// ── text ──

const CONTINUATION = /\\\r?\n/g
const LINE_END = /(?<!\\\r?)\n/
const ASSIGNMENT = /^\s*([^\s=[][^=[]*)=([^\r]*)$/

const unescapeText = (text: string): string => text.replace(/\\(.)/g, '$1')

interface Section {
  readonly name: EntityName
  readonly key: CryptoKey
  readonly pendingKey: CryptoKey | undefined
  /** Capabilities by service name; mutated as the lines are parsed. */
  readonly caps: Map<string, Buffer>
  /** True once the section has a key or a capability; other sections are left out of the keyring. */
  readonly isSet: boolean
}

const NEW_SECTION = { key: NO_KEY, pendingKey: undefined, isSet: false }

// The section being parsed. 'nobody' applies before the first heading and in [global], where lines belong to no entity.
type CurrentSection = Section | 'nobody'

function* parseText(text: string): Work<E.Either<KeyringError, KeyMap>> {
  const sections = new Map<string, Section>()
  let current: CurrentSection = 'nobody'
  let nextLineNumber = 1
  for (const line of text.split(LINE_END)) {
    yield 1
    const lineNumber = nextLineNumber
    nextLineNumber += line.split('\n').length
    const joinedLine = line.replace(CONTINUATION, '')
    const commentStart = indexOfUnescaped(joinedLine, '#;')
    const content = (commentStart < 0 ? joinedLine : joinedLine.slice(0, commentStart)).trimEnd()
    if (content === '') continue
    // A bare key, as `auth get-key` prints it, ends with `=`, and would pass as a setting of no entity.
    const isBareValue = line === text && !line.startsWith('[')
    const next: E.Either<KeyringError, CurrentSection> = isBareValue
      ? keyringError('cannot parse buffer')
      : readLine(content, current, sections)
    if (E.isLeft(next)) return keyringError(`${next.left.what} (line ${lineNumber})`)
    current = next.right
    if (current !== 'nobody') sections.set(entityNameKey(current.name), current)
  }
  const keyring = new Map<string, KeyEntry>()
  for (const [key, section] of sections) {
    if (section.isSet) keyring.set(key, entryOfSection(section))
    yield 1
  }
  return E.right(keyring)
}

const entryOfSection = ({ name, key, pendingKey, caps }: Section): KeyEntry => ({
  name,
  auth: { key, caps, ...(pendingKey && { pendingKey }) },
})

const readLine = (
  content: string,
  current: CurrentSection,
  sections: ReadonlyMap<string, Section>,
): E.Either<KeyringError, CurrentSection> => {
  const isHeading = content.startsWith('[') && content !== '[]'
  if (isHeading && indexOfUnescaped(content, ']') === content.length - 1)
    return readHeading(unescapeText(content.slice(1, -1)), sections)
  const [, name, value] = ASSIGNMENT.exec(content) ?? []
  if (name === undefined || value === undefined) return keyringError('cannot parse buffer')
  return current === 'nobody' ? E.right(current) : readSetting(current, name.trim(), value.trim())
}

const readHeading = (
  heading: string,
  sections: ReadonlyMap<string, Section>,
): E.Either<KeyringError, CurrentSection> => {
  if (heading === 'global') return E.right('nobody')
  const name = parseEntityName(heading)
  if (name === undefined) return keyringError('bad entity name in keyring')
  return E.right(sections.get(entityNameKey(name)) ?? { ...NEW_SECTION, name, caps: new Map() })
}

const readSetting = (section: Section, name: string, raw: string): E.Either<KeyringError, Section> => {
  const settingName = unescapeText(name).replaceAll(/[\s_]+/g, ' ')
  const value = readValue(raw)
  if (value === undefined) return keyringError('cannot parse buffer')
  const errorPrefix = `error setting modifier for [${printEntityName(section.name)}]`
  if (settingName === 'auid') return E.right(section)
  if (settingName === 'key' || settingName === 'pending key') {
    const key = parseCryptoKey(value)
    if (key === undefined) return keyringError(`${errorPrefix} type=${settingName}`)
    return E.right({ ...section, [settingName === 'key' ? 'key' : 'pendingKey']: key, isSet: true })
  }
  const service = /^caps (.+)$/.exec(settingName)?.[1]
  if (service === undefined) return keyringError(`${errorPrefix}: expected a key or caps setting`)
  section.caps.set(service, capsBytes(value))
  return E.right({ ...section, isSet: true })
}

const readValue = (raw: string): string | undefined => {
  const quote = raw.charAt(0)
  if (quote !== '"' && quote !== "'") return unescapeText(raw).trim()
  return indexOfUnescaped(raw, quote, 1) === raw.length - 1
    ? unescapeText(raw.slice(1, -1)).trim()
    : undefined
}
