import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { queryAdminSocket } from '#io/admin/client.ts'
import type { AdminReply, AdminRequest } from '#io/admin/protocol.ts'
import { listenAdminSocket, type AdminSocket } from '#io/admin/socket.ts'

const directory = mkdtempSync(join(tmpdir(), 'asok-'))
const path = join(directory, 'ceph-mon.a.asok')

// Sends the chunks one after the other; returns the whole reply, or undefined when the server closes without one.
const exchange = (...pieces: readonly Buffer[]): Promise<Buffer | undefined> =>
  new Promise((resolve) => {
    const chunks: Buffer[] = []
    const socket = connect(path)
    socket.on('data', (chunk: Buffer) => chunks.push(chunk))
    socket.on('error', () => undefined)
    socket.on('close', () => {
      resolve(chunks.length === 0 ? undefined : Buffer.concat(chunks))
    })
    const [first = Buffer.alloc(0), ...rest] = pieces
    socket.write(first)
    for (const [i, piece] of rest.entries()) setTimeout(() => socket.write(piece), 20 * (i + 1))
  })

const payload = async (...pieces: readonly Buffer[]): Promise<string> => {
  const reply = await exchange(...pieces)
  assert.ok(reply !== undefined)
  assert.equal(reply.readUInt32BE(0), reply.length - 4)
  return reply.subarray(4).toString()
}

const text = (string: string): Buffer => Buffer.from(string)

describe('the admin socket', () => {
  let server: AdminSocket
  let requests: AdminRequest[] = []
  const onRequest = (request: AdminRequest): Promise<AdminReply> => {
    requests.push(request)
    if (request.prefix === 'slow') return sleep(50, { code: 0, text: '', data: text('late') })
    if (request.prefix === 'fail')
      return Promise.resolve({ code: -22, text: 'no such thing', data: text('output') })
    return Promise.resolve({ code: 0, text: '', data: text(`did ${request.prefix}`) })
  }
  const listen = (): Promise<E.Either<unknown, AdminSocket>> =>
    listenAdminSocket({ path, mode: 0o600, onRequest })()

  beforeEach(async () => {
    requests = []
    const result = await listen()
    assert.ok(E.isRight(result), JSON.stringify(result))
    server = result.right
  })
  afterEach(async () => {
    await server.close()
  })
  after(() => {
    rmSync(directory, { recursive: true })
  })

  it('accepts JSON that ends in a newline or in byte 0', async () => {
    assert.equal(await payload(text('{"prefix":"0"}\n')), 'did 0')
    const request = '{"prefix":"a b","format":"json","x":[1]}'
    const args = new Map([['x', [1]]])
    assert.equal(await payload(text(`${request}\0`)), 'did a b')
    assert.deepEqual(requests.at(-1), { prefix: 'a b', format: 'json', args, text: request })
  })

  it('replies to a client that has closed its sending side, unless the request is incomplete', async () => {
    const replyTo = async (request: string): Promise<string> =>
      (await buffer(connect(path).end(request))).subarray(4).toString()
    assert.equal(await replyTo('{"prefix":"slow"}\n'), 'late')
    assert.equal(await replyTo('{"prefix"'), '')
  })

  it('accepts a request that arrives in chunks', async () => {
    assert.equal(await payload(text('{"pre'), text('fix":"0"}'), text('\n')), 'did 0')
  })

  it('accepts the legacy requests of four bytes', async () => {
    assert.equal(await payload(Buffer.from([0, 0, 0, 0])), 'did 0')
    assert.equal(await payload(Buffer.from([0, 0]), Buffer.from([0, 2])), 'did perfcounters_schema')
    assert.equal(await payload(Buffer.from([0, 0, 0, 3])), 'did foo')
  })

  it('puts the error before the output', async () => {
    assert.equal(
      await payload(text('{"prefix":"fail"}\n')),
      'ERROR: (22) Invalid argument\nno such thing\noutput',
    )
  })

  // The replies are those of ceph-mon 16.2.15.
  const refusals: readonly [string, string][] = [
    ['abc', 'invalid json'],
    ['[]', 'invalid json'],
    ['', 'invalid json'],
    ['{"prefix":7}', 'invalid json, missing format and/or prefix'],
  ]
  for (const [request, why] of refusals)
    it(`replies to ${JSON.stringify(request)} with: ${why}`, async () => {
      assert.equal(await payload(text(`${request}\n`)), `ERROR: (22) Invalid argument\n${why}\n`)
      assert.deepEqual(requests, [])
    })

  it('accepts a request of 1023 bytes and a newline, and closes the connection on one of 1025', async () => {
    const request = (bytes: number): Buffer => text(`{"prefix":"${'x'.repeat(bytes - 13)}"}\n`)
    assert.match(await payload(request(1023)), /^did x+$/)
    assert.equal(await exchange(request(1025)), undefined)
    assert.equal(await exchange(Buffer.alloc(5000, 'x')), undefined)
  })

  it('has the requested file mode, and its file is deleted on close', async () => {
    assert.equal(statSync(path).mode & 0o777, 0o600)
    await server.close()
    assert.equal(existsSync(path), false)
  })

  it('cannot be opened on a path that another server uses', async () => {
    const second = await listen()
    assert.ok(E.isLeft(second))
    assert.deepEqual(second.left, { _tag: 'AdminSocketInUse', path })
  })

  it('replaces a file that a crash left', async () => {
    await server.close()
    writeFileSync(path, '')
    const result = await listen()
    assert.ok(E.isRight(result))
    server = result.right
    assert.equal(await payload(text('{"prefix":"0"}\n')), 'did 0')
  })

  it('can close while a client has sent only part of its request', async () => {
    const silent = exchange(text('{'))
    await new Promise((resolve) => setTimeout(resolve, 20))
    await server.close()
    assert.equal(await silent, undefined)
  })

  it('replies to the client function, which fails when there is no socket', async () => {
    const reply = await queryAdminSocket(path, { prefix: 'version', format: 'json' })()
    assert.ok(E.isRight(reply))
    assert.equal(reply.right.toString(), 'did version')
    const nobody = await queryAdminSocket(join(directory, 'nobody'), { prefix: 'version' })()
    assert.ok(E.isLeft(nobody))
  })
})
