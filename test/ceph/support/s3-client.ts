/**
 * Sends requests to a radosgw, signed as in version 2 of S3's signatures. Source: Amazon S3, "Signing and authenticating
 * REST requests".
 */
import { createHmac } from 'node:crypto'

export interface S3Access {
  readonly url: string
  readonly key: string
  readonly secret: string
}

/** The reply's body; rejects unless the request succeeds. */
export const askS3 = async (
  { url, key, secret }: S3Access,
  method: 'GET' | 'PUT',
  path: string,
  body?: string,
): Promise<string> => {
  const date = new Date(Date.now()).toUTCString()
  const signed = `${method}\n\n\n\nx-amz-date:${date}\n${path}`
  const signature = createHmac('sha1', secret).update(signed).digest('base64')
  const reply = await fetch(`${url}${path}`, {
    method,
    headers: { 'x-amz-date': date, authorization: `AWS ${key}:${signature}` },
    ...(body === undefined ? {} : { body: Buffer.from(body) }),
  })
  const text = await reply.text()
  if (!reply.ok) throw new Error(`${method} ${path}: ${reply.status} ${text}`)
  return text
}
