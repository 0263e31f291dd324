/** Configures Amazon's S3 client, which signs, paginates and retries requests, so that it also works with other vendors' servers. */
import { S3Client, S3ServiceException } from '@aws-sdk/client-s3'
import { StandardRetryStrategy } from '@smithy/core/retry'
import { createHash } from 'node:crypto'
import { handlerOptions } from './bucket-connection.ts'
import { loadCredentials } from './bucket-credentials.ts'
import type { BucketSettings } from './bucket-settings.ts'

export interface RequestLimits {
  /** Limits the time until the reply begins, which includes sending the request's body, and each pause within the reply. */
  readonly timeoutMs: number
  readonly attempts: number
}

/** A server that replies with an error such as 503 is there, and gets about 13 s to recover, however small the request. */
const BUSY_ATTEMPTS_MIN = 10

/**
 * The SDK's backoff, without its quota of 500 tokens for all retries of a client, which a long upload over a bad link uses up.
 * Source: @smithy/core StandardRetryStrategy.
 */
class RetriesWithoutQuota extends StandardRetryStrategy {
  private readonly attempts: number

  constructor(attempts: number) {
    super(attempts)
    this.attempts = attempts
  }

  override refreshRetryTokenForRetry(
    ...[token, failure]: Parameters<StandardRetryStrategy['refreshRetryTokenForRetry']>
  ): ReturnType<StandardRetryStrategy['refreshRetryTokenForRetry']> {
    const hasReplied = failure.error?.$metadata?.httpStatusCode !== undefined
    const attempts = Math.max(this.attempts, hasReplied ? BUSY_ATTEMPTS_MIN : 0)
    return new StandardRetryStrategy(attempts).refreshRetryTokenForRetry(token, failure)
  }
}

/** Adds Content-MD5 to each uploaded object and part, which a bucket with Object Lock requires. */
const addChecksums = (client: S3Client): void =>
  client.middlewareStack.add(
    (next) => (args) => {
      const body = 'Body' in args.input ? args.input.Body : undefined
      if (!(body instanceof Uint8Array)) return next(args)
      const input = { ...args.input, ContentMD5: createHash('md5').update(body).digest('base64') }
      return next({ ...args, input })
    },
    { step: 'initialize' },
  )

/**
 * Returns the bucket's region if the server has rejected a request for specifying the wrong region.
 * Source: @aws-sdk/middleware-sdk-s3 regionRedirectMiddleware.
 */
const redirectRegionOf = (error: unknown): string | undefined => {
  if (!(error instanceof S3ServiceException) || ![301, 400].includes(error.$metadata.httpStatusCode ?? 0))
    return undefined
  return error.$response?.headers['x-amz-bucket-region']
}

/** Returns a function that creates clients for one bucket. */
export const createClientFactory = (settings: BucketSettings, env: NodeJS.ProcessEnv) => {
  const { endpoint, forcePathStyle } = settings
  let { region } = settings
  return ({ timeoutMs, attempts }: RequestLimits): S3Client => {
    const server = new URL(endpoint ?? `https://s3.${region}.amazonaws.com`)
    const client = new S3Client({
      // If any of the next three options is omitted, the client may query a cloud's metadata service.
      credentials: () => loadCredentials(env, settings),
      region: () => Promise.resolve(region),
      defaultsMode: 'standard',
      ...(endpoint === undefined ? { ignoreConfiguredEndpointUrls: true } : { endpoint }),
      forcePathStyle,
      maxAttempts: attempts,
      retryStrategy: new RetriesWithoutQuota(attempts),
      // Not every server supports Amazon's newer checksums.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      // For bodies of 2 MiB or more, the client would send `Expect: 100-continue`. http-proxy-agent 9.1.1 then writes the header twice,
      // and radosgw with rgw_print_continue = false does not reply to it.
      expectContinueHeader: false,
      requestHandler: handlerOptions(server, settings.authorities, timeoutMs),
    })
    addChecksums(client)
    // The client's own `followRegionRedirects` does not remember the region, and so would send each part twice.
    client.middlewareStack.add(
      (next) => async (args) => {
        const usedRegion = region
        try {
          return await next(args)
        } catch (error) {
          const bucketRegion = redirectRegionOf(error)
          if (bucketRegion === undefined || bucketRegion === usedRegion) throw error
          region = bucketRegion
          return next(args)
        }
      },
      { step: 'initialize' },
    )
    return client
  }
}
