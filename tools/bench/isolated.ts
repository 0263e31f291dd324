/** Runs the cases of a benchmark as programs in namespaces of their own, several at a time. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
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

/** Returns the output of a TypeScript program. If it fails, keeps its files, sets the exit code to 1, and returns undefined. */
export const runIsolated = async (
  args: readonly string[],
  timeoutMs: number,
): Promise<string | undefined> => {
  const directory = await mkdtemp(join(tmpdir(), 'bench-'))
  // With the signal, the cluster also ends if this process is killed.
  const child = spawn(
    'setpriv',
    ['--pdeathsig=KILL', 'unshare', ...ISOLATED, process.execPath, '--import=tsx', ...args],
    {
      stdio: ['ignore', 'pipe', 'inherit'],
      env: { ...process.env, TMPDIR: directory },
      timeout: timeoutMs,
      killSignal: 'SIGKILL',
    },
  )
  const [output] = await Promise.all([text(child.stdout), once(child, 'exit')])
  if (child.exitCode === 0) {
    await rm(directory, { recursive: true, maxRetries: 3 })
    return output
  }
  process.stderr.write(
    `${args.join(' ')} has failed with ${child.signalCode ?? child.exitCode}; its logs are in ${directory}\n`,
  )
  process.exitCode = 1
  return undefined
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
