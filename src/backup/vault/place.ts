/** Where a vault is kept: a folder, or a path in an S3-compatible bucket. All functions reject with an Error for people. */
import { AwsClient } from 'aws4fetch'
import * as E from 'fp-ts/lib/Either.js'
import { mkdir, open, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { append } from '../../base/append.ts'

export interface Place {
  readonly list: () => Promise<readonly string[]>
  readonly read: (name: string) => Promise<Buffer>
  /** When it resolves, the whole object survives a power failure; before that, nobody sees a part of it. */
  readonly write: (name: string, bytes: Uint8Array) => Promise<void>
  readonly remove: (name: string) => Promise<void>
}

export const isBucket = (where: string): boolean => /^https?:\/\//.test(where)

/** `where` is a folder or `https://HOST/BUCKET[/PATH]`. */
export const placeAt = (where: string, env: NodeJS.ProcessEnv): Place =>
  isBucket(where) ? bucketAt(new URL(where), env) : folderAt(where)

const folderAt = (folder: string): Place => ({
  list: () => readdir(folder),
  read: (name) => readFile(join(folder, name)),
  write: async (name, bytes) => {
    const unfinished = join(folder, '.unfinished')
    await mkdir(folder, { recursive: true, mode: 0o700 })
    await writeFile(unfinished, bytes, { mode: 0o600, flush: true })
    await rename(unfinished, join(folder, name))
    const handle = await open(folder)
    await handle.sync().finally(() => handle.close())
  },
  remove: (name) => rm(join(folder, name)),
})

const REQUEST_MS_MAX = 120_000

const elementsOf = (xml: string, name: string): readonly string[] =>
  [...xml.matchAll(new RegExp(`<${name}>([^<]*)</${name}>`, 'g'))].map(([, text = '']) => text)

/** Source: Amazon S3 API reference: PutObject, GetObject, DeleteObject, ListObjectsV2. */
const bucketAt = (url: URL, env: NodeJS.ProcessEnv): Place => {
  const {
    AWS_ACCESS_KEY_ID: accessKeyId,
    AWS_SECRET_ACCESS_KEY: secretAccessKey,
    AWS_REGION: region = 'us-east-1',
  } = env
  if (accessKeyId === undefined || secretAccessKey === undefined)
    throw new Error('a bucket needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment')
  const [bucket, ...path] = url.pathname.split('/').filter((part) => part !== '')
  if (bucket === undefined || !/^[\w./-]+$/.test(url.pathname))
    throw new Error(
      `${url.href} is not https://HOST/BUCKET/PATH, with only letters, digits and . _ - in the path`,
    )
  const prefix = path.map((part) => `${part}/`).join('')
  const client = new AwsClient({ accessKeyId, secretAccessKey, region, service: 's3', retries: 2 })
  const request = async (method: string, rest: string, body?: Uint8Array): Promise<Buffer> => {
    const address = `${url.origin}/${bucket}${rest}`
    const signal = AbortSignal.timeout(REQUEST_MS_MAX)
    const response = await client
      .fetch(address, { method, body: body ?? null, signal })
      .catch((error: unknown) => {
        const { cause, message } = E.toError(error)
        throw new Error(`${method} ${address}: ${cause instanceof Error ? cause.message : message}`)
      })
    const bytes = Buffer.from(await response.arrayBuffer())
    if (!response.ok)
      throw new Error(
        `${method} ${address}: ${response.status} ${elementsOf(bytes.toString(), 'Code').join()}`,
      )
    return bytes
  }
  return {
    list: async () => {
      const keys: string[] = []
      for (let isComplete = false; !isComplete;) {
        const query = new URLSearchParams({ 'list-type': '2', prefix, 'start-after': keys.at(-1) ?? '' })
        const page = (await request('GET', `?${query.toString()}`)).toString()
        append(keys, elementsOf(page, 'Key'))
        isComplete = elementsOf(page, 'IsTruncated')[0] !== 'true'
      }
      return keys.map((key) => key.slice(prefix.length))
    },
    read: (name) => request('GET', `/${prefix}${name}`),
    write: async (name, bytes) => void (await request('PUT', `/${prefix}${name}`, bytes)),
    remove: async (name) => void (await request('DELETE', `/${prefix}${name}`)),
  }
}
