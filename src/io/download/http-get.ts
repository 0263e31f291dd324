/**
 * Sends GET requests over HTTP and HTTPS, through the user's proxy if there is one. The built-in `fetch` uses a proxy only if the whole
 * process does, and refuses URLs with a password.
 */
import redirects from 'follow-redirects'
import { HttpProxyAgent } from 'http-proxy-agent'
import type { IncomingMessage, RequestOptions } from 'node:http'
import { urlToHttpOptions } from 'node:url'
import { proxyFor } from './proxy.ts'
import { TunnelAgent } from './tunnel-agent.ts'

/** A request times out when the server or proxy sends nothing for this long. */
const IDLE_TIMEOUT_MS = 30_000

/** Sends a GET and follows redirects. Rejects when there is no response; no error message contains a password. */
export const httpGet = (
  url: URL,
  headers: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    const limits = { signal, timeout: IDLE_TIMEOUT_MS }
    const agentFor = (target: URL) => {
      const proxy = proxyFor(target)
      return (
        proxy !== undefined &&
        new (target.protocol === 'https:' ? TunnelAgent : HttpProxyAgent)(proxy, limits)
      )
    }
    // As a header, the login follows redirects within the host, and only those.
    const { auth } = urlToHttpOptions(url)
    const login = typeof auth === 'string' && {
      authorization: `Basic ${Buffer.from(auth).toString('base64')}`,
    }
    const request = redirects[url.protocol === 'https:' ? 'https' : 'http']
      .get(
        url,
        {
          ...limits,
          agent: agentFor(url),
          // Maven Central has refused requests without a User-Agent (github.com/clearlydefined/crawler/pull/453).
          headers: { 'user-agent': 'monclave', ...login, ...headers },
          beforeRedirect: (options: RequestOptions) => {
            options.agent = agentFor(new URL(`${options.protocol ?? ''}//${options.host ?? ''}`))
          },
        },
        resolve,
      )
      .once('timeout', () => request.destroy(new Error(`no response for ${IDLE_TIMEOUT_MS / 1000} s`)))
      .on('error', reject)
  })
