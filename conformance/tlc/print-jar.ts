/** Prints the path of TLC's jar, which is downloaded if necessary. */
import * as E from 'fp-ts/lib/Either.js'
import { tla2toolsJar } from './fetch-tla2tools.ts'

const jar = await tla2toolsJar()
if (E.isRight(jar)) process.stdout.write(`${jar.right}\n`)
else {
  process.stderr.write(`${jar.left}\n`)
  process.exitCode = 1
}
