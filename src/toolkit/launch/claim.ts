/** Mutual exclusion of the starts of one cluster, which also holds while its monitors are starting, paused or killed. */
import { createHash } from 'node:crypto'
import { existsSync, realpathSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { basename, dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'

const REPLY_TIMEOUT_MS = 5000

const withoutLinks = (path: string): string =>
  existsSync(path) ? realpathSync(path) : join(withoutLinks(dirname(path)), basename(path))

const claimOf = (directory: string): string =>
  `\0monclave-${createHash('sha256').update(withoutLinks(directory)).digest('hex')}`

/**
 * Claims `directory`, which need not exist. Returns the function that releases it, or undefined if it is claimed already.
 *
 * The claim is a socket in the abstract namespace of Linux (unix(7)): it ends with its process, and is not copied with the directory.
 * Where there are no such sockets, every claim succeeds, and a running cluster is recognized only by its monitors and ports.
 */
export const claimDirectory = (directory: string): Promise<(() => void) | undefined> =>
  new Promise((resolve) => {
    const server = createServer((socket) =>
      socket.on('error', () => undefined).end(String(process.pid), () => socket.destroy()),
    ).unref()
    const release = (): void => void server.close()
    const path = claimOf(directory)
    server.on('error', ({ code }: NodeJS.ErrnoException) =>
      resolve(code === 'EADDRINUSE' ? undefined : release),
    )
    if (process.platform === 'linux') server.listen({ path, exclusive: true }, () => resolve(release))
    else resolve(release)
  })

/** The id of the process that has claimed this path, even if the directory is gone; `PID` if it does not tell. Undefined without a claim. */
export const claimantOf = (directory: string): Promise<string | undefined> =>
  new Promise((resolve) => {
    const socket = connect(claimOf(directory), () => {
      socket.setTimeout(REPLY_TIMEOUT_MS, () => socket.destroy())
      resolve(
        text(socket).then(
          (pid) => /^\d+$/.exec(pid)?.[0] ?? 'PID',
          () => 'PID',
        ),
      )
    }).on('error', () => resolve(undefined))
  })
