/**
 * Access control for the metrics and the status page. On loopback every user of this machine has access, unless there is a token; on
 * any other address a token is required.
 *
 * Clients send the token as a bearer token, like Prometheus; as the HTTP Basic password with any user name, as browsers do; or in the
 * address, as `?token=`.
 *
 * The page itself never sends the token, because another program may get the port of a monitor that has exited. It sends a pass, which opens
 * only one process of one monitor: the signature of that process's random nonce with the monitor's key. The page has this key, so it can
 * sign the nonce of the monitor's next process.
 */
import * as E from 'fp-ts/lib/Either.js'
import { createHash, createHmac, timingSafeEqual } from 'node:crypto'
import { isIP } from 'node:net'

export interface WatchAddress {
  readonly host: string
  /** 0 for any free port. */
  readonly port: number
}

const PORT_MAX = 65_535
const LOOPBACK = '127.0.0.1'

/** Parses `PORT`, `IP:PORT` or `[IPv6]:PORT`. Errors: a message for the user. */
export const parseWatchAddress = (text: string): E.Either<string, WatchAddress> => {
  const colon = text.lastIndexOf(':')
  const host = colon < 0 ? LOOPBACK : text.slice(0, colon).replace(/^\[|\]$/g, '')
  const digits = text.slice(colon + 1)
  const port = Number(digits)
  return /^\d{1,5}$/.test(digits) && port <= PORT_MAX && isIP(host) !== 0
    ? E.right({ host, port })
    : E.left(`'${text}' is neither a port nor IP:PORT`)
}

const isLoopback = (host: string): boolean => /^127(\.\d+){3}$/.test(host) || host === '::1'

/** The address at which a server with this token may listen. Errors: a message for the user. */
export const parseServedAddress = (text: string, token: string): E.Either<string, WatchAddress> =>
  E.filterOrElse(
    ({ host }: WatchAddress) => token !== '' || isLoopback(host),
    () => `other machines can reach ${text}: set monclave_metrics_token`,
  )(parseWatchAddress(text))

/** The address that opens the status page. */
export const pageUrl = (address: string, token: string): string =>
  `http://${address}/${token === '' ? '' : `?token=${encodeURIComponent(token)}`}`

/** As `sign` in page/main.ts. */
const sign = (key: string, text: string): string =>
  key && createHmac('sha256', key).update(text).digest('hex')

/** Empty without a token. */
export const pageKeyOf = (token: string, fsid: string, name: string): string => sign(token, `${fsid} ${name}`)

/** Empty without a key. */
export const passOf = (key: string, nonce: string): string => sign(key, nonce)

export const printWatchAddress = ({ host, port }: WatchAddress): string =>
  `${isIP(host) === 6 ? `[${host}]` : host}:${port}`

/**
 * Where a reader of this monitor's page finds that of a peer, which listens at `page`; undefined if it has none that the reader can reach.
 * All three addresses are IP:PORT.
 */
export const peerPageUrl = (page: string, peer: string, own: string, pass = ''): string | undefined => {
  const [listening, monitor, self] = [page, peer, own].map((text) =>
    E.getOrElseW(() => undefined)(parseWatchAddress(text)),
  )
  if (listening === undefined || monitor === undefined) return undefined
  if (isLoopback(listening.host) && !isLoopback(monitor.host) && monitor.host !== self?.host) return undefined
  const host = ['0.0.0.0', '::'].includes(listening.host) ? monitor.host : listening.host
  return pageUrl(printWatchAddress({ host, port: listening.port }), pass)
}

/**
 * Whether a request for this host may be served without a token. The check prevents DNS rebinding: another site could point its own host
 * name at this machine, and its page could read the responses in the browser of a local user.
 */
export const isLocalName = (hostHeader: string): boolean => {
  const name = hostHeader.replace(/:\d+$/, '').replace(/^\[|\]$/g, '')
  return name === 'localhost' || isLoopback(name)
}

export const hasToken = (tokens: readonly string[], authorization: string, url = ''): boolean => {
  const [, scheme = '', value = ''] = /^(\S+) (.*)$/.exec(authorization) ?? []
  const password = scheme.toLowerCase() === 'basic' ? passwordOf(value) : value
  // People append a token as it is, and one in base64 may have a `+`, which a form would read as a blank.
  const inUrl = new URLSearchParams(url.replace(/^[^?]*/, '').replaceAll('+', '%2B')).get('token') ?? ''
  return [password, inUrl].some((given) =>
    tokens.some((token) => timingSafeEqual(digest(given), digest(token))),
  )
}

/** Extracts the password from base64-encoded `user:password`. */
const passwordOf = (value: string): string => {
  const text = Buffer.from(value, 'base64').toString()
  return text.slice(text.indexOf(':') + 1)
}

const digest = (text: string): Buffer => createHash('sha256').update(text).digest()
