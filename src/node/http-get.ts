/**
 * Sends GET requests over HTTP and HTTPS, through the user's proxy if there is one. The built-in `fetch` supports no proxies before Node.js
 * 22.21 and 24.5, and refuses URLs with a password.
 */
import { HttpProxyAgent } from 'http-proxy-agent'
import { HttpsProxyAgent } from 'https-proxy-agent'
import { get as getPlain, type IncomingMessage } from 'node:http'
import { get as getSecure } from 'node:https'
import { proxyFor } from './proxy.ts'

type Headers = Readonly<Record<string, string>>

const REDIRECTS_MAX = 5
/** A request times out when the server or proxy sends nothing for this long. */
const IDLE_TIMEOUT_MS = 30_000
const REDIRECT_STATUSES: readonly (number | undefined)[] = [301, 302, 303, 307, 308]

/** Sends a GET and follows redirects. Rejects when there is no response; no error message contains a password. */
export const httpGet = async (url: URL, headers: Headers, signal: AbortSignal): Promise<IncomingMessage> => {
  let target = url
  let authHeader = basicAuthHeaderOf(url)
  for (let redirects = 0; ; redirects++) {
    const response = await getOnce(
      target,
      authHeader === undefined ? headers : { ...headers, authorization: authHeader },
      signal,
    )
    const { location } = response.headers
    if (!REDIRECT_STATUSES.includes(response.statusCode) || location === undefined) return response
    response.destroy()
    if (redirects === REDIRECTS_MAX) return Promise.reject(new Error('too many redirects'))
    const next = new URL(location, target)
    // Credentials are sent only to the origin that they were given for.
    authHeader = basicAuthHeaderOf(next) ?? (next.origin === target.origin ? authHeader : undefined)
    target = next
  }
}

/** Returns the Authorization header (basic authentication) for the credentials in a URL; undefined if there are none. */
const basicAuthHeaderOf = ({ username, password }: URL): string | undefined =>
  username === '' && password === ''
    ? undefined
    : `Basic ${Buffer.from(`${decodeURIComponent(username)}:${decodeURIComponent(password)}`).toString('base64')}`

const getOnce = (url: URL, headers: Headers, signal: AbortSignal): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    const proxy = proxyFor(url, process.env)
    if (typeof proxy === 'string') {
      reject(new Error(proxy))
      return
    }
    const [get, Agent] = url.protocol === 'https:' ? [getSecure, HttpsProxyAgent] : [getPlain, HttpProxyAgent]
    const limits = { signal, timeout: IDLE_TIMEOUT_MS }
    const agent = proxy === undefined ? false : new Agent(proxy, limits)
    // Until the tunnel is open, errors are attributed to the proxy. Plain HTTP uses no tunnel, and so has no CONNECT status.
    let errorSource = proxy === undefined ? '' : `the proxy ${proxy.host}`
    // Maven Central has refused requests without a User-Agent (github.com/clearlydefined/crawler/pull/453).
    const request = get(url, { ...limits, agent, headers: { 'user-agent': 'monclave', ...headers } }, resolve)
      .once('proxyConnect', ({ statusCode = 200 }: { statusCode?: number }) => {
        if (statusCode === 200) errorSource = ''
        else reject(new Error(`${errorSource} returned HTTP ${statusCode}`))
      })
      .once('timeout', () => request.destroy(new Error(`no response for ${IDLE_TIMEOUT_MS / 1000} s`)))
      .on('error', (error) =>
        reject(errorSource === '' ? error : new Error(`${errorSource}: ${error.message}`)),
      )
  })
