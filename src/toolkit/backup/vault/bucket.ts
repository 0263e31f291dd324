/**
 * A vault in an S3-compatible bucket. A transfer has no overall timeout: a large object is uploaded in parts, and a
 * download is resumed if it is interrupted.
 * Source: Amazon S3 API reference: PutObject, GetObject, DeleteObject, ListObjectsV2.
 */
import {
  AbortMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  ListMultipartUploadsCommand,
  paginateListObjectsV2,
  type S3Client,
} from '@aws-sdk/client-s3'
import { Upload } from '@aws-sdk/lib-storage'
import { Readable } from 'node:stream'
import { createClientFactory, type RequestLimits } from './bucket-client.ts'
import { loadCredentials } from './bucket-credentials.ts'
import { bucketSettings } from './bucket-settings.ts'
import type { StorageBackend } from './storage.ts'

const SMALL_BYTES_MAX = 2 ** 20
const PART_BYTES = 8 * 2 ** 20
const UPLOAD_CONCURRENCY = 2

const SMALL_REQUEST: RequestLimits = { timeoutMs: 120_000, attempts: 5 }
/**
 * The limits for large uploads. The timeout allows for two concurrent parts at 20 kB/s in total. An idle timeout alone would not work: the
 * sender sees no progress while the buffers of the kernel or of a proxy drain. The additional attempts cover a short outage, which would
 * otherwise restart a large transfer.
 */
const LARGE_UPLOAD: RequestLimits = { timeoutMs: 900_000, attempts: 15 }
const LARGE_DOWNLOAD: RequestLimits = { ...LARGE_UPLOAD, timeoutMs: SMALL_REQUEST.timeoutMs }

interface Location {
  readonly Bucket: string
  readonly Key: string
}

const listObjects = async (client: S3Client, Bucket: string, Prefix: string): Promise<readonly string[]> => {
  const keys: string[] = []
  let isComplete = false
  for await (const page of paginateListObjectsV2({ client, stopOnSameToken: true }, { Bucket, Prefix })) {
    for (const { Key = '' } of page.Contents ?? []) keys.push(Key)
    isComplete = page.IsTruncated === false
  }
  if (!isComplete) throw new Error('the reply is not a complete listing: is this an S3 server?')
  return keys
}

/**
 * Downloads an object, and resumes if the body is cut off; the SDK retries only until a reply begins. `clientFor` is called with the number
 * of bytes received so far.
 */
async function* download(
  clientFor: (bytes: number) => S3Client,
  location: Location,
): AsyncIterable<Uint8Array> {
  let etag: string | undefined
  let [received, failures] = [0, 0]
  for (;;) {
    const receivedBefore = received
    const resumeParams =
      received === 0 || etag === undefined ? {} : { Range: `bytes=${received}-`, IfMatch: etag }
    const reply = await clientFor(received).send(new GetObjectCommand({ ...location, ...resumeParams }))
    const body = reply.Body instanceof Readable ? reply.Body : Readable.from([])
    if (received > 0 && reply.ETag !== etag) {
      body.destroy()
      throw new Error('it was replaced during the download')
    }
    etag = reply.ETag
    // A server may ignore the range, and send the whole object.
    let position = reply.ContentRange === undefined ? 0 : received
    try {
      for await (const chunk of body) {
        if (!(chunk instanceof Uint8Array)) throw new Error('the response body is not a byte stream')
        const unseen = chunk.subarray(received - position)
        position += chunk.length
        received += unseen.length
        if (unseen.length > 0) yield unseen
      }
      return
    } catch (error) {
      failures = received > receivedBefore ? 1 : failures + 1
      if (failures === SMALL_REQUEST.attempts) throw error
    }
  }
}

/** Returns a small object as one buffer, and a large object as a stream. */
const toUploadBody = async (chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array | Readable> => {
  const iterator = chunks[Symbol.asyncIterator]()
  const head: Uint8Array[] = []
  for (let bytes = 0; bytes <= SMALL_BYTES_MAX;) {
    const next = await iterator.next()
    if (next.done === true) return Buffer.concat(head)
    head.push(next.value)
    bytes += next.value.length
  }
  const all = async function* (): AsyncIterable<Uint8Array> {
    yield* head
    yield* { [Symbol.asyncIterator]: () => iterator }
  }
  return Readable.from(all())
}

/** Aborts incomplete multipart uploads: one listing page of up to 1,000. Any others are left for a later call. */
const abortUploads = async (client: S3Client, Bucket: string, Prefix: string): Promise<void> => {
  const { Uploads = [] } = await client.send(new ListMultipartUploadsCommand({ Bucket, Prefix }))
  for (const { Key, UploadId } of Uploads)
    if (Key?.startsWith(Prefix) === true)
      await client.send(new AbortMultipartUploadCommand({ Bucket, Key, UploadId }))
}

/** OpenSSL's error codes for a certificate whose authority is not trusted. */
const UNTRUSTED_CA_CODES = /SELF_SIGNED|UNABLE_TO_(?:GET_ISSUER|VERIFY_LEAF)/

const reasonOf = (error: unknown): string => {
  const why = String(error)
    .replace(/^Error: /, '')
    .split('\n', 1)
    .join()
  const isUntrusted = error instanceof Error && 'code' in error && UNTRUSTED_CA_CODES.test(String(error.code))
  return isUntrusted ? `${why}; to trust the certificate's issuer, set AWS_CA_BUNDLE=FILE` : why
}

export const openBucket = async (bucketUrl: string, env: NodeJS.ProcessEnv): Promise<StorageBackend> => {
  const settings = await bucketSettings(bucketUrl, env)
  const { bucket: Bucket, prefix } = settings
  await loadCredentials(env, settings)
  const createClient = createClientFactory(settings, env)
  const [client, uploader, downloader] = [
    createClient(SMALL_REQUEST),
    createClient(LARGE_UPLOAD),
    createClient(LARGE_DOWNLOAD),
  ]
  const locationOf = (name: string): Location => ({ Bucket, Key: prefix + name })
  const rethrowFailureTo =
    (action: string) =>
    (error: unknown): never => {
      throw new Error(`cannot ${action} in bucket ${Bucket}: ${reasonOf(error)}`, { cause: error })
    }
  const write: StorageBackend['write'] = async (name, bytes) => {
    const Body = bytes instanceof Uint8Array ? bytes : await toUploadBody(bytes)
    const upload = new Upload({
      client: Body instanceof Readable || Body.length > SMALL_BYTES_MAX ? uploader : client,
      params: { ...locationOf(name), Body },
      partSize: PART_BYTES,
      queueSize: UPLOAD_CONCURRENCY,
      // A failed upload is aborted below, not by the SDK: if the SDK's abort failed, that error would replace the upload's error.
      leavePartsOnError: true,
    })
    try {
      await upload.done()
    } catch (error) {
      const { uploadId: UploadId } = upload
      // If the abort fails too, `abortUploads` discards the parts before the next full copy (base) is written.
      if (UploadId !== undefined)
        await client
          .send(new AbortMultipartUploadCommand({ ...locationOf(name), UploadId }))
          .catch(() => undefined)
      throw error
    }
  }
  return {
    list: (namePrefix) =>
      listObjects(client, Bucket, prefix + namePrefix).then(
        (keys) => keys.map((key) => key.slice(prefix.length)),
        rethrowFailureTo('list the objects'),
      ),
    async *read(name) {
      try {
        yield* download((bytes) => (bytes > SMALL_BYTES_MAX ? downloader : client), locationOf(name))
      } catch (error) {
        rethrowFailureTo(`read ${name}`)(error)
      }
    },
    write: (name, bytes) => write(name, bytes).catch(rethrowFailureTo(`write ${name}`)),
    remove: async (name) => {
      await client.send(new DeleteObjectCommand(locationOf(name))).catch(rethrowFailureTo(`remove ${name}`))
    },
    abortUploads: (start) =>
      abortUploads(client, Bucket, prefix + start).catch(rethrowFailureTo('abort unfinished uploads')),
  }
}
