/** The command line of a process on this machine. */
import * as E from 'fp-ts/lib/Either.js'
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { trySystemCall } from '#io/os/system-error.ts'

/** Returns the process's arguments, separated by spaces; undefined when there is no such process. */
export const commandLineOfPid = (pid: number): string | undefined => {
  const file =
    process.platform === 'linux'
      ? trySystemCall(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8'))
      : undefined
  const text =
    file === undefined
      ? spawnSync('/bin/ps', ['-ww', '-o', 'args=', '-p', String(pid)], { encoding: 'utf8' }).stdout
      : E.isRight(file)
        ? file.right.replaceAll('\0', ' ')
        : ''
  return text.trim() === '' ? undefined : text.trim()
}
