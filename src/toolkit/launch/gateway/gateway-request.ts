/** The few requests that the launcher sends to its gateway. Loading an AWS SDK for them would delay every start. */
import * as E from 'fp-ts/lib/Either.js'
import { createHmac } from 'node:crypto'
import { request as httpRequest } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { now } from '#io/os/clock.ts'
import type { GatewayAccess } from './gateway-client.ts'

const TIMEOUT_MS = 180_000

/**
 * Sends a request with a signature of version 2, and returns the reply's body. Errors: the gateway's error code, such as `AccessDenied`, or why it has
 * not replied. Source: ceph doc/radosgw/s3/authentication.rst.
 */
export const askGateway = (
  { url, accessKey, secretKey, ca }: GatewayAccess,
  method: string,
  path: string,
  /** Parameters, which are also the content of an object. */
  fields: Readonly<Record<string, string>> = {},
  timeoutMs = TIMEOUT_MS,
): Promise<E.Either<string, string>> =>
  new Promise((resolve) => {
    const date = new Date(now()).toUTCString()
    const form = new URLSearchParams(fields).toString()
    const type = form === '' ? '' : 'application/x-www-form-urlencoded'
    const signature = createHmac('sha1', secretKey)
      .update(`${method}\n\n${type}\n${date}\n${path.replace(/\?.*/, '')}`)
      .digest('base64')
    const headers = {
      date,
      authorization: `AWS ${accessKey}:${signature}`,
      'content-type': type,
      'content-length': form.length,
    }
    const options = { method, headers, ca, agent: false, signal: AbortSignal.timeout(timeoutMs) }
    const send = url.startsWith('https:') ? httpsRequest : httpRequest
    send(`${url}${path}`, options, (reply) => {
      let body = ''
      reply.on('data', (chunk: Buffer) => (body += chunk.toString()))
      reply.on('close', () => {
        const code = /Code(?:>|":")(\w+)/.exec(body)?.[1] ?? `HTTP ${reply.statusCode ?? 0}`
        resolve([200, 204].includes(reply.statusCode ?? 0) ? E.right(body) : E.left(code))
      })
    })
      .on('error', ({ message }) => resolve(E.left(message)))
      .end(form)
  })
