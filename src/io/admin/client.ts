/** Client of the admin socket. */
import * as TE from 'fp-ts/lib/TaskEither.js'
import { connect } from 'node:net'
import { extractReplyPayload } from './protocol.ts'

type AdminClientError = {
  readonly _tag: 'AdminSocketUnreachable'
  readonly path: string
  readonly cause: Error
}

/** How long to wait for a reply. */
const REPLY_TIMEOUT_MS = 30_000

/** Tells a process that hangs, or that may not be asked, from one that does not run. The kernel still accepts connections for one that hangs. */
export const describeSilence = (path: string): Promise<'does not reply' | 'not running'> =>
  new Promise((resolve) => {
    const socket = connect(path, () => socket.destroy())
    socket.once('error', ({ code }: NodeJS.ErrnoException) =>
      resolve(code === 'ENOENT' || code === 'ECONNREFUSED' ? 'not running' : 'does not reply'),
    )
    socket.once('close', () => resolve('does not reply'))
  })

/** Sends `request` to the admin socket at `path`; returns the reply's payload. */
export const queryAdminSocket = (
  path: string,
  request: Readonly<Record<string, unknown>>,
  timeoutMs = REPLY_TIMEOUT_MS,
): TE.TaskEither<AdminClientError, Buffer> =>
  TE.tryCatch(
    () =>
      new Promise<Buffer>((resolve, reject) => {
        const chunks: Buffer[] = []
        const socket = connect(path, () => socket.write(`${JSON.stringify(request)}\0`))
        socket.setTimeout(timeoutMs, () => socket.destroy(new Error('no reply in time')))
        socket.on('data', (chunk: Buffer) => chunks.push(chunk))
        socket.once('error', reject)
        socket.once('close', () => {
          const reply = extractReplyPayload(Buffer.concat(chunks))
          if (reply === undefined) reject(new Error('closed before the reply was complete'))
          else resolve(reply)
        })
      }),
    (cause) => ({
      _tag: 'AdminSocketUnreachable',
      path,
      cause: cause instanceof Error ? cause : new Error(String(cause)),
    }),
  )
