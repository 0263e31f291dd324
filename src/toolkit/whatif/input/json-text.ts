/** Reads JSON as Ceph's client prints it. */
import * as E from 'fp-ts/lib/Either.js'

/** The lines that Ceph prints to stderr, which collectors save with the output, and the end of a block in Markdown. */
const STATUS_LINE = /^(?:report \d+|dumped [\w ,]+|ok|```)$/
const HEAD_BYTES = 4096

const startOf = (text: string): number =>
  text.slice(0, HEAD_BYTES).search(/^[\t \uFEFF]{0,16}(?:\{\s*(?:"|\}|$)|\[\s*(?:[\]{]|$))/m)

/** Whether JSON begins on one of the first lines. Wrappers such as `cephadm shell` print lines of their own before it. */
export const looksLikeJson = (bytes: Buffer): boolean =>
  !bytes.subarray(0, HEAD_BYTES).includes(0) && startOf(bytes.toString('utf8', 0, HEAD_BYTES)) >= 0

/** Whether the bytes end with a field of a JSON object, and closing brackets. */
export const endsLikeJson = (bytes: Buffer): boolean => {
  const tail = bytes.toString('latin1', Math.max(0, bytes.length - HEAD_BYTES))
  const end = tail.lastIndexOf('}') + 1
  const rest = tail
    .slice(end)
    .replace(/^\s*\]/, '')
    .trim()
  return !tail.includes('\0') && tail.slice(0, end).includes('":') && (rest === '' || STATUS_LINE.test(rest))
}

const DAMAGED = 'its JSON is truncated or damaged; save it again'

/**
 * Parsed JSON needs memory for each value, however short its text is. 500 MiB of a real `pg dump` have about 5 million objects
 * and lists, and 24 million values.
 */
export const [CONTAINERS_MAX, VALUES_MAX] = [6_000_000, 30_000_000]
const TOO_MANY = `its JSON has over ${CONTAINERS_MAX} objects and lists, or over ${VALUES_MAX} values; \`ceph osd getmap\` and \`ceph pg getmap\` write smaller files`

/** The index after the bracket that closes the first one from `start` on. Errors: there is none, or a limit comes first. */
const endOf = (text: string, start: number): E.Either<string, number> => {
  let [depth, isInString, containers, commas] = [0, false, 0, 0]
  for (let at = start; at < text.length; at++) {
    const char = text[at]
    if (char === '"') isInString = !isInString
    else if (isInString) at += Number(char === '\\')
    else if (char === '{' || char === '[') {
      depth++
      if (++containers > CONTAINERS_MAX) return E.left(TOO_MANY)
    } else if (char === ',' && ++commas >= VALUES_MAX) return E.left(TOO_MANY)
    else if ((char === '}' || char === ']') && --depth === 0) return E.right(at + 1)
  }
  return E.left(DAMAGED)
}

/** Text after the JSON, such as a prompt or the last words of ssh, is ignored, unless it has fields of JSON too. */
export const parseCephJson = (bytes: Buffer): E.Either<string, unknown> => {
  if (!looksLikeJson(bytes)) return E.left('it is not JSON')
  const whole = bytes.toString()
  const start = startOf(whole)
  const end = endOf(whole, start)
  if (E.isLeft(end)) return end
  const rest = whole.slice(end.right)
  if (/"\w+":/.test(rest))
    return E.left(
      startOf(rest) < 0
        ? DAMAGED
        : 'it has the output of more than one command; save each in a file of its own',
    )
  const text = whole.slice(start, end.right).trim()
  return E.tryCatch(
    // Ceph prints `inf` and `nan` for some ratios.
    (): unknown => JSON.parse(text.replace(/": ?-?(?:inf|nan)\b/g, '":null')),
    () => DAMAGED,
  )
}
