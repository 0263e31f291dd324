/** Starts and stops child processes that must not outlive this process. Each child runs in its own session. */
import * as E from 'fp-ts/lib/Either.js'
import { spawn, spawnSync, type ChildProcess, type StdioOptions } from 'node:child_process'
import { withoutOverrides } from '../environment.ts'
import { killOnExit } from './watchdog.ts'

// Makes the kernel kill a child when this process exits. `setpriv` is part of util-linux. Other versions of the program lack the option,
// and systems other than Linux lack the program.
const PDEATHSIG_PREFIX: readonly string[] = ['setpriv', '--pdeathsig', 'KILL']

let hasPdeathsig: boolean | undefined

/** The interface for watching and stopping a process; a monitor in a thread implements it too. */
export interface Child {
  /** Undefined when the process could not be started. */
  readonly pid?: number | undefined
  readonly exitCode: number | null
  readonly signalCode: NodeJS.Signals | null
  readonly kill: (signal: NodeJS.Signals) => boolean
  once(event: 'error', listener: (error: Error) => void): unknown
  once(event: 'exit', listener: (code: number | null, signal: NodeJS.Signals | null) => void): unknown
}

/**
 * The environment of a child process. A monitor runs with the same Node.js as this process. NODE_EXTRA_CA_CERTS is removed:
 * some releases of Node.js take longer to read those certificates than for the rest of their start, and a monitor whose RocksDB is
 * already on this machine does not need them.
 */
const childEnvironment = (): NodeJS.ProcessEnv => ({
  ...process.env,
  ...withoutOverrides(process.env),
  CEPH_CONF: undefined,
  // A monitor must not report to systemd in the name of the service that runs the test.
  NOTIFY_SOCKET: undefined,
  NODE_EXTRA_CA_CERTS: undefined,
  MONCLAVE_NODE: process.execPath,
})

interface ProcessOptions {
  readonly cwd?: string
  /** Changes to `childEnvironment`; an undefined value removes the variable. */
  readonly variables?: NodeJS.ProcessEnv
}

/** Starts `command` in a session of its own, so that Ctrl-C at the terminal reaches only this process. */
export const startDetached = (
  command: readonly string[],
  stdio: StdioOptions,
  { cwd, variables }: ProcessOptions = {},
): ChildProcess => {
  const [program = '', ...args] = command
  return spawn(program, args, { stdio, cwd, detached: true, env: { ...childEnvironment(), ...variables } })
}

/** Like `startDetached`; `command` is also killed when this process exits without stopping it: by the kernel, or else by the watchdog. */
export const startProcess = (
  command: readonly string[],
  stdio: StdioOptions,
  options: ProcessOptions = {},
): ChildProcess => {
  hasPdeathsig ??= spawnSync(PDEATHSIG_PREFIX[0] ?? '', [...PDEATHSIG_PREFIX.slice(1), 'true']).status === 0
  const child = startDetached(hasPdeathsig ? [...PDEATHSIG_PREFIX, ...command] : command, stdio, options)
  if (!hasPdeathsig) killOnExit(child)
  return child
}

/** Runs a command and returns its output, which `onOutput` also gets as it arrives. Errors: what it has written to stderr. */
export const runForOutput = (
  command: readonly string[],
  options: ProcessOptions = {},
  onOutput?: (text: string) => void,
): Promise<E.Either<string, string>> =>
  new Promise((resolve) => {
    const child = startProcess(command, ['ignore', 'pipe', 'pipe'], options)
    let [output, errors] = ['', '']
    child.stdout?.on('data', (chunk: Buffer) => {
      output += chunk.toString()
      onOutput?.(chunk.toString())
    })
    child.stderr?.on('data', (chunk: Buffer) => (errors += chunk.toString()))
    child.once('error', ({ message }) => resolve(E.left(message)))
    child.once('close', (code, signal) => {
      const why = errors.trim() || `${command.join(' ')} has failed (${signal ?? `exit code ${code ?? ''}`})`
      resolve(code === 0 ? E.right(output) : E.left(why))
    })
  })

export const hasExited = (child: Child): boolean =>
  child.exitCode !== null || child.signalCode !== null || child.pid === undefined

/** Stops a process and waits for it; a process that has not exited `timeoutMs` after `signal` is killed. */
export const stopProcess = async (
  child: Child,
  timeoutMs = 10_000,
  signal: NodeJS.Signals = 'SIGTERM',
): Promise<void> => {
  if (hasExited(child)) return
  const exited = new Promise((resolve) => void child.once('exit', resolve))
  child.kill(signal)
  const killTimer = setTimeout(() => child.kill('SIGKILL'), timeoutMs)
  await exited
  clearTimeout(killTimer)
}
