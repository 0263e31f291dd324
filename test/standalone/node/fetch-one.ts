/**
 * Prints what `fetchUrl` returns for the URL in the arguments. It runs as a separate process, because Node.js reads certificates at its
 * start.
 */
import * as E from 'fp-ts/lib/Either.js'
import { fetchUrl } from '../../../src/node/download/download.ts'

const fetched = await fetchUrl(process.argv[2] ?? '')
process.stdout.write(E.isRight(fetched) ? fetched.right : fetched.left)
