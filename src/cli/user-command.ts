/** The command that `monclave run -- COMMAND` runs beside its cluster. */
import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { constants } from 'node:os'
import { delimiter, join } from 'node:path'
import { hasExited } from '../launch/child-process.ts'
import { sharesGroup, signalTrees } from '../launch/process-tree.ts'
import { killOnExit } from '../launch/watchdog.ts'
import { describeSystemError } from '../node/os/system-error.ts'

export interface UserCommand {
  /** Resolves with the command's exit code, as a shell would report it. */
  readonly ended: Promise<number>
  /** Forwards the signal to the command, unless the command has already received it: a second signal would interrupt its clean-up. */
  readonly stop: (signal: 'SIGINT' | 'SIGTERM') => Promise<void>
  /** Kills the command and its descendants. */
  readonly kill: () => void
}

// The exit codes that shells use.
const EXIT_NOT_FOUND = 127
const EXIT_CANNOT_EXECUTE = 126
const EXIT_SIGNAL_BASE = 128

const isInPath = (program: string): boolean =>
  program.includes('/') ||
  (process.env['PATH'] ?? '').split(delimiter).some((directory) => existsSync(join(directory, program)))

/**
 * Starts an idle shell in this process group, to detect signals that are sent to the whole group, as a terminal sends Ctrl-C. Node.js
 * does not report whether a signal was sent to the group or to this process alone. The returned function stops the shell, and resolves with
 * whether a signal had already killed it.
 */
const watchOwnGroup = (): (() => Promise<boolean>) => {
  const shell = spawn('/bin/sh', ['-c', 'read -r line; exit 0'], { stdio: ['pipe', 'ignore', 'ignore'] })
  const wasSignalled = new Promise<boolean>((resolve) => {
    shell.once('error', () => resolve(false))
    shell.once('exit', (code) => resolve(code !== 0))
  })
  return () => {
    shell.stdin.destroy()
    return wasSignalled
  }
}

/** Starts the command in this terminal and process group. `variables` change its environment; an undefined value removes the variable. */
export const startUserCommand = (
  [program = '', ...args]: readonly string[],
  variables: Readonly<Record<string, string | undefined>>,
  print: (text: string) => void,
): UserCommand => {
  const endWatch = watchOwnGroup()
  const child = spawn(program, args, { stdio: 'inherit', env: { ...process.env, ...variables } })
  killOnExit(child)
  const ended = new Promise<number>((resolve) => {
    child.once('error', (error: NodeJS.ErrnoException) => {
      // EACCES is also reported for a program that does not exist, when PATH contains a directory that this user may not read.
      const isHidden = error.code === 'EACCES' && !isInPath(program)
      const why = isHidden
        ? 'No such file in the directories of PATH that can be read'
        : describeSystemError(error)
      print(`${program} cannot be started: ${why}`)
      resolve(error.code === 'ENOENT' || isHidden ? EXIT_NOT_FOUND : EXIT_CANNOT_EXECUTE)
    })
    child.once('exit', (code, signal) => {
      resolve(code ?? EXIT_SIGNAL_BASE + (signal === null ? 0 : constants.signals[signal]))
    })
  })
  const signalAll = (signal: NodeJS.Signals): void => {
    if (child.pid !== undefined && !hasExited(child)) signalTrees([child.pid], signal)
  }
  return {
    ended: ended.then((code) => endWatch().then(() => code)),
    stop: async (signal) => {
      // A signal to this process group has already reached the command, unless the command has left the group, as `timeout` does.
      if ((await endWatch()) && sharesGroup(child.pid ?? 0)) return
      // A shell that gets SIGINT waits for its current command, so the descendants need the signal too.
      if (signal === 'SIGINT') signalAll(signal)
      else child.kill(signal)
    },
    kill: () => signalAll('SIGKILL'),
  }
}
