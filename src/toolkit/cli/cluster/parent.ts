/**
 * Detects that a program which waits for this process was killed. `npx`, `npm run`, and the `system()`-like functions of
 * many languages start `sh -c TEXT`, and pass signals only to that shell. The shell exits without passing them on, and would orphan this
 * process. SIGKILL does not even reach the shell.
 *
 * Source: npm @npmcli/run-script lib/signal-manager.js; dash src/eval.c, which starts the last command in a new process.
 */
import { basename } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { commandLineOfPid } from '#toolkit/client/process-table.ts'
import { parentOf } from '#toolkit/launch/process/process-tree.ts'

const POLL_INTERVAL_MS = 500
const SHELL_WITH_COMMAND = /^(?:\S*\/)?(?:sh|dash|bash|zsh|ksh|ash|busybox sh) (?:-\S+ )*-\w*c (?<text>.*)$/s
/** Matches an `&` that starts a background job, but not `&&`, `>&` or `&>`. */
const IN_BACKGROUND = /(?<![&>])&(?![&>])/
const QUOTED = /'[^']*'|"(?:[^"\\]|\\.)*"|\\./gs
/** Programs that wait for each process that they start. npm replaces its command line by one such as `npm exec monclave`. */
const RUNNER = /^(?:np[mx]|pnp[mx]|yarn|make|timeout)(?:-cli|-[\d.]+)?(?:\.[cm]?js)?$/

/**
 * Whether the process with this command line is a shell that runs a `-c` command string and waits for each of its commands. Any other
 * parent may exit while this process keeps running: a terminal's shell, or a script that starts something in the background.
 */
export const isWaitingShell = (command: string): boolean => {
  const text = SHELL_WITH_COMMAND.exec(command)?.groups?.['text']
  return text !== undefined && !IN_BACKGROUND.test(text.replace(QUOTED, ''))
}

export const isRunner = (command: string): boolean => {
  const [program = '', ...args] = command.split(' ').filter((word) => !word.startsWith('-'))
  // The path of a script may have blanks.
  const names =
    basename(program) === 'node' ? [args[0], args.find((word) => /\.[cm]?js$/.test(word))] : [program]
  return names.some((name = '') => RUNNER.test(basename(name)))
}

/** The parent, its parent and so on, as long as each waits for its child. */
export const waitingAncestors = (pid = process.pid): readonly number[] => {
  const parent = parentOf(pid) ?? 0
  const command = (parent > 0 ? commandLineOfPid(parent) : undefined) ?? ''
  return isWaitingShell(command) || isRunner(command) ? [parent, ...waitingAncestors(parent)] : []
}

/** Resolves when one of `waitingAncestors` has exited, which gives its child another parent; never if there are none. */
export const awaitAncestorExit = async (ancestors: readonly number[], signal: AbortSignal): Promise<void> => {
  // A parent that cannot be read now, as for lack of descriptors, has not exited for that reason.
  const isIntact = (): boolean =>
    ancestors.every((pid, i) => (parentOf(ancestors[i - 1] ?? process.pid) ?? pid) === pid)
  while (!signal.aborted && isIntact()) await sleep(POLL_INTERVAL_MS, undefined, { ref: false })
  if (signal.aborted) await new Promise(() => undefined)
}
