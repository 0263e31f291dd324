/** Every request goes to the server of this test; test/ceph/cluster/data.test.ts has a real gateway. */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { isLasting } from '#toolkit/backup/vault/lasting-error.ts'
import { type StorageBackend, openStorage } from '#toolkit/backup/vault/storage.ts'

type Reply = string | ((response: ServerResponse) => void)

const page = (keys: readonly string[], next?: string): string =>
  `<ListBucketResult><IsTruncated>${next !== undefined}</IsTruncated>` +
  (next === undefined ? '' : `<NextContinuationToken>${next}</NextContinuationToken>`) +
  `${keys.map((key) => `<Contents><Key>x/${key}</Key></Contents>`).join('')}</ListBucketResult>`

const PART_BYTES = 8 * 2 ** 20
const CREATED = '<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>'
const COMPLETED = '<CompleteMultipartUploadResult><ETag>e</ETag></CompleteMultipartUploadResult>'
const stored: Reply = (response) => response.setHeader('etag', 'e').end()
const denied: Reply = (response) =>
  response.writeHead(403).end('<Error><Code>AccessDenied</Code><Message>No way</Message></Error>')

const read = async (place: StorageBackend): Promise<string> => String(await buffer(place.read('o')))

describe('the location of a vault', () => {
  let root: string
  let port: number
  let replies: Reply[]
  let requests: IncomingMessage[]
  const server = createServer((request, response) => {
    requests.push(request)
    const reply = replies.shift() ?? ''
    request.resume().on('end', () => (typeof reply === 'string' ? void response.end(reply) : reply(response)))
  })
  const bucket = (env: NodeJS.ProcessEnv = {}, where = 's3://bucket/x') =>
    openStorage(where, {
      AWS_ENDPOINT_URL: `http://127.0.0.1:${port}`,
      HOME: root,
      AWS_SHARED_CREDENTIALS_FILE: join(root, 'credentials'),
      AWS_ACCESS_KEY_ID: 'key',
      AWS_SECRET_ACCESS_KEY: 'secret',
      ...env,
    })
  const paths = (): readonly unknown[] => requests.map(({ url }) => url?.split('?')[0])
  const methods = (): readonly unknown[] => requests.map(({ method }) => method)

  before(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const address = server.address()
    assert.ok(typeof address === 'object' && address !== null)
    port = address.port
  })
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'place-'))
    replies = []
    requests = []
  })
  const inherited = process.env
  afterEach(() => {
    process.env = inherited
    rmSync(root, { recursive: true })
  })
  after(() => server.close().closeAllConnections())

  it('is never a directory that only looks like a URL', async () => {
    for (const where of ['gs://bucket/x', 's3:/bucket', 'host:vault'])
      await assert.rejects(openStorage(where, {}), /is neither s3:/)
  })

  it('is not written to when its file system is gone', async () => {
    const place = await openStorage(root, {})
    await place.claim?.()
    rmSync(root, { recursive: true })
    mkdirSync(root)
    await assert.rejects(place.write('o', Buffer.alloc(1)), /was removed or unmounted/)
  })

  it('fails for good if it refuses the keys or has no such bucket, but not for an expired token or a full quota', async () => {
    const cases = [
      [403, 'AccessDenied', true],
      [403, 'SignatureDoesNotMatch', true],
      [404, 'NoSuchBucket', true],
      [400, 'ExpiredToken', false],
      [403, 'QuotaExceeded', false],
    ] as const
    for (const [status, code, expected] of cases) {
      replies = [(response) => response.writeHead(status).end(`<Error><Code>${code}</Code></Error>`)]
      const written = (await bucket()).write('o', Buffer.alloc(1))
      await assert.rejects(written, (error) => isLasting(error) === expected, code)
    }
  })

  it('is a bucket with either form of URL, and receives a checksum and the session token', async () => {
    for (const where of ['s3://bucket/x', `http://127.0.0.1:${port}/bucket/x`])
      await (await bucket({ AWS_SESSION_TOKEN: 'token' }, where)).write('o', Buffer.from('abc'))
    assert.deepEqual(paths(), ['/bucket/x/o', '/bucket/x/o'])
    assert.equal(requests[0]?.headers['content-md5'], 'kAFQmDzST7DWlj99KOF/cg==')
    assert.equal(requests[0].headers['x-amz-security-token'], 'token')
  })

  it('receives a large object without the Expect header, which proxies and some gateways do not reply to', async () => {
    await (await bucket()).write('o', Buffer.alloc(3 * 2 ** 20))
    assert.deepEqual(
      requests.map(({ headers }) => headers.expect),
      [undefined],
    )
  })

  it('gets an object of up to 8 MiB at once, and a larger one in parts with a checksum each', async () => {
    const place = await bucket()
    await place.write('o', Buffer.alloc(PART_BYTES))
    replies = [CREATED, stored, stored, COMPLETED]
    await place.write('o', Buffer.alloc(PART_BYTES + 1))
    assert.deepEqual(methods(), ['PUT', 'POST', 'PUT', 'PUT', 'POST'])
    assert.deepEqual(
      new Set(requests.slice(2, 4).map(({ headers }) => headers['content-md5'])),
      new Set([PART_BYTES, 1].map((bytes) => createHash('md5').update(Buffer.alloc(bytes)).digest('base64'))),
    )
  })

  it('gets a stream in parts, and never completes the upload of a stream that fails', async () => {
    const place = await bucket()
    const mebibytes = (count: number) => Array.from({ length: count }, () => Buffer.alloc(2 ** 20))
    await place.write('o', Readable.from([]))
    replies = [CREATED, stored, stored, COMPLETED]
    await place.write('o', Readable.from(mebibytes(9)))
    assert.deepEqual(methods(), ['PUT', 'POST', 'PUT', 'PUT', 'POST'])
    const sizes = requests.slice(2, 4).map(({ headers }) => Number(headers['content-length']))
    assert.deepEqual(new Set(sizes), new Set([PART_BYTES, 2 ** 20]))
    requests = []
    replies = [CREATED, stored, stored, stored, stored]
    const failing = function* (): Generator<Buffer> {
      yield* mebibytes(40)
      throw new Error('no more')
    }
    await assert.rejects(place.write('o', Readable.from(failing())), /write o .*no more/)
    assert.deepEqual(
      methods().filter((method) => method !== 'PUT'),
      ['POST', 'DELETE'],
    )
  })

  it('retries each request, however many retries the others have needed', async () => {
    const place = await bucket()
    const busyAtFirst: Reply = (response) =>
      String(response.req.headers['amz-sdk-request']).startsWith('attempt=4')
        ? response.end()
        : response.writeHead(503).end()
    replies = Array<Reply>(200).fill(busyAtFirst)
    await Promise.all(Array.from({ length: 50 }, (_, i) => place.write(`o${i}`, Buffer.alloc(1))))
    assert.equal(requests.length, 200)
  })

  it('aborts an upload that fails, and reports that failure even if the abort fails too', async () => {
    const full: Reply = (response) => response.writeHead(403).end('<Error><Code>QuotaExceeded</Code></Error>')
    replies = [CREATED, full, full, denied]
    await assert.rejects((await bucket()).write('o', Buffer.alloc(PART_BYTES + 1)), /write o .*QuotaExceeded/)
    assert.deepEqual(methods(), ['POST', 'PUT', 'PUT', 'DELETE'])
    assert.match(requests[3]?.url ?? '', /uploadId=u/)
  })

  it('aborts only the unfinished uploads with the given prefix, even if the server lists others', async () => {
    const uploads = ['x/own.1', 'x/other', 'y/own.1'].map(
      (key) => `<Upload><Key>${key}</Key><UploadId>u</UploadId></Upload>`,
    )
    replies = [`<ListMultipartUploadsResult>${uploads.join('')}</ListMultipartUploadsResult>`]
    await (await bucket()).abortUploads?.('own')
    assert.deepEqual(methods(), ['GET', 'DELETE'])
    assert.equal(paths()[1], '/bucket/x/own.1')
  })

  it('follows a redirect to the region of the bucket, and remembers it', async () => {
    replies = [
      (response) =>
        response
          .writeHead(301, { 'x-amz-bucket-region': 'eu-north-1' })
          .end('<Error><Code>PermanentRedirect</Code></Error>'),
    ]
    const place = await bucket()
    await read(place)
    await place.write('o', Buffer.alloc(2 * 2 ** 20))
    assert.deepEqual(
      requests.map(({ headers }) => headers.authorization?.split('/')[2]),
      ['us-east-1', 'eu-north-1', 'eu-north-1'],
    )
  })

  it('may have the bucket in its host name, and be behind a proxy', async () => {
    const env = {
      AWS_ENDPOINT_URL: `http://localhost:${port}`,
      AWS_S3_ADDRESSING_STYLE: 'virtual',
    }
    process.env = { http_proxy: `127.0.0.1:${port}` }
    await (await bucket(env)).write('o', Buffer.from('abc'))
    assert.deepEqual(paths(), [`http://bucket.localhost:${port}/x/o`])
  })

  it('is reached over HTTPS through a tunnel, only with a trusted certificate for its name', async () => {
    const certificate = 'test/fixture/tls/localhost.crt'
    const tls = { key: readFileSync('test/fixture/tls/localhost.key'), cert: readFileSync(certificate) }
    const secure = createSecureServer(tls, (_request, response) => response.end(page(['a', 'b'])))
    server.on('connect', (_request, socket) =>
      socket.write('HTTP/1.1 200 OK\r\n\r\n', () => secure.emit('connection', socket)),
    )
    const env = {
      AWS_ACCESS_KEY_ID: 'key',
      AWS_SECRET_ACCESS_KEY: 'secret',
      HTTPS_PROXY: `127.0.0.1:${port}`,
      HOME: root,
    }
    const listed = async (host: string): Promise<string> => {
      const args = ['test/standalone/toolkit/backup/list-one.ts', `https://${host}/bucket/x`]
      return (
        await promisify(execFile)(process.execPath, args, {
          env: { ...env, NODE_EXTRA_CA_CERTS: certificate },
        })
      ).stdout
    }
    assert.equal(await listed('mirror.test'), 'a,b')
    assert.match(await listed('other.test'), /does not match certificate/)
    process.env = env
    await assert.rejects(
      (await bucket(env, 'https://mirror.test/bucket/x')).list(''),
      /self-signed.*set AWS_CA_BUNDLE/,
    )
    for (const name of ['AWS_CA_BUNDLE', 'SSL_CERT_FILE']) {
      const place = await bucket({ ...env, [name]: certificate }, 'https://mirror.test/bucket/x')
      assert.deepEqual(await place.list(''), ['a', 'b'])
    }
  })

  it('reads renewed credentials from a file, and is refused without any', async () => {
    const env = { AWS_ACCESS_KEY_ID: undefined, AWS_PROFILE: 'vault' }
    await assert.rejects(bucket(env), /needs AWS_ACCESS_KEY_ID .* or keys under \[vault\]/)
    const save = (id: string): void =>
      writeFileSync(
        join(root, 'credentials'),
        `[vault]\naws_access_key_id = ${id}\naws_secret_access_key = s\n`,
      )
    save('first')
    const place = await bucket(env)
    await read(place)
    save('second')
    await read(place)
    assert.deepEqual(
      requests.map(({ headers }) => /Credential=(\w+)/.exec(headers.authorization ?? '')?.[1]),
      ['first', 'second'],
    )
  })

  it('is listed across a page without keys', async () => {
    replies = [page(['a'], 'one'), page([], 'two'), page(['b'])]
    assert.deepEqual(await (await bucket()).list(''), ['a', 'b'])
    assert.match(requests[2]?.url ?? '', /continuation-token=two/)
  })

  for (const [what, pages] of Object.entries({
    'a web page': ['<html><body>Welcome</body></html>'],
    'an empty second page': [page(['a'], 'one'), ''],
    'a page that is cut': [page(['a', 'b']).slice(0, -54)],
    'a page that repeats': [page(['a'], 'one'), page(['a'], 'one')],
  }))
    it(`does not mistake ${what} for a listing`, async () => {
      replies = pages
      await assert.rejects((await bucket()).list(''), /cannot list the objects in bucket bucket/)
    })

  it('is read again after a reset, before or within the reply', async () => {
    replies = [
      (response) => response.destroy(),
      (response) => response.setHeader('content-length', 5).write('wh', () => response.destroy()),
      'whole',
    ]
    assert.equal(await read(await bucket()), 'whole')
  })

  it('resumes a download as long as it makes progress, and gives up after five attempts without progress', async () => {
    const text = 'abcdefgh'
    const from =
      (at: number, bytes: number): Reply =>
      (response) => {
        const range = at === 0 ? {} : { 'content-range': `bytes ${at}-${text.length - 1}/${text.length}` }
        response.writeHead(at === 0 ? 200 : 206, { ...range, etag: 'e', 'content-length': text.length - at })
        response.flushHeaders()
        response.write(text.slice(at, at + bytes))
        // The next request shows how much has arrived, so the connection ends in order.
        response.socket?.end()
      }
    replies = Array.from(text, (_, at) => from(at, 1))
    assert.equal(await read(await bucket()), text)
    assert.deepEqual([requests[7]?.headers.range, requests[7]?.headers['if-match']], ['bytes=7-', 'e'])
    requests = []
    replies = Array.from(text, () => from(0, 1))
    await assert.rejects(read(await bucket()), /cannot read o/)
    assert.equal(requests.length, 5)
  })

  it('does not join the parts of two versions of an object', async () => {
    replies = [
      (response) => {
        response.writeHead(200, { etag: 'old', 'content-length': 5 }).write('wh')
        response.socket?.end()
      },
      (response) => response.setHeader('etag', 'new').end('other'),
    ]
    await assert.rejects(read(await bucket()), /cannot read o .*replaced during the download/)
  })

  it('reports why the server refuses', async () => {
    replies = [denied]
    await assert.rejects(read(await bucket()), /cannot read o in bucket bucket: AccessDenied: No way/)
  })
})
