/** Lets a process exit with its parent process, even when it is stopped (SIGSTOP) at that time. */
import { loadLibrary } from './ffi.ts'

const PR_SET_PDEATHSIG = 1
const SIGCONT = 18

/**
 * Makes Linux send SIGCONT to this process when its parent exits, so that the process can detect the exit. No effect on other systems.
 * Source: prctl(2).
 */
export const wakeOnParentExit = (): void => {
  if (process.platform !== 'linux') return
  const prctl: (option: number, signal: number) => number = loadLibrary(null).func('prctl', 'int', [
    'int',
    'unsigned long',
  ])
  prctl(PR_SET_PDEATHSIG, SIGCONT)
}
