/**
 * Rewrites the command line that tools see to `ceph-mon -i a`, without Node.js, its options and the script. `pidof` compares the first
 * argument, not the name of the process. `process.title` would join all arguments into one.
 *
 * Source: proc_pid_cmdline(5); proc_pid_stat(5), field `arg_start`.
 */
import { closeSync, openSync, readFileSync, readSync, writeSync } from 'node:fs'
import { trySystemCall } from './system-error.ts'

/** The index of `arg_start` among the fields of /proc/self/stat that follow the process name. */
const ARG_START = 45

/**
 * Sets the visible command line to `program` and the last `argumentCount` arguments. Node.js keeps its own copy of the arguments. If the
 * change is not possible, as after the process has switched users, the command line stays unchanged.
 */
export const setVisibleCommandLine = (program: string, argumentCount: number): void =>
  void trySystemCall(() => {
    const originalBytes = readFileSync('/proc/self/cmdline')
    const args = originalBytes.toString('latin1').split('\0').slice(0, -1)
    const commandLine = `${[program, ...args.slice(args.length - argumentCount)].join('\0')}\0`
    if (commandLine.length > originalBytes.length) return
    const stat = readFileSync('/proc/self/stat', 'latin1')
    const address = Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[ARG_START])
    const memory = openSync('/proc/self/mem', 'r+')
    try {
      const bytesAtAddress = Buffer.alloc(originalBytes.length)
      readSync(memory, bytesAtAddress, 0, bytesAtAddress.length, address)
      if (bytesAtAddress.equals(originalBytes))
        writeSync(memory, commandLine.padEnd(originalBytes.length, '\0'), address, 'latin1')
    } finally {
      closeSync(memory)
    }
  })
