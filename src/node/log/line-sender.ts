/**
 * Sends log lines to another program, one datagram each and in order. A program that reads slowly does not stop the monitor:
 * its lines wait. Lines for a program that does not run are lost, which is reported once.
 *
 * Limits: At most WAITING_BYTES_MAX wait; further lines are dropped and counted.
 */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO, printErrno } from '../../service/errno.ts'
import { awakeMs } from '../os/clock.ts'
import { sendTo } from '../os/datagram.ts'

const WAITING_BYTES_MAX = 4 << 20
const AGAIN_MS = 2
/** How long a process that ends waits for a slow reader. */
const END_MS = 200

export class LineSender {
  private readonly name: string
  private readonly complain: (text: string) => void
  /** Undefined until a host name is resolved. */
  private address: Buffer | undefined
  private waiting: Buffer[] = []
  private waitingBytes = 0
  private droppedCount = 0
  private problem = ''
  private timer: NodeJS.Timeout | undefined
  private isClosed = false

  /** `name` is the receiver's in messages. */
  constructor(name: string, address: Buffer | undefined, complain: (text: string) => void) {
    this.name = name
    this.address = address
    this.complain = complain
  }

  send(line: Buffer): void {
    if (this.isClosed || (this.waiting.length === 0 && this.isSent(line))) return
    if (this.waitingBytes + line.length > WAITING_BYTES_MAX) {
      this.droppedCount += 1
      return
    }
    this.waiting.push(line)
    this.waitingBytes += line.length
    this.retryLater()
  }

  /** The host's name is resolved. */
  setAddress(address: Buffer): void {
    this.address = address
    this.retry()
  }

  /** Sends what waits, if that is possible at once. Further lines are lost. */
  close(): void {
    this.isClosed = true
    const end = awakeMs() + END_MS
    while (this.address !== undefined && this.waiting.length > 0 && awakeMs() < end) {
      this.retry()
      if (this.waiting.length > 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, AGAIN_MS)
    }
    clearTimeout(this.timer)
    this.droppedCount += this.waiting.length
    this.waiting = []
    this.reportDropped()
  }

  private retryLater(): void {
    this.timer ??= setTimeout(() => {
      this.timer = undefined
      this.retry()
    }, AGAIN_MS).unref()
  }

  private retry(): void {
    const stuck = this.waiting.findIndex((line) => !this.isSent(line))
    const sent = this.waiting.splice(0, stuck < 0 ? this.waiting.length : stuck)
    this.waitingBytes -= sent.reduce((sum, line) => sum + line.length, 0)
    if (this.waiting.length > 0) this.retryLater()
    else this.reportDropped()
  }

  /** False when the line must wait. */
  private isSent(line: Buffer): boolean {
    if (this.address === undefined) return false
    const sent = sendTo(this.address, line)
    if (E.isLeft(sent) && (sent.left === ERRNO.EAGAIN || sent.left === ERRNO.ENOBUFS)) return false
    const problem = E.isLeft(sent) ? printErrno(sent.left) : ''
    if (problem !== '' && problem !== this.problem)
      this.complain(`log lines for ${this.name} are lost: ${problem}`)
    this.problem = problem
    return true
  }

  private reportDropped(): void {
    if (this.droppedCount > 0) this.complain(`${this.droppedCount} log lines for ${this.name} dropped`)
    this.droppedCount = 0
  }
}
