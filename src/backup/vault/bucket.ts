/**
 * A vault in an S3-compatible bucket, through Amazon's client, which signs, pages and retries.
 * Source: Amazon S3 API reference: PutObject, GetObject, DeleteObject, ListObjectsV2.
 */
import {
  DeleteObjectCommand,
  GetObjectCommand,
  paginateListObjectsV2,
  PutObjectCommand,
  S3Client,
} from '@aws-sdk/client-s3'
import { loadSharedConfigFiles } from '@smithy/core/config'
import { HttpProxyAgent } from 'http-proxy-agent'
import { HttpsProxyAgent } from 'https-proxy-agent'
import { createHash } from 'node:crypto'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { now } from '../../node/os/clock.ts'
import { proxyFor } from '../../node/proxy.ts'
import type { Place } from './place.ts'

const REQUEST_MS_MAX = 120_000
const ATTEMPTS_MAX = 5

type Environment = NodeJS.ProcessEnv

const valueOf = (env: Environment, ...names: readonly string[]): string | undefined =>
  names.map((name) => env[name]).find((value) => value !== undefined && value !== '')

/** Credentials expire at once, so that each request reads the file: another program may renew its session token. */
const credentialsOf = async (env: Environment) => {
  const filepath = valueOf(env, 'AWS_SHARED_CREDENTIALS_FILE') ?? join(homedir(), '.aws', 'credentials')
  const profile = valueOf(env, 'AWS_PROFILE') ?? 'default'
  const values =
    valueOf(env, 'AWS_ACCESS_KEY_ID') === undefined
      ? (await loadSharedConfigFiles({ filepath, configFilepath: filepath, ignoreCache: true }))
          .credentialsFile[profile]
      : env
  const [accessKeyId, secretAccessKey, sessionToken] = [
    'AWS_ACCESS_KEY_ID',
    'AWS_SECRET_ACCESS_KEY',
    'AWS_SESSION_TOKEN',
  ].map((name) => valueOf(values ?? {}, name, name.toLowerCase()))
  if (accessKeyId === undefined || secretAccessKey === undefined)
    throw new Error(
      `a bucket needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment, or keys under [${profile}] in ${filepath}`,
    )
  return {
    accessKeyId,
    secretAccessKey,
    ...(sessionToken === undefined ? {} : { sessionToken }),
    expiration: new Date(now()),
  }
}

const addressOf = (where: string, env: Environment) => {
  const url = URL.canParse(where) ? new URL(where) : undefined
  const isS3 = url?.protocol === 's3:'
  const path = `${isS3 ? url.host : ''}${url?.pathname ?? ''}`
  const [bucket, ...parts] = path.split('/').filter((part) => part !== '')
  if (url === undefined || bucket === undefined || !/^[\w./-]+$/.test(path))
    throw new Error(
      `${where} is not s3://BUCKET/PATH or https://HOST/BUCKET/PATH, with only letters, digits and . _ - in the path`,
    )
  const endpoint = isS3 ? valueOf(env, 'AWS_ENDPOINT_URL_S3', 'AWS_ENDPOINT_URL') : url.origin
  if (endpoint !== undefined && !(/^https?:\/\//.test(endpoint) && URL.canParse(endpoint)))
    throw new Error(`AWS_ENDPOINT_URL is ${endpoint}, and not an address such as https://HOST`)
  const style = valueOf(env, 'AWS_S3_ADDRESSING_STYLE') ?? (endpoint === undefined ? 'virtual' : 'path')
  if (style !== 'path' && style !== 'virtual')
    throw new Error(`AWS_S3_ADDRESSING_STYLE is ${style}, and neither path nor virtual`)
  return {
    bucket,
    prefix: parts.map((part) => `${part}/`).join(''),
    endpoint,
    forcePathStyle: style === 'path',
  }
}

const clientOf = ({ endpoint, forcePathStyle }: ReturnType<typeof addressOf>, env: Environment): S3Client => {
  const region = valueOf(env, 'AWS_REGION', 'AWS_DEFAULT_REGION') ?? 'us-east-1'
  const proxy = proxyFor(new URL(endpoint ?? `https://s3.${region}.amazonaws.com`), env)
  if (typeof proxy === 'string') throw new Error(proxy)
  // The warning is about later versions of the client; this one is bundled.
  process.env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] = 'true'
  return new S3Client({
    // Without any one of these three, the client may ask a cloud's metadata service.
    credentials: () => credentialsOf(env),
    region,
    defaultsMode: 'standard',
    ...(endpoint === undefined ? { ignoreConfiguredEndpointUrls: true } : { endpoint }),
    forcePathStyle,
    maxAttempts: ATTEMPTS_MAX,
    // Not every server knows Amazon's newer checksums.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    // From 2 MiB on, the client would send `Expect: 100-continue`. http-proxy-agent 9.1.1 then writes the header twice, and radosgw
    // with rgw_print_continue = false does not answer it.
    expectContinueHeader: false,
    requestHandler: {
      requestTimeout: REQUEST_MS_MAX,
      throwOnRequestTimeout: true,
      socketTimeout: REQUEST_MS_MAX,
      ...(proxy === undefined
        ? {}
        : { httpAgent: new HttpProxyAgent(proxy), httpsAgent: new HttpsProxyAgent(proxy) }),
    },
  })
}

export const bucketAt = async (where: string, env: Environment): Promise<Place> => {
  const address = addressOf(where, env)
  const { bucket: Bucket, prefix } = address
  await credentialsOf(env)
  const client = clientOf(address, env)
  const failed =
    (action: string) =>
    (error: unknown): never => {
      const why = String(error)
        .replace(/^Error: /, '')
        .split('\n', 1)
        .join()
      throw new Error(`cannot ${action} in bucket ${Bucket}: ${why}`, { cause: error })
    }
  const list = async (start: string): Promise<readonly string[]> => {
    const names: string[] = []
    let isComplete = false
    for await (const page of paginateListObjectsV2(
      { client, stopOnSameToken: true },
      { Bucket, Prefix: prefix + start },
    )) {
      for (const { Key = '' } of page.Contents ?? []) names.push(Key.slice(prefix.length))
      isComplete = page.IsTruncated === false
    }
    if (!isComplete) throw new Error('the reply is not a complete listing: is this an S3 server?')
    return names
  }
  // The client retries until a reply begins, but not when its body breaks off.
  const read = async (name: string, attempt = 1): Promise<Buffer> => {
    const { Body } = await client.send(new GetObjectCommand({ Bucket, Key: prefix + name }), {
      abortSignal: AbortSignal.timeout(ATTEMPTS_MAX * REQUEST_MS_MAX),
    })
    try {
      return Buffer.from((await Body?.transformToByteArray()) ?? [])
    } catch (error) {
      if (attempt === ATTEMPTS_MAX) throw error
      return read(name, attempt + 1)
    }
  }
  return {
    list: (start) => list(start).catch(failed('list the objects')),
    read: (name) => read(name).catch(failed(`read ${name}`)),
    write: async (name, Body) => {
      // A bucket with Object Lock demands it.
      const ContentMD5 = createHash('md5').update(Body).digest('base64')
      await client
        .send(new PutObjectCommand({ Bucket, Key: prefix + name, Body, ContentMD5 }))
        .catch(failed(`write ${name}`))
    },
    remove: async (name) => {
      await client
        .send(new DeleteObjectCommand({ Bucket, Key: prefix + name }))
        .catch(failed(`remove ${name}`))
    },
  }
}
