/**
 * The HTTP server: the status page, the metrics and a stream of server-sent events, for authorized clients. It is read-only and ignores
 * request bodies.
 *
 * Limits: CONNECTIONS_MAX connections, of which STREAMS_MAX may be streams; HEADER_BYTES_MAX of request headers;
 *         REQUEST_MS_MAX to receive a request, checked every CHECK_MS; a stream ends when its reader is UNSENT_BYTES_MAX
 *         behind.
 */
import * as TE from 'fp-ts/lib/TaskEither.js'
import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type Server,
  type ServerResponse,
} from 'node:http'
import type { AddressInfo } from 'node:net'
import { hasToken, isLocalName, type WatchAddress } from './access.ts'

const CONNECTIONS_MAX = 64
const STREAMS_MAX = 16
const HEADER_BYTES_MAX = 8192
const REQUEST_MS_MAX = 3000
const CHECK_MS = 500
const UNSENT_BYTES_MAX = 1 << 20

export interface Document {
  readonly type: string
  readonly text: string
  /** Content-Security-Policy. */
  readonly policy?: string
}

/** A server-sent event; without a name its type is `message`. `data` is JSON without line breaks. */
export interface StreamEvent {
  readonly name?: string
  readonly data: string
}

interface HttpOptions {
  readonly address: WatchAddress
  /** Empty when no token is required. */
  readonly token: string
  /** The nonce of this process, which anybody may read, and the pass that is accepted beside the token. */
  readonly nonce: string
  readonly pass: string
  /** The documents by path; each function gets the request's Accept header. */
  readonly documents: ReadonlyMap<string, (accepted: string) => Promise<Document>>
  /** The path of the stream, and the first events for a new reader. */
  readonly stream: { readonly path: string; readonly first: () => readonly StreamEvent[] }
  /** Called with errors of the running server, such as too many open files. */
  readonly onError: (error: Error) => void
}

export interface HttpServer {
  readonly port: number
  readonly readerCount: () => number
  /** Sends one event to every reader of the stream. */
  readonly publish: (event: StreamEvent) => void
  readonly close: () => Promise<void>
}

const HEADERS = {
  'Cache-Control': 'no-store',
  'Cross-Origin-Resource-Policy': 'same-origin',
  'Referrer-Policy': 'no-referrer',
  'X-Content-Type-Options': 'nosniff',
  'X-Frame-Options': 'DENY',
}
const DENY_ALL_POLICY = "default-src 'none'"

/** Starts the server. Errors: the system error if it cannot listen. */
export const listenHttp = (options: HttpOptions): TE.TaskEither<Error, HttpServer> =>
  TE.tryCatch(
    async () => {
      const readers = new Set<ServerResponse>()
      const limits = {
        maxHeaderSize: HEADER_BYTES_MAX,
        headersTimeout: REQUEST_MS_MAX,
        requestTimeout: REQUEST_MS_MAX,
        connectionsCheckingInterval: CHECK_MS,
      }
      const server = createServer(limits, (request, response) => {
        // A client that disconnects early is not an error of the server.
        response.on('error', () => response.destroy())
        handleRequest(options, readers, request, response).catch(() => response.destroy())
      })
      server.maxConnections = CONNECTIONS_MAX
      const port = await listenOn(server, options.address)
      server.on('error', options.onError)
      return toHttpServer(server, readers, port)
    },
    (cause) => (cause instanceof Error ? cause : new Error(String(cause))),
  )

const listenOn = (server: Server, { host, port }: WatchAddress): Promise<number> =>
  new Promise((resolve, reject) => {
    server.once('error', reject)
    server.listen(port, host, () => {
      server.off('error', reject)
      // The address of a TCP socket is an object, not a string.
      resolve((server.address() as AddressInfo).port)
    })
  })

const toHttpServer = (server: Server, readers: Set<ServerResponse>, port: number): HttpServer => ({
  port,
  readerCount: () => readers.size,
  publish: (event) => {
    const text = printEvent(event)
    for (const reader of readers) {
      if (reader.writableLength <= UNSENT_BYTES_MAX) reader.write(text)
      else reader.destroy()
    }
  },
  close: () =>
    new Promise((resolve) => {
      server.close(() => resolve())
      server.closeAllConnections()
    }),
})

const printEvent = ({ name, data }: StreamEvent): string =>
  `${name === undefined ? '' : `event: ${name}\n`}data: ${data}\n\n`

/**
 * Whether the request comes from a page of another site. Its script could not read the responses, but could occupy all
 * streams. Following a link from another site is allowed.
 */
const isCrossSite = (headers: IncomingHttpHeaders): boolean =>
  /^(?:cross|same)-site$/.test(String(headers['sec-fetch-site'])) && headers['sec-fetch-mode'] !== 'navigate'

const sendText = (
  response: ServerResponse,
  status: number,
  text: string,
  extraHeaders: Readonly<Record<string, string>> = {},
): void => {
  response.writeHead(status, {
    ...HEADERS,
    'Content-Type': 'text/plain; charset=utf-8',
    'Content-Security-Policy': DENY_ALL_POLICY,
    // The rest of the request, such as a body, is not read.
    Connection: 'close',
    ...extraHeaders,
  })
  response.end(`${text}\n`)
}

const TOKEN_REFUSAL = `the token is missing or wrong
It is the value of monclave_metrics_token. Enter it as the password, with any user name, or append ?token=TOKEN to the address.
For a cluster of monclave run, monclave status prints the whole address.`

const handleRequest = async (
  { token, nonce, pass, documents, stream }: HttpOptions,
  readers: Set<ServerResponse>,
  { method, url = '', headers }: IncomingMessage,
  response: ServerResponse,
): Promise<void> => {
  if (token === '' && !isLocalName(headers.host ?? '')) {
    sendText(response, 403, 'without a token, only requests to localhost are allowed')
    return
  }
  if (url === '/nonce') {
    sendText(response, 200, nonce)
    return
  }
  if (token !== '' && !hasToken([token, pass], headers.authorization ?? '', url)) {
    const challenge = { 'WWW-Authenticate': 'Basic realm="monclave, password: monclave_metrics_token"' }
    sendText(response, 401, TOKEN_REFUSAL, challenge)
    return
  }
  if (isCrossSite(headers)) {
    sendText(response, 403, 'requests from pages of other sites are not allowed')
    return
  }
  if (method !== 'GET' && method !== 'HEAD') {
    sendText(response, 405, 'this server is read-only', { Allow: 'GET, HEAD' })
    return
  }
  const [path = ''] = url.split('?', 1)
  const document = documents.get(path)
  if (document !== undefined) {
    const { type, text, policy = DENY_ALL_POLICY } = await document(headers.accept ?? '')
    response.writeHead(200, { ...HEADERS, 'Content-Type': type, 'Content-Security-Policy': policy })
    response.end(text)
  } else if (path !== stream.path) sendText(response, 404, 'not found; try / or /metrics')
  else if (readers.size >= STREAMS_MAX) sendText(response, 503, `there are already ${STREAMS_MAX} readers`)
  else if (method === 'HEAD') sendText(response, 405, 'a stream has no end', { Allow: 'GET' })
  else {
    readers.add(response)
    response.once('close', () => readers.delete(response))
    response.writeHead(200, { ...HEADERS, 'Content-Type': 'text/event-stream' })
    response.write(stream.first().map(printEvent).join(''))
  }
}
