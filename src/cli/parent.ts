/**
 * Detects that the shell which waits for this process was killed. `npx`, `npm run`, and the `system()`-like functions of
 * many languages start `sh -c TEXT`, and pass signals only to that shell. The shell exits without passing them on, and would orphan this
 * process.
 *
 * Source: npm @npmcli/run-script lib/signal-manager.js; dash src/eval.c, which starts the last command in a new process.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { commandLineOfPid } from '../client/process-table.ts'

const POLL_INTERVAL_MS = 500
const SHELL_WITH_COMMAND = /^(?:\S*\/)?(?:sh|dash|bash|zsh|ksh|ash|busybox sh) (?:-\S+ )*-\w*c (?<text>.*)$/s
/** Matches an `&` that starts a background job, but not `&&`, `>&` or `&>`. */
const IN_BACKGROUND = /(?<![&>])&(?![&>])/

/**
 * Whether the process with this command line is a shell that runs a `-c` command string and waits for each of its commands. Any other
 * parent may exit while this process keeps running: a terminal's shell, or a script that starts something in the background.
 */
export const isWaitingShell = (command: string): boolean => {
  const text = SHELL_WITH_COMMAND.exec(command)?.groups?.['text']
  return text !== undefined && !IN_BACKGROUND.test(text)
}

/** Resolves when the shell that waits for this process has exited; never when there is no such shell. */
export const awaitShellExit = async (signal: AbortSignal): Promise<void> => {
  const { ppid } = process
  if (!isWaitingShell(commandLineOfPid(ppid) ?? '')) return new Promise(() => undefined)
  while (!signal.aborted && process.ppid === ppid) await sleep(POLL_INTERVAL_MS, undefined, { ref: false })
}
