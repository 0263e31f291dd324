/** Starts client.py in a container on the hosts' network. */
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { WAIT_MS } from '../thrash/wait.ts'
import { imageOf } from './images.ts'

/** Sends a line, and returns the answer. Calls must not overlap. */
export type Client = (line: string) => Promise<unknown>

/** `confDirectory` has ceph.conf and the administrator's keyring. */
export const startClient = (mode: 'commands' | 'data', confDirectory: string): Client => {
  const child = spawn(
    'podman',
    [
      ...['run', '--interactive', '--network=host', `--volume=${confDirectory}:/etc/ceph:ro`],
      `--volume=${join(import.meta.dirname, 'client.py')}:/client.py:ro`,
      ...[imageOf('ceph', 18), 'python3', '/client.py', mode, '/etc/ceph/ceph.conf'],
    ],
    { stdio: ['pipe', 'pipe', 'inherit'] },
  )
  // The end of the output reports a client that has exited.
  child.stdin.on('error', () => undefined)
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  return async (line) => {
    child.stdin.write(`${line}\n`)
    const answer = await Promise.race([lines.next(), sleep(WAIT_MS, undefined, { ref: false })])
    if (answer === undefined) throw new Error(`the client for ${mode} has not answered for ${WAIT_MS} ms`)
    if (answer.done === true) throw new Error(`the client for ${mode} has exited`)
    return JSON.parse(answer.value) as unknown
  }
}
