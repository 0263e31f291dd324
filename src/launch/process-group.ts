/**
 * Watches the processes of one cluster and stops them together, in order. When a process exits unexpectedly, the end of its
 * log is shown and the other processes continue.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import * as E from 'fp-ts/lib/Either.js'
import { trySystemCall } from '../node/os/system-error.ts'
import { hasExited, stopProcess, type Child } from './child-process.ts'

interface Member {
  /** The entity name, such as `mon.a`. */
  readonly name: string
  readonly log: string
  readonly child: Child
}

/**
 * The order in which the kinds of daemons stop, and how long each may take: a daemon stops before the daemons that it depends on. A
 * metadata server notifies the monitors at once that it is stopping and then waits five seconds for one of its own threads;
 * everything that it has acknowledged is in its journal.
 */
const STOP_ORDER = [
  ['rgw', 1000],
  ['mds', 3000],
  ['osd', 10_000],
  ['mgr', 10_000],
  ['mon', 10_000],
] as const
/** Lines to show from the log of a process that has exited. */
const EXIT_LOG_LINES = 5
const TAIL_BYTES = 65_536
/**
 * Log lines that mark a crash. After such a line, Ceph's daemons log thousands of lines about earlier events. The first pattern is the most
 * informative.
 */
const CRASH_PATTERNS = [/FAILED ceph_assert/, /\*\*\* Caught signal/]

export class ProcessGroup {
  private readonly print: (text: string) => void
  private readonly members: Member[] = []
  private stopping = false

  constructor(print: (text: string) => void) {
    this.print = print
  }

  isStopping(): boolean {
    return this.stopping
  }

  /** Adds a process that is expected to exit by itself; resolves with whether it succeeded. */
  run(member: Member): Promise<boolean> {
    this.track(member)
    return new Promise((resolve) => {
      member.child.once('error', () => resolve(false))
      member.child.once('exit', (code) => resolve(code === 0))
    })
  }

  /** Adds a process that is expected to keep running. */
  add(member: Member): void {
    const { name, log, child } = member
    this.track(member)
    child.once('error', (error) => this.print(`${name} cannot be started: ${error.message}`))
    child.once('exit', (code, signal) => {
      if (this.stopping) return
      this.print(`${name} has exited (${signal ?? `exit code ${code ?? ''}`}); from ${log}:`)
      for (const line of exitLogLines(log)) this.print(`  ${line}`)
      this.print(`The others continue. To restart ${name}: press Ctrl-C and run the same command again.`)
    })
  }

  private track(member: Member): void {
    this.members.push(member)
    // Kill a process that was still being started when the group was stopped.
    if (this.stopping) member.child.kill('SIGKILL')
  }

  /** The running processes of a kind, such as `mon`. */
  running(kind: string): readonly Member[] {
    return this.members.filter(({ name, child }) => kindOf(name) === kind && !hasExited(child))
  }

  async stop(): Promise<void> {
    this.stopping = true
    for (const [kind, timeoutMs] of STOP_ORDER)
      await Promise.all(this.running(kind).map(({ child }) => stopProcess(child, timeoutMs)))
  }

  /** Kills all processes except those of `exceptKind`. */
  killAll(exceptKind?: string): void {
    for (const { name, child } of this.members) if (kindOf(name) !== exceptKind) child.kill('SIGKILL')
  }
}

const kindOf = (name: string): string => name.split('.', 1)[0] ?? ''

/** The lines of a log that show why its process exited: the lines from the crash message on, or else the last lines. */
export const exitLogLines = (path: string): readonly string[] => {
  const text = trySystemCall(() => {
    const fd = openSync(path, 'r')
    try {
      const { size } = fstatSync(fd)
      const bytes = Buffer.alloc(Math.min(size, TAIL_BYTES))
      readSync(fd, bytes, 0, bytes.length, size - bytes.length)
      return bytes.toString()
    } finally {
      closeSync(fd)
    }
  })
  if (E.isLeft(text)) return [text.left]
  const lines = text.right.split('\n').filter((line) => line !== '')
  const crashIndex = CRASH_PATTERNS.map((pattern) => lines.findLastIndex((line) => pattern.test(line))).find(
    (at) => at >= 0,
  )
  return crashIndex === undefined
    ? lines.slice(-EXIT_LOG_LINES)
    : lines.slice(crashIndex, crashIndex + EXIT_LOG_LINES)
}
