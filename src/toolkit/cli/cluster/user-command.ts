/** The command that `monclave run -- COMMAND` runs beside its cluster. */
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { isInstalled } from '#toolkit/launch/ceph/ceph-programs.ts'
import { setTimeout as sleep } from 'node:timers/promises'
import { convertProcessSignalToExitCode } from 'node:util'
import { awakeMs } from '#io/os/clock.ts'
import { describeSystemError } from '#io/os/system-error.ts'
import { PYTHON } from '#toolkit/launch/ceph/ceph-root.ts'
import { hasExited } from '#toolkit/launch/process/child-process.ts'
import {
  killRun,
  processesOfRun,
  RUN_VARIABLE,
  sharesGroup,
  signalTrees,
} from '#toolkit/launch/process/process-tree.ts'
import { killOnExit, killRunOnExit } from '#toolkit/launch/process/watchdog.ts'

export interface UserCommand {
  /** Resolves with the command's exit code, as a shell would report it, when the processes that it has left are gone too. */
  readonly ended: Promise<number>
  /** Forwards the signal to the command, unless the command has already received it: a second signal would interrupt its clean-up. */
  readonly stop: (signal: 'SIGINT' | 'SIGTERM') => Promise<void>
  /** Kills the command and all that it has started. */
  readonly kill: () => void
}

// The exit codes that shells use.
const EXIT_NOT_FOUND = 127
const EXIT_CANNOT_EXECUTE = 126

/** How long the processes that a command has left may take to end by themselves, as `tee` does, and then after SIGTERM. */
const LEFTOVER_WAIT_MS = 1000
const LEFTOVER_TERM_MS = 5000
const POLL_MS = 50

const stopLeftovers = async (id: string, print: (text: string) => void): Promise<void> => {
  const remainingAfter = async (waitMs: number): Promise<readonly number[]> => {
    const deadlineMs = awakeMs() + waitMs
    for (;;) {
      const pids = processesOfRun(id)
      if (pids.length === 0 || awakeMs() >= deadlineMs) return pids
      await sleep(POLL_MS)
    }
  }
  const pids = await remainingAfter(LEFTOVER_WAIT_MS)
  if (pids.length === 0) return
  print(`stopping the processes that the command has left: ${pids.join(', ')}`)
  signalTrees(pids, 'SIGTERM')
  await remainingAfter(LEFTOVER_TERM_MS)
  killRun(id)
}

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
  const id = randomUUID()
  const runs = `${process.env[RUN_VARIABLE] ?? ''} ${id}`.trim()
  const onStopped = killRunOnExit(id)
  const child = spawn(program, args, {
    stdio: 'inherit',
    env: { ...process.env, ...variables, [RUN_VARIABLE]: runs },
  })
  killOnExit(child)
  const ended = new Promise<number>((resolve) => {
    child.once('error', (error: NodeJS.ErrnoException) => {
      // EACCES is also reported for a program that does not exist, when PATH contains a directory that this user may not read.
      const isHidden = error.code === 'EACCES' && !(program.includes('/') || isInstalled(program))
      const why = isHidden
        ? 'No such file in the directories of PATH that can be read'
        : describeSystemError(error)
      print(`${program} cannot be started: ${why}`)
      if (program === PYTHON)
        print('it comes with a fetched release: see monclave fetch --ceph, and pass --release')
      resolve(error.code === 'ENOENT' || isHidden ? EXIT_NOT_FOUND : EXIT_CANNOT_EXECUTE)
    })
    child.once('exit', (code, signal) => {
      resolve(code ?? convertProcessSignalToExitCode(signal ?? 'SIGKILL'))
    })
  })
  const signalAll = (signal: NodeJS.Signals): void => {
    if (child.pid !== undefined && !hasExited(child)) signalTrees([child.pid], signal)
  }
  return {
    ended: ended.then(async (code) => {
      await Promise.all([endWatch(), stopLeftovers(id, print)])
      onStopped()
      return code
    }),
    stop: async (signal) => {
      // A signal to this process group has already reached the command, unless the command has left the group, as `timeout` does.
      if ((await endWatch()) && sharesGroup(child.pid ?? 0)) return
      // A shell that gets SIGINT waits for its current command, so the descendants need the signal too.
      if (signal === 'SIGINT') signalAll(signal)
      else child.kill(signal)
    },
    kill: () => {
      signalAll('SIGKILL')
      killRun(id)
    },
  }
}
