/** Runs one case with a given monitor in network, mount and process namespaces of its own, and reports its outcome. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createWriteStream, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Implementation } from '../harness/real/quorum-cluster.ts'
import type { Outcome, Result } from './results.ts'
import type { Runnable, Suite } from './suite.ts'

/** The case also ends if this program is killed. */
const UNSHARE = [
  '--pdeathsig',
  'KILL',
  'unshare',
  '--net',
  '--mount',
  '--pid',
  '--fork',
  '--mount-proc',
  '--kill-child',
]
/** The exit code of a case whose host or cluster could not be set up. */
const NO_CLUSTER = 91

/** `directory` keeps the output as `log`. */
export const runCase = async (
  suite: Suite,
  qaCase: Runnable,
  as: Implementation,
  directory: string,
): Promise<Result> => {
  rmSync(directory, { recursive: true, force: true })
  mkdirSync(directory, { recursive: true })
  const { command, env } = qaCase.launch(as, directory)
  const began = performance.now()
  const file = join(directory, 'log')
  const log = createWriteStream(file)
  const child = spawn('setpriv', [...UNSHARE, ...command], {
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: Math.ceil(suite.timeoutSeconds * 1000),
    killSignal: 'SIGKILL',
  })
  child.stdout.pipe(log, { end: false })
  child.stderr.pipe(log, { end: false })
  await once(child, 'close')
  await once(log.end(), 'close')
  const outcome = (): Outcome => {
    if (child.killed) return 'timeout'
    if (child.exitCode === 0) return 'passed'
    if (child.exitCode === NO_CLUSTER) return 'no cluster'
    const difference = as === 'ours' ? suite.differences[qaCase.name] : undefined
    return difference?.log.test(readFileSync(file, 'utf8')) === true ? 'differs' : 'failed'
  }
  return { outcome: outcome(), seconds: (performance.now() - began) / 1000 }
}
