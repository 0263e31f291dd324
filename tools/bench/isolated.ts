/** Runs the cases of a benchmark as programs in namespaces of their own, several at a time. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { ISOLATED } from '../harness/real/network.ts'

/** What a benchmark needs, and a command that succeeds if the machine has it. */
export type Need = readonly [what: string, program: string, ...args: string[]]

export const NETWORK_NEEDS: readonly Need[] = [
  ['root, with the right to create namespaces (unshare)', 'unshare', ...ISOLATED, 'true'],
  ["ip (Debian's iproute2) and veth devices", 'unshare', '--net', 'ip', 'link', 'add', 'type', 'veth'],
  ["nft (Debian's nftables)", 'unshare', '--net', 'nft', 'add table ip faults'],
]

/** Whether all needs are met; if not, prints the first that is missing. */
export const checkNeeds = (subject: string, needs: readonly Need[]): boolean => {
  const missing = needs.find(([, program, ...args]) => spawnSync(program, args).status !== 0)
  if (missing !== undefined) process.stderr.write(`${subject} was NOT MEASURED: it needs ${missing[0]}\n`)
  return missing === undefined
}

export interface Isolated {
  /** Sends an empty line, and returns the next line of the output; undefined if the program has ended. */
  readonly ask: () => Promise<string | undefined>
  /** Closes the input, and waits for the program's end. If it has failed, keeps its files, sets the exit code to 1, and returns false. */
  readonly end: () => Promise<boolean>
}

/** Starts a TypeScript program, which is killed if a reply or its end takes longer than the timeout. */
export const startIsolated = async (args: readonly string[], timeoutMs: number): Promise<Isolated> => {
  const directory = await mkdtemp(join(tmpdir(), 'bench-'))
  // With the signal, the cluster also ends if this process is killed.
  const child = spawn('setpriv', ['--pdeathsig=KILL', 'unshare', ...ISOLATED, process.execPath, ...args], {
    stdio: ['pipe', 'pipe', 'inherit'],
    env: { ...process.env, TMPDIR: directory },
  })
  const exited = once(child, 'exit')
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  // A write to a program that has ended fails; `end` reports why it has ended.
  child.stdin.on('error', () => child.kill('SIGKILL'))
  const inTime = <A>(task: Promise<A>): Promise<A> => {
    const timer = setTimeout(() => child.kill('SIGKILL'), timeoutMs)
    return task.finally(() => clearTimeout(timer))
  }
  return {
    ask: async () => {
      child.stdin.write('\n')
      const line = await inTime(lines.next())
      return line.done === true ? undefined : line.value
    },
    end: async () => {
      child.stdin.end()
      await inTime(exited)
      if (child.exitCode === 0) await rm(directory, { recursive: true, maxRetries: 3 })
      else {
        process.stderr.write(
          `${args.join(' ')} has failed with ${child.signalCode ?? child.exitCode}; its logs are in ${directory}\n`,
        )
        process.exitCode = 1
      }
      return child.exitCode === 0
    },
  }
}

/** Returns the one line that a program prints; undefined after a failure. */
export const runIsolated = async (
  args: readonly string[],
  timeoutMs: number,
): Promise<string | undefined> => {
  const { ask, end } = await startIsolated(args, timeoutMs)
  const line = await ask()
  return (await end()) ? line : undefined
}

export const forEachConcurrently = async <A>(
  items: readonly A[],
  jobs: number,
  run: (item: A, index: number) => Promise<void>,
): Promise<void> => {
  const queue = items.entries()
  const work = async (): Promise<void> => {
    for (const [index, item] of queue) await run(item, index)
  }
  await Promise.all(Array.from({ length: jobs }, work))
}
