/**
 * Prints what `fetchUrl` returns for each URL in the arguments. It runs as a separate process, because Node.js reads certificates at its
 * start.
 */
import * as E from 'fp-ts/lib/Either.js'
import { fetchUrl } from '#io/download/download.ts'

for (const url of process.argv.slice(2)) {
  const fetched = await fetchUrl(url)
  process.stdout.write(E.isRight(fetched) ? fetched.right : fetched.left)
}
