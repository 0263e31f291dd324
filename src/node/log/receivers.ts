/**
 * The programs that may receive log lines: syslog, journald, and Graylog at one or more addresses.
 *
 * Grammar: syslog    `<PRIORITY>Dec  1 12:00:00 ceph-mon: TEXT`, in local time
 *          journald  `FIELD=VALUE` lines, a value without line ends
 *          Graylog   GELF 1.1: JSON, compressed
 * Source: glibc misc/syslog.c; systemd's "Native Journal Protocol"; Graylog's "GELF via UDP".
 */
import * as E from 'fp-ts/lib/Either.js'
import { lookup } from 'node:dns'
import { isIP } from 'node:net'
import { deflateSync } from 'node:zlib'
import { entityAddr } from '../../codec/type/entity-addr.ts'
import { unixAddress } from '../os/datagram.ts'
import { describeSystemError } from '../os/system-error.ts'
import { LineSender } from './line-sender.ts'

/** Where Linux has them. Tests use other places. */
export const PLACES = { syslog: '/dev/log', journal: '/run/systemd/journal/socket' }
const PROGRAM = 'ceph-mon'
const PORT_MAX = 65_535
const LOOKUP_AGAIN_MS = 60_000

type Fields = Readonly<Record<string, string | number | bigint>>

export class Receivers {
  private readonly complain: (text: string) => void
  private readonly places: typeof PLACES
  private readonly senders = new Map<string, LineSender>()

  constructor(complain: (text: string) => void, places = PLACES) {
    this.complain = complain
    this.places = places
  }

  /** `priority` is the facility's number and the severity's. */
  syslog(priority: number, text: string): void {
    const [, month, day = '', , clock] = new Date().toString().split(' ')
    const time = `${month} ${day.replace(/^0/, ' ')} ${clock}`
    this.local(this.places.syslog)?.send(Buffer.from(`<${priority}>${time} ${PROGRAM}: ${text}`))
  }

  journal(severity: number, fields: Fields): void {
    const all = Object.entries({ SYSLOG_IDENTIFIER: PROGRAM, PRIORITY: severity, ...fields })
    this.local(this.places.journal)?.send(
      Buffer.from(all.map(([name, value]) => `${name}=${value}\n`).join('')),
    )
  }

  graylog(host: string, port: number, fields: Fields): void {
    const sender = this.remote(host, port)
    const values = Object.entries({ version: '1.1', _app: 'ceph', ...fields })
    const json = JSON.stringify(
      Object.fromEntries(
        values.map(([name, value]) => [name, typeof value === 'bigint' ? Number(value) : value]),
      ),
    )
    sender?.send(deflateSync(json))
  }

  close(): void {
    for (const sender of this.senders.values()) sender.close()
    this.senders.clear()
  }

  private local(path: string): LineSender | undefined {
    const address = unixAddress(path)
    return E.isLeft(address) ? undefined : this.sender(path, () => address.right)
  }

  private remote(host: string, port: number): LineSender | undefined {
    if (!(port > 0 && port <= PORT_MAX)) return undefined
    const name = `Graylog at ${host}:${port}`
    const addressOf = (ip: string): Buffer => entityAddr('msgr2', ip, port).sockaddr
    return this.sender(name, () => {
      if (isIP(host) !== 0) return addressOf(host)
      lookup(host, (error, ip) => {
        const sender = this.senders.get(name)
        if (error === null) sender?.setAddress(addressOf(ip))
        else {
          this.complain(`log lines for ${name} are lost: ${describeSystemError(error)}`)
          sender?.close()
          setTimeout(() => this.senders.delete(name), LOOKUP_AGAIN_MS).unref()
        }
      })
      return undefined
    })
  }

  private sender(name: string, address: () => Buffer | undefined): LineSender {
    const known = this.senders.get(name)
    if (known !== undefined) return known
    const sender = new LineSender(name, address(), this.complain)
    this.senders.set(name, sender)
    return sender
  }
}
