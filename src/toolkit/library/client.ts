/** A monitor client for any Ceph cluster: sends commands, and subscribes to maps and the cluster log. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import type * as t from 'io-ts'
import { ERRNO, errnoName } from '#ceph/errno.ts'
import type { Message } from '#ceph/message/message.ts'
import { loadOptions } from '#daemon/conf/load-options.ts'
import type { LogLevel } from '#service/contract.ts'
import { type MonReply, MonSession } from '../client/mon-session.ts'
import { type MonTarget, resolveMonTarget } from '../client/mon-target.ts'
import type { DescribedCommand } from '../client/described-commands.ts'
import { argumentCheck } from './command-arguments.ts'
import { LogFeed, type LogLine } from './log-feed.ts'
import { MapFeed, type Maps } from './map-feed.ts'
import { ofType, optionsProblem, type OptionTypes } from './option-names.ts'
import { RESULTS, type ResultKey, resultKeyOf, type ResultOf, type Results } from './result.ts'

export interface ConnectOptions {
  /**
   * Path of a `ceph.conf` with `keyring`, and with `mon_host` unless the monitors have DNS SRV records. Without this key, the client searches
   * as librados does: `CEPH_CONF`, `/etc/ceph`, `~/.ceph`, the current directory. The value `undefined` is rejected.
   */
  readonly conf?: string
  /** The client's name without its type: `admin`, the default, means `client.admin`. */
  readonly id?: string
  /** How long to wait for a reply; by default as in `conf`, or 30 s. Units: milliseconds. */
  readonly timeoutMs?: number
}

/** Arguments by their names in the command's signature, such as `{ pool: 'rbd', pg_num: 8 }`. */
export type CommandArguments = Readonly<Record<string, string | number | boolean | readonly string[]>>

export interface Client extends AsyncDisposable {
  readonly fsid: string
  /**
   * Sends a command to the quorum. The replies to the most common commands are typed; all others return the text that `ceph`
   * prints, or JSON as text with `format: 'json'`. Rejects with a CommandError when the command is refused, or has no such argument.
   */
  readonly command: <P extends string, A extends CommandArguments = Record<string, never>>(
    prefix: P,
    args?: A,
  ) => Promise<ResultOf<ResultKey<P, A>>>
  /** Sends a command whose input or output is not text, such as `osd getmap` and `osd setcrushmap`. */
  readonly commandBytes: (prefix: string, args?: CommandArguments, input?: Uint8Array) => Promise<Buffer>
  /** Yields the current map, then every later epoch, until the loop is left or the client is closed. */
  readonly subscribe: <M extends keyof Maps>(map: M) => AsyncIterableIterator<Maps[M]>
  /**
   * The cluster log as `ceph -w` shows it: the most recent lines, then each new line. Lines less important than `level` are
   * left out; the default is `info`.
   */
  readonly log: (level?: LogLevel) => AsyncIterableIterator<LogLine>
  /** The newest epoch of a map, and the oldest that the monitors still have. */
  readonly getVersion: (
    map: 'osdmap' | 'monmap' | 'fsmap',
  ) => Promise<{ readonly newest: number; readonly oldest: number }>
  readonly close: () => Promise<void>
}

/** The error of a command that a monitor refuses. */
export class CommandError extends Error {
  override readonly name = 'CommandError'
  /** The name of the errno, such as `ENOENT`. */
  readonly code: string
  readonly errno: number

  constructor(prefix: string, errno: number, text: string) {
    super(`${prefix}: ${errnoName(errno)}: ${text}`)
    this.code = errnoName(errno)
    this.errno = Math.abs(errno)
  }
}

const CONNECT_TYPES: OptionTypes<ConnectOptions> = {
  conf: ofType('string'),
  id: ofType('string'),
  timeoutMs: ofType('number'),
}
const TIMEOUT_MS = 30_000
const NO_INPUT = Buffer.alloc(0)

/** The result of `task` as a promise. It rejects on failure, as is usual for JavaScript libraries. */
export const unwrapTask = async <A>(task: TE.TaskEither<string | Error, A>): Promise<A> => {
  const result = await task()
  if (E.isRight(result)) return result.right
  return Promise.reject(result.left instanceof Error ? result.left : new Error(result.left))
}

/** An empty `conf` or `id` usually comes from a variable that is not set. The default would be a real cluster, or its administrator. */
const connectProblem = (options: ConnectOptions): string | undefined => {
  const empty = (['conf', 'id'] as const).find((name) => name in options && (options[name] ?? '') === '')
  if (empty !== undefined) return `connect has got no value for ${empty}; give one, or leave the key out`
  const { timeoutMs = TIMEOUT_MS } = options
  return timeoutMs > 0 ? undefined : `connect needs a timeoutMs above 0, not ${timeoutMs}`
}

/** Connects to the cluster that `conf` describes. Rejects when an option is wrong, or no monitor accepts the client in time. */
export const connect = async (options: ConnectOptions = {}): Promise<Client> => {
  const problem = optionsProblem('connect', options, CONNECT_TYPES) ?? connectProblem(options)
  if (problem !== undefined) return Promise.reject(new Error(problem))
  const { timeoutMs, ...named } = options
  const env = named.conf === undefined ? process.env : { HOME: process.env['HOME'] }
  const target = await unwrapTask(
    pipe(
      TE.fromEither(loadOptions({ ...named, settings: [], problems: [] }, env, 'client')),
      TE.flatMap((loaded) =>
        resolveMonTarget(loaded, { loginTimeoutMs: TIMEOUT_MS, replyTimeoutMs: TIMEOUT_MS }, timeoutMs),
      ),
    ),
  )
  const client = new MonClient(target)
  const openResult = await client.open()
  if (E.isRight(openResult)) return client
  await client.close()
  const cluster = named.conf === undefined ? 'the cluster' : `the cluster of ${named.conf}`
  return Promise.reject(new Error(`cannot connect to ${cluster}: ${openResult.left}`))
}

class MonClient implements Client {
  fsid = ''
  private readonly session: MonSession
  private described: readonly DescribedCommand[] = []
  private readonly checkArguments: ReturnType<typeof argumentCheck>
  private readonly feeds: { readonly [M in keyof Maps]: MapFeed<M> } = {
    osdmap: new MapFeed('osdmap'),
    monmap: new MapFeed('monmap'),
    mgrmap: new MapFeed('mgrmap'),
    fsmap: new MapFeed('fsmap'),
  }
  private readonly logFeed = new LogFeed()

  constructor(target: MonTarget) {
    this.session = new MonSession(target, {
      initialMessages: () => {
        const feeds = [...Object.values(this.feeds), this.logFeed]
        for (const feed of feeds) feed.forgetIfUnused()
        return feeds.flatMap(subscribeMessages)
      },
      onMessage: (message) => {
        for (const feed of [...Object.values(this.feeds), this.logFeed]) feed.receive(message)
      },
    })
    this.checkArguments = argumentCheck(this.session, (commands) => (this.described = commands))
  }

  /** Fetches the cluster's fsid from a monitor. */
  async open(): Promise<E.Either<string, void>> {
    const opened = await this.session.opened
    if (E.isRight(opened)) this.fsid = this.session.monmap.fsid
    return opened
  }

  readonly command: Client['command'] = async (prefix, args) => {
    const format = hasTypedResult(prefix) ? { format: 'json' } : {}
    const reply = await this.sendCommand(prefix, { ...args, ...format }, NO_INPUT)
    return unwrapTask(() => Promise.resolve(parseReply(resultKeyOf(prefix, args), reply)))
  }

  readonly commandBytes: Client['commandBytes'] = async (prefix, args = {}, input = NO_INPUT) =>
    (await this.sendCommand(prefix, args, Buffer.from(input))).data

  /** Sends a command and returns its reply. Rejects when the command is refused. */
  private async sendCommand(prefix: string, args: CommandArguments, data: Buffer): Promise<MonReply> {
    const problem = await unwrapTask(() => this.checkArguments(prefix, args))
    if (problem !== undefined) return Promise.reject(new CommandError(prefix, -ERRNO.EINVAL, problem))
    const reply = await unwrapTask(() =>
      this.session.command({ ...args, prefix }, data, 'MMonCommand', this.described),
    )
    return reply.code < 0 ? Promise.reject(new CommandError(prefix, reply.code, reply.text)) : reply
  }

  readonly subscribe = <M extends keyof Maps>(map: M): AsyncIterableIterator<Maps[M]> => {
    const feed: MapFeed<M> = this.feeds[map]
    const isFirstSubscriber = feed.wanted === undefined
    const channel = feed.subscribe()
    if (isFirstSubscriber) for (const message of subscribeMessages(feed)) this.session.notify(message)
    return channel
  }

  readonly log = (level: LogLevel = 'info'): AsyncIterableIterator<LogLine> => {
    const previousName = this.logFeed.name
    const isFirstSubscriber = this.logFeed.wanted === undefined
    const channel = this.logFeed.subscribe(level)
    if (isFirstSubscriber || this.logFeed.name !== previousName)
      for (const message of subscribeMessages(this.logFeed)) this.session.notify(message)
    return channel
  }

  readonly getVersion: Client['getVersion'] = (what) =>
    unwrapTask(() =>
      this.session.request(
        (handle) => ({ _tag: 'MMonGetVersion', handle, what }),
        (message) =>
          message._tag === 'MMonGetVersionReply'
            ? { newest: Number(message.version), oldest: Number(message.oldestVersion) }
            : undefined,
      ),
    )

  readonly close = async (): Promise<void> => {
    for (const feed of [...Object.values(this.feeds), this.logFeed]) feed.end()
    await this.session.close()
  };

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

/** The message that subscribes to a feed; none for a feed without subscribers. */
const subscribeMessages = ({ name, wanted }: Pick<LogFeed, 'name' | 'wanted'>): readonly Message[] => {
  if (wanted === undefined) return []
  const what = new Map([[name, { start: wanted, onetime: false }]])
  return [{ _tag: 'MMonSubscribe', what, hostname: '' }]
}

const hasTypedResult = (prefix: string): prefix is keyof Results => Object.hasOwn(RESULTS, prefix)

const parseReply = <P extends string>(prefix: P, { text, data }: MonReply): E.Either<Error, ResultOf<P>> => {
  const output = data.toString()
  // Commands without output report their result in the status text.
  const resultText = output === '' ? text : output
  const value = hasTypedResult(prefix) ? decodeResult(prefix, resultText) : E.right(resultText)
  // The cast is safe: the decoder in RESULTS and the type `ResultOf` are selected by the same prefix.
  return value as E.Either<Error, ResultOf<P>>
}

const decodeResult = (prefix: keyof Results, text: string): E.Either<Error, unknown> => {
  const decoder: t.Decoder<unknown, unknown> = RESULTS[prefix]
  const json = E.tryCatch((): unknown => JSON.parse(text), String)
  const value = E.flatMap(json, (found) =>
    E.mapLeft(() => 'a field is missing or has the wrong type')(decoder.decode(found)),
  )
  return E.mapLeft((why: string) => new Error(`the reply to ${prefix} cannot be decoded: ${why}`))(value)
}
