/** The entry point of `bin/ceph-mon`. It is built as a CommonJS script, which Node.js starts faster than an ES module. */
import { reportExit } from '#io/os/daemonize.ts'
import { saveCodeWhenQuiet } from '../compiled-script.ts'
import { nameProcess } from '#io/os/process-name.ts'
import { setVisibleCommandLine } from '#io/os/command-line.ts'
import { exitAtOnce } from '#io/os/exit-at-once.ts'
import { sizeThreadPool } from '#io/os/thread-pool.ts'
import { loadProgram } from './load-program.ts'
import { openLastPorts } from './open-last-ports.ts'

const FORCED_EXIT_DELAY_MS = 500

sizeThreadPool()
process.once('exit', reportExit)

const main = async (argv: readonly string[]): Promise<number> => {
  const earlyPorts = await openLastPorts(argv, process.env)
  setVisibleCommandLine('ceph-mon', argv.length)
  return loadProgram().cephMon(argv, process.env, {
    earlyPorts,
    onRunning: saveCodeWhenQuiet,
    onSignals: () => nameProcess('ceph-mon'),
  })
}

void main(process.argv.slice(2)).then((code) => {
  process.exitCode = code
  // Fires only if something keeps the process alive, such as a write to a blocked log.
  setTimeout(() => {
    reportExit(code)
    exitAtOnce(code)
  }, FORCED_EXIT_DELAY_MS).unref()
})
