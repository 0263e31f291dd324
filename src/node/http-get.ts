/**
 * GET over HTTP and HTTPS, through the user's proxy if there is one. The `fetch` of Node.js knows no proxies before releases
 * 22.21 and 24.5, and refuses URLs with a password.
 */
import {
  request as httpRequest,
  type ClientRequest,
  type IncomingMessage,
  type RequestOptions,
} from 'node:http'
import { request as httpsRequest } from 'node:https'
import { isIP, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { portOfUrl, proxyFor } from './proxy.ts'

type Headers = Readonly<Record<string, string>>

const REDIRECTS_MAX = 5
/** A server or proxy that says nothing for so long is given up. */
const SILENCE_MS_MAX = 30_000
const REDIRECTS: readonly (number | undefined)[] = [301, 302, 303, 307, 308]

/** The answer to a GET; redirects are followed. Rejects when there is none; no error message has a password. */
export const httpGet = async (url: URL, headers: Headers, signal: AbortSignal): Promise<IncomingMessage> => {
  let target = url
  let login = basicOf(url)
  for (let redirects = 0; ; redirects++) {
    const answer = await getOnce(target, { ...headers, ...loginHeader('authorization', login) }, signal)
    const { location } = answer.headers
    if (!REDIRECTS.includes(answer.statusCode) || location === undefined) return answer
    answer.destroy()
    if (redirects === REDIRECTS_MAX) return Promise.reject(new Error('too many redirects'))
    const next = new URL(location, target)
    // A password is for the server that the user named.
    login = basicOf(next) ?? (next.origin === target.origin ? login : undefined)
    target = next
  }
}

/** Credentials in a URL, for the header of basic authentication. */
const basicOf = ({ username, password }: URL): string | undefined =>
  username === '' && password === ''
    ? undefined
    : `Basic ${Buffer.from(`${decodeURIComponent(username)}:${decodeURIComponent(password)}`).toString('base64')}`

const loginHeader = (name: string, login: string | undefined): Headers =>
  login === undefined ? {} : { [name]: login }

const getOnce = async (url: URL, headers: Headers, signal: AbortSignal): Promise<IncomingMessage> => {
  const proxy = proxyFor(url, process.env)
  if (typeof proxy === 'string') return Promise.reject(new Error(proxy))
  const path = `${url.pathname}${url.search}`
  // Maven Central has refused requests without a User-Agent (github.com/clearlydefined/crawler/pull/453).
  const options = { headers: { 'user-agent': 'monclave', ...headers, host: url.host }, signal, agent: false }
  if (proxy === undefined) return answerOf(url, { ...placeOf(url), ...options, path })
  const proxyLogin = loginHeader('proxy-authorization', basicOf(proxy))
  if (url.protocol === 'http:')
    return answerOf(proxy, {
      ...placeOf(proxy),
      ...options,
      headers: { ...options.headers, ...proxyLogin },
      path: `http://${url.host}${path}`,
    })
  const socket = await tunnel(proxy, url, proxyLogin, signal)
  const host = hostOf(url)
  const createConnection = (): Socket =>
    connectTls({ socket, ...(isIP(host) === 0 ? { servername: host } : {}) })
  // An agent would connect by itself.
  return answerOf(url, { ...placeOf(url), ...options, agent: undefined, path, createConnection })
}

// Without the brackets of an IPv6 address.
const hostOf = ({ hostname }: URL): string => hostname.replace(/^\[|\]$/g, '')

const placeOf = (url: URL): RequestOptions => ({ host: hostOf(url), port: portOfUrl(url) })

const requestTo = ({ protocol }: URL): typeof httpRequest =>
  protocol === 'https:' ? httpsRequest : httpRequest

const endWhenSilent = (request: ClientRequest): ClientRequest =>
  request.setTimeout(SILENCE_MS_MAX, () => {
    request.destroy(new Error(`no answer for ${SILENCE_MS_MAX / 1000} s`))
  })

const answerOf = (server: URL, options: RequestOptions): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    endWhenSilent(requestTo(server)(options)).once('response', resolve).once('error', reject).end()
  })

/** A connection to the server of `url` through the proxy. */
const tunnel = (proxy: URL, url: URL, login: Headers, signal: AbortSignal): Promise<Socket> =>
  new Promise((resolve, reject) => {
    const path = `${url.hostname}:${portOfUrl(url)}`
    const headers = { host: path, ...login }
    const refuse = ({ statusCode = 0 }: IncomingMessage): void => {
      reject(new Error(`the proxy ${proxy.host} answers HTTP ${statusCode}`))
    }
    endWhenSilent(
      requestTo(proxy)({ ...placeOf(proxy), method: 'CONNECT', path, headers, signal, agent: false }),
    )
      .once('connect', (answer, socket) => {
        if (answer.statusCode === 200) {
          resolve(socket)
          return
        }
        socket.destroy()
        refuse(answer)
      })
      .once('response', refuse)
      .once('error', (error) => {
        reject(new Error(`the proxy ${proxy.host}: ${error.message}`))
      })
      .end()
  })
