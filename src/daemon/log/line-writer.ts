/**
 * Writes all diagnostic output. Lines are written in order, and are buffered in memory while their output is slow or blocked, so that
 * logging never stalls the monitor. Every dropped line is counted and reported.
 *
 * A writer has at most one operation in libuv's thread pool: see os/thread-pool.ts.
 *
 * Differs (timing): A log file or other log output that blocks does not stop the monitor; the oldest waiting lines are dropped and counted.
 * Limits: Up to WAITING_CHARS_MAX characters wait, and as many are being written. Beyond that the oldest waiting lines are dropped, as
 *         the last lines show why a monitor exits.
 */
import * as E from 'fp-ts/lib/Either.js'
import { setTimeout as sleep } from 'node:timers/promises'
import { isDoneWithin } from '../timer.ts'

export const WAITING_CHARS_MAX = 8 << 20
/** How long `flush` and `end` wait. */
const FLUSH_TIMEOUT_MS = 3000
const RETRY_MS_MAX = 100
/** The maximum number of targets with unreported losses. Clients choose the cluster log's channels, and thus the number of its files. */
const LOSS_TARGETS_MAX = 64
const NEWLINE = 0x0a

/** The number of bytes written (0 if the write would block), or an error message. */
export type WriteResult = E.Either<string, number>

export interface Output {
  readonly write: (bytes: Buffer, target: string) => WriteResult | Promise<WriteResult>
  /** Each line is written as a separate datagram. */
  readonly isDatagram?: true
  /** How long lines are collected before a write. */
  readonly gatherMs?: number
}

/** Lines for one target. */
interface Chunk {
  readonly target: string
  readonly text: string
}

let droppedTotal = 0

/** Returns the number of lines that all writers of this process have dropped. */
export const droppedLines = (): number => droppedTotal

export class LineWriter {
  private readonly output: Output
  private readonly report: (text: string) => void
  private waiting: Chunk[] = []
  private waitingChars = 0
  /** The chunks to write after `current`, in reverse order. */
  private batch: Chunk[] = []
  private current: { readonly target: string; rest: Buffer } | undefined
  private readonly losses = new Map<string, { readonly why: string; readonly count: number }>()
  /** The target whose last line was cut short by an error. */
  private targetWithPartialLine: string | undefined
  private drained: Promise<void> = Promise.resolve()
  private gathering: NodeJS.Timeout | undefined
  private state: 'idle' | 'writing' | 'abandoned' = 'idle'

  /** `report` receives error messages, and may itself write to this writer. */
  constructor(output: Output, report: (text: string) => void) {
    this.output = output
    this.report = report
  }

  /** Queues a text. `target` is a path, or the output's name in error messages. An empty text only opens the file. */
  write(target: string, text: string): void {
    if (this.state === 'abandoned') return
    this.waiting.push({ target, text })
    this.waitingChars += text.length
    if (this.waitingChars > WAITING_CHARS_MAX) {
      const oldest = this.waiting.splice(0, Math.ceil(this.waiting.length / 4))
      for (const line of oldest) this.waitingChars -= line.text.length
      for (const line of oldest) this.drop(line.target, 1, 'the output is too slow')
    }
    if (this.output.gatherMs === undefined) this.start()
    else this.gathering ??= setTimeout(() => this.start(), this.output.gatherMs)
  }

  /** Waits until the queued lines are written; returns false on a timeout. */
  async flush(): Promise<boolean> {
    this.start()
    return this.state !== 'writing' || isDoneWithin(this.drained, FLUSH_TIMEOUT_MS)
  }

  /** Flushes, and reports all losses. If the output is still blocked, the writer is abandoned and accepts no more lines. */
  async end(): Promise<void> {
    if (!(await this.flush())) {
      const { current, batch, waiting } = this
      this.state = 'abandoned'
      this.current = undefined
      if (current !== undefined) this.drop(current.target, this.countLines(current.rest), 'it is blocked')
      for (const { target, text } of [...batch.splice(0), ...waiting.splice(0)])
        this.drop(target, this.countLines(Buffer.from(text)), 'it is blocked')
    }
    for (const target of [...this.losses.keys()]) this.reportLoss(target)
  }

  private start(): void {
    clearTimeout(this.gathering)
    this.gathering = undefined
    if (this.state !== 'idle') return
    this.state = 'writing'
    this.drained = this.drain()
  }

  /** Writes the queued lines, without yielding as long as the output accepts them synchronously. */
  private async drain(): Promise<void> {
    let retryMs = 1
    for (let next = this.next(); next !== undefined; next = this.next()) {
      const { target, rest } = next
      const result = this.output.write(rest, target)
      const written = result instanceof Promise ? await result : result
      if (this.state === 'abandoned') return
      if (E.isLeft(written)) {
        this.current = undefined
        this.drop(target, this.countLines(rest), written.left)
      } else if (written.right === rest.length) {
        this.current = undefined
        if (this.targetWithPartialLine === target) this.targetWithPartialLine = undefined
        this.reportLoss(target)
        retryMs = 1
      } else if (written.right > 0) {
        next.rest = rest.subarray(written.right)
        this.targetWithPartialLine = rest[written.right - 1] === NEWLINE ? undefined : target
        retryMs = 1
      } else {
        await sleep(retryMs, undefined, { ref: false })
        retryMs = Math.min(2 * retryMs, RETRY_MS_MAX)
      }
    }
    if (this.state === 'writing') this.state = 'idle'
  }

  private next(): LineWriter['current'] {
    if (this.current !== undefined) return this.current
    if (this.batch.length === 0) {
      this.batch = (this.output.isDatagram ? this.waiting : joinByTarget(this.waiting)).reverse()
      this.waiting = []
      this.waitingChars = 0
    }
    const chunk = this.batch.pop()
    if (chunk === undefined) return undefined
    const { target, text } = chunk
    return (this.current = {
      target,
      rest: Buffer.from(target === this.targetWithPartialLine ? `\n${text}` : text),
    })
  }

  /** Counts the non-empty lines in `bytes`. */
  private countLines(bytes: Buffer): number {
    return this.output.isDatagram ? 1 : (bytes.toString('latin1').match(/[^\n]\n/g)?.length ?? 0)
  }

  private drop(target: string, count: number, why: string): void {
    const previousLoss = this.losses.get(target)
    droppedTotal += count
    this.losses.set(target, { why, count: (previousLoss?.count ?? 0) + count })
    if (previousLoss?.why !== why) this.report(`problem writing to ${target}: ${why}`)
    const [oldest = target] = this.losses.keys()
    if (this.losses.size > LOSS_TARGETS_MAX) this.reportLoss(oldest)
  }

  private reportLoss(target: string): void {
    const loss = this.losses.get(target)
    this.losses.delete(target)
    if (loss !== undefined && loss.count > 0)
      this.report(`${loss.count} log lines for ${target} were dropped: ${loss.why}`)
  }
}

const joinByTarget = (lines: readonly Chunk[]): Chunk[] => {
  const texts = new Map<string, string>()
  for (const { target, text } of lines) texts.set(target, (texts.get(target) ?? '') + text)
  return [...texts].map(([target, text]) => ({ target, text }))
}
