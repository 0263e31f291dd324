/** The command that `monclave run -- COMMAND` runs beside its cluster. */
import { spawn, type ChildProcess } from 'node:child_process'
import { existsSync } from 'node:fs'
import { constants } from 'node:os'
import { delimiter, join } from 'node:path'
import { describeSystemError } from '../node/os/system-error.ts'

interface UserCommand {
  /** Its exit code, as a shell gives it. */
  readonly ended: Promise<number>
  readonly child: ChildProcess
}

// As in shells.
const NOT_FOUND = 127
const NOT_STARTED = 126
const SIGNALLED = 128

const isInPath = (program: string): boolean =>
  program.includes('/') ||
  (process.env['PATH'] ?? '').split(delimiter).some((directory) => existsSync(join(directory, program)))

/** Starts it in this terminal, with further environment variables. */
export const startUserCommand = (
  [program = '', ...args]: readonly string[],
  variables: Readonly<Record<string, string>>,
  say: (text: string) => void,
): UserCommand => {
  const child = spawn(program, args, { stdio: 'inherit', env: { ...process.env, ...variables } })
  const ended = new Promise<number>((resolve) => {
    child.once('error', (error: NodeJS.ErrnoException) => {
      // Also the error for a program that does not exist, when PATH names a directory that this user may not read.
      const isHidden = error.code === 'EACCES' && !isInPath(program)
      const why = isHidden
        ? 'No such file in the directories of PATH that can be read'
        : describeSystemError(error)
      say(`${program} cannot be started: ${why}`)
      resolve(error.code === 'ENOENT' || isHidden ? NOT_FOUND : NOT_STARTED)
    })
    child.once('exit', (code, signal) => {
      resolve(code ?? SIGNALLED + (signal === null ? 0 : constants.signals[signal]))
    })
  })
  return { child, ended }
}
