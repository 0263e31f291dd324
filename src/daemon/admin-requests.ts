/** The admin socket of a running monitor: turns requests into events and returns the replies. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO, printErrno } from '#ceph/errno.ts'
import type { AdminReply } from '#io/admin/protocol.ts'
import { listenAdminSocket, type AdminError, type AdminSocket } from '#io/admin/socket.ts'
import { sharedMode } from '#io/os/file-mode.ts'
import { describeSystemError } from '#io/os/system-error.ts'
import { structuredFormat } from '#service/command/format.ts'
import type { ParsedCommand } from '#service/contract.ts'
import type { UnstampedEvent } from './event-queue.ts'
import { CUT_OFF, LIST_CUT_OFF } from './net/cut-off.ts'
import { replyIntoFile } from './output-file.ts'
import type { MonitorSetup } from './setup.ts'

/** The socket's mode before the umask is applied. Every user who can write to the socket can send commands. */
const SOCKET_MODE = 0o777

export class AdminRequests {
  private socket: AdminSocket | undefined
  private readonly pendingReplies = new Map<number, (reply: AdminReply) => void>()
  private nextId = 1
  private cutOffPeers: unknown = []

  /**
   * Opens the admin socket. A failure is only logged, as the monitor works without the socket. `cutOff` handles `monclave cut off`, which
   * affects only the messenger and so bypasses the core.
   */
  async listen(
    { options, logger }: Pick<MonitorSetup, 'options' | 'logger'>,
    post: (event: UnstampedEvent) => void,
    cutOff: (args: ReadonlyMap<string, unknown>) => AdminReply,
  ): Promise<void> {
    const path = options.string('admin_socket')
    if (path === '') return
    const mode = options.string('admin_socket_mode')
    const listening = await listenAdminSocket({
      path,
      mode: /^[0-7]+$/.test(mode) ? Number.parseInt(mode, 8) : sharedMode(SOCKET_MODE),
      onRequest: ({ prefix, format, args }) => {
        if (prefix === LIST_CUT_OFF)
          return Promise.resolve({ code: 0, text: '', data: Buffer.from(JSON.stringify(this.cutOffPeers)) })
        if (prefix === CUT_OFF) {
          const reply = cutOff(args)
          if (reply.code === 0) this.cutOffPeers = args.get('peers') ?? []
          return Promise.resolve(reply)
        }
        const run = (): Promise<AdminReply> =>
          new Promise((resolve) => {
            const id = this.nextId++
            this.pendingReplies.set(id, resolve)
            post({ _tag: 'AdminRequest', id, command: toParsedCommand(prefix, format, args) })
          })
        // After `log flush`, `log dump` or `log reopen` the client expects the file to be complete.
        const execute = prefix.startsWith('log ') ? () => run().finally(logger.flush) : run
        const requestedPath = args.get('output-file')
        return typeof requestedPath === 'string' && requestedPath !== ''
          ? replyIntoFile(options, { requestedPath, format }, execute)
          : execute()
      },
    })()
    if (E.isRight(listening)) this.socket = listening.right
    else
      logger.error(
        `unable to listen on the admin socket '${path}': ${describeAdminError(listening.left)}; continuing without it\n`,
      )
  }

  reply(id: number, reply: AdminReply): void {
    this.pendingReplies.get(id)?.(reply)
    this.pendingReplies.delete(id)
  }

  async close(): Promise<void> {
    if (this.socket !== undefined) await this.socket.close()
  }
}

const toParsedCommand = (
  prefix: string,
  format: string,
  fields: ReadonlyMap<string, unknown>,
): ParsedCommand => ({
  prefix,
  fields,
  format: structuredFormat(format) ?? 'json-pretty',
  ...(format === '' ? {} : { formatName: format }),
  input: Buffer.alloc(0),
  text: prefix,
})

const describeAdminError = (error: AdminError): string =>
  error._tag === 'AdminSocketInUse' ? printErrno(ERRNO.EADDRINUSE) : describeSystemError(error.cause)
