/**
 * Parses command signatures. A signature consists of literal words followed by parameters:
 *
 *   osd pool get name=pool,type=CephPoolname name=var,type=CephChoices,strings=size|min_size
 *
 * Keys of a parameter: name, type, req (`false`: may be left out), n (`N`: a list), strings (choices), range
 * (`min` or `min|max`), goodchars, positional (`false`: only as `--name`).
 *
 * Monclave adds annotations: since and until, the first and last release that have the parameter, and `strings=a|b@18`, a choice `b` that
 * exists since release 18. These annotations exist only in our sources; `signatureAt` returns the text for one release. A parameter that
 * changed in another way is listed twice.
 *
 * Source: ceph src/common/cmdparse.cc.
 */
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { isInReleaseRange, type ReleaseRange } from './release-range.ts'

/** The key=value pairs of one parameter's descriptor; `name` and `type` are always present. */
export type Parameter = ReadonlyMap<string, string>

export interface Signature {
  /** The literal words up to the first parameter, joined by spaces: the `prefix` of a request. */
  readonly prefix: string
  /** Words and parameters in order; a literal word may follow a parameter. */
  readonly parts: readonly (string | Parameter)[]
  /** The parameters alone. */
  readonly parameters: readonly Parameter[]
}

const isParameter = (word: string): boolean => /[,=]/.test(word)

const parseParameter = (word: string): Parameter =>
  new Map(
    word.split(',').flatMap((pair): readonly (readonly [string, string])[] => {
      const at = pair.indexOf('=')
      return at < 0 ? [] : [[pair.slice(0, at), pair.slice(at + 1)]]
    }),
  )

// Splits a signature into tokens. Some of Ceph's signatures end in a space, which must not produce an empty token.
const tokensOf = (command: string): readonly string[] => command.trimEnd().split(' ')

/** Returns the prefix of `command`, a signature in text form. */
export const prefixOf = (command: string): string => {
  const words = tokensOf(command)
  const first = words.findIndex(isParameter)
  return words.slice(0, first < 0 ? words.length : first).join(' ')
}

/** Parses `command`, a signature in text form. */
export const parseSignature = (command: string): Signature => {
  const parts = tokensOf(command).map((word) => (isParameter(word) ? parseParameter(word) : word))
  return {
    prefix: prefixOf(command),
    parts,
    parameters: parts.filter((part) => typeof part !== 'string'),
  }
}

const SINCE = /,since=(\d+)/
const UNTIL = /,until=(\d+)/
const RELEASE_ANNOTATIONS = /,(since|until)=\d+/g
const NEW_CHOICE = /\|([^|,]+)@(\d+)/g
const ANY_ANNOTATION = /,since=|,until=|@\d/

/** The form of `signature` in `release`, without the release annotations. */
export const signatureAt = (signature: string, release: number): string =>
  ANY_ANNOTATION.test(signature)
    ? signature
        .split(' ')
        .filter((word) => isInReleaseRange(releaseRangeOf(word), release))
        .map((word) => word.replaceAll(RELEASE_ANNOTATIONS, ''))
        .join(' ')
        // Some of Ceph's signatures ended in a space before a parameter was appended, which leaves two spaces.
        .replace('  ', ' ')
        .replaceAll(NEW_CHOICE, (_text, choice: string, since: string) =>
          release >= Number(since) ? `|${choice}` : '',
        )
    : signature

const releaseRangeOf = (word: string): ReleaseRange => ({
  since: matchedRelease(SINCE.exec(word)),
  until: matchedRelease(UNTIL.exec(word)),
})

const matchedRelease = (found: RegExpExecArray | null): number | undefined =>
  found === null ? undefined : Number(found[1])

/** The entries of a parameter in the order in which they are dumped. */
export const parameterEntries = (parameter: Parameter): readonly (readonly [string, string])[] =>
  sortedEntries(parameter, byBytes)
