/** Enters a model's number of distinct states into the text of the manifest, and keeps the rest of that text. */
import * as E from 'fp-ts/lib/Either.js'

/** Errors: a message if the model has shrunk and `mayShrink` is not set, or if it has no count. */
export const withCount = (
  manifest: string,
  name: string,
  count: number,
  mayShrink: boolean,
): E.Either<string, string> => {
  const start = manifest.indexOf(`"name": ${JSON.stringify(name)},`)
  const [entry = ''] = start < 0 ? [] : manifest.slice(start + 1).split('"name":', 1)
  const found = /(?<="distinct": )\d+/.exec(entry)
  if (found === null) return E.left(`the manifest has no count for ${name}`)
  if (count < Number(found[0]) && !mayShrink)
    return E.left('the model has shrunk, so it may check less; if that is intended, use UPDATE=shrink')
  const at = start + 1 + found.index
  return E.right(`${manifest.slice(0, at)}${count}${manifest.slice(at + found[0].length)}`)
}
