/** The entry point of `bin/monclave`. Each command has its own compiled code, because each runs other parts of the program. */
import { discardCompiledCode, runScript, saveCodeWhenQuiet } from '#daemon/compiled-script.ts'
import { inPackage } from '#io/package-path.ts'

const command = /^[a-z][a-z-]*$/.exec(process.argv[2] ?? '')?.[0] ?? 'help'

// A command that fails has run little of its code, and a mistyped one must leave no file.
process.once('exit', (code) => {
  if (code !== 0) discardCompiledCode()
})
const { main } = runScript(inPackage('dist/cli/monclave.cjs'), command) as {
  readonly main: () => Promise<unknown>
}
saveCodeWhenQuiet()

const failUnfinished = (): void => {
  process.stderr.write('monclave: the command has ended before it was finished\n')
  process.exitCode = 1
}
// Node.js exits with 0 when a pending promise is all that remains.
process.once('beforeExit', failUnfinished)
void main().then(() => process.off('beforeExit', failUnfinished))
