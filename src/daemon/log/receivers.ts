/**
 * Sends log lines as datagrams to syslog, journald, and Graylog at one or more addresses.
 *
 * Grammar: syslog    `<PRIORITY>Dec  1 12:00:00 ceph-mon: TEXT`, in local time
 *          journald  `FIELD=VALUE` lines; a value contains no newlines
 *          Graylog   GELF 1.1: JSON, compressed
 * Source: glibc misc/syslog.c; systemd's "Native Journal Protocol"; Graylog's "GELF via UDP".
 */
import * as E from 'fp-ts/lib/Either.js'
import { lookup } from 'node:dns/promises'
import { deflateSync } from 'node:zlib'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ERRNO, printErrno } from '#ceph/errno.ts'
import { awakeMs } from '#io/os/clock.ts'
import { sendTo, unixAddress } from '#io/os/datagram.ts'
import { describeSystemError } from '#io/os/system-error.ts'
import { LineWriter, type Output, type WriteResult } from './line-writer.ts'

/** The standard paths on Linux; tests use others. */
export const SOCKET_PATHS = { syslog: '/dev/log', journal: '/run/systemd/journal/socket' }
const PROGRAM = 'ceph-mon'
const PORT_MAX = 65_535
const LOOKUP_AGAIN_MS = 60_000

type Fields = Readonly<Record<string, string | number | bigint>>

export class Receivers {
  private readonly reportError: (text: string) => void
  private readonly socketPaths: typeof SOCKET_PATHS
  private readonly writers = new Map<string, LineWriter>()
  private isClosed = false

  constructor(reportError: (text: string) => void, socketPaths = SOCKET_PATHS) {
    this.reportError = reportError
    this.socketPaths = socketPaths
  }

  /** Sends a line to syslog. `priority` combines the facility and the severity, as in syslog(3). */
  syslog(priority: number, text: string): void {
    const [, month, day = '', , clock] = new Date().toString().split(' ')
    const time = `${month} ${day.replace(/^0/, ' ')} ${clock}`
    this.send(this.socketPaths.syslog, unixSocketWriter, `<${priority}>${time} ${PROGRAM}: ${text}`)
  }

  journal(severity: number, fields: Fields): void {
    const all = Object.entries({ SYSLOG_IDENTIFIER: PROGRAM, PRIORITY: severity, ...fields })
    this.send(
      this.socketPaths.journal,
      unixSocketWriter,
      all.map(([name, value]) => `${name}=${value}\n`).join(''),
    )
  }

  graylog(host: string, port: number, fields: Fields): void {
    if (!(port > 0 && port <= PORT_MAX)) return
    const values = Object.entries({ version: '1.1', _app: 'ceph', ...fields })
    const json = JSON.stringify(
      Object.fromEntries(
        values.map(([name, value]) => [name, typeof value === 'bigint' ? Number(value) : value]),
      ),
    )
    this.send(`Graylog at ${host}:${port}`, () => udpWriter(host, port), json)
  }

  async close(): Promise<void> {
    this.isClosed = true
    await Promise.all([...this.writers.values()].map((writer) => writer.end()))
  }

  private send(name: string, open: (name: string) => Output['write'], text: string): void {
    if (this.isClosed) return
    const writer =
      this.writers.get(name) ?? new LineWriter({ write: open(name), isDatagram: true }, this.reportError)
    this.writers.set(name, writer)
    writer.write(name, text)
  }
}

const sendLine = (address: E.Either<string, Buffer>, line: Buffer, datagram = line): WriteResult => {
  if (E.isLeft(address)) return address
  const sent = sendTo(address.right, datagram)
  if (E.isRight(sent)) return E.right(line.length)
  return sent.left === ERRNO.EAGAIN || sent.left === ERRNO.ENOBUFS
    ? E.right(0)
    : E.left(printErrno(sent.left))
}

const unixSocketWriter = (path: string): Output['write'] => {
  const address = unixAddress(path)
  return (line) => sendLine(address, line)
}

const udpWriter = (host: string, port: number): Output['write'] => {
  let address: E.Either<string, Buffer> | undefined
  let lastLookupAtMs = 0
  return async (line) => {
    if (address === undefined || (E.isLeft(address) && awakeMs() - lastLookupAtMs >= LOOKUP_AGAIN_MS)) {
      address = await lookup(host).then(
        (found) => E.right(entityAddr('msgr2', found.address, port).sockaddr),
        (error: unknown) => E.left(describeSystemError(error)),
      )
      lastLookupAtMs = awakeMs()
    }
    return sendLine(address, line, deflateSync(line))
  }
}
