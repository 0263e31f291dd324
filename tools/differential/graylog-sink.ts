/** Receives what one cluster sends to Graylog. */
import { createSocket, type Socket } from 'node:dgram'
import { inflateSync } from 'node:zlib'
import { masked } from './compare-text.ts'

/** The texts are those of the cluster log file, which is compared line by line. */
const PER_LINE = /^(short_message|timestamp|_seq)$/

const formOf = (message: Buffer): string =>
  Object.entries(JSON.parse(inflateSync(message).toString()) as Readonly<Record<string, unknown>>)
    .map(([name, value]) => `${name}=${PER_LINE.test(name) ? typeof value : masked(JSON.stringify(value))}`)
    .sort()
    .join(' ')

export class GraylogSink {
  /** The different messages, with only the types of their texts, times and sequence numbers. */
  readonly forms = new Set<string>()
  readonly settings: readonly string[]
  private readonly socket: Socket

  constructor(port: number) {
    this.settings = [
      'mon cluster log to graylog host = 127.0.0.1',
      `mon cluster log to graylog port = ${port}`,
    ]
    this.socket = createSocket('udp4', (message) => this.forms.add(formOf(message)))
    this.socket.bind(port, '127.0.0.1').unref()
  }

  close(): Promise<void> {
    return new Promise((resolve) => this.socket.close(resolve))
  }
}
