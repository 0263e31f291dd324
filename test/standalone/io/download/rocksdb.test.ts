import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createServer, type RequestListener, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { deflateRawSync } from 'node:zlib'
import { cachedPath } from '#io/download/cache-directory.ts'
import { saveInCache, sha256Of } from '#io/download/download.ts'
import { fetchJarFile } from '#io/download/fetch-rocksdb.ts'
import { rocksdbLibrary } from '#io/download/rocksdb.ts'
import { keepFilesPrivate } from '#io/os/file-mode.ts'

const ARTIFACT = { group: 'org.example', name: 'thing', version: '1.2' }
const CONTENT = Buffer.from('what the jar holds, '.repeat(1000))
const DEFLATED = deflateRawSync(CONTENT)
const BEFORE = Buffer.alloc(500, 'before')
const JAR = Buffer.concat([BEFORE, DEFLATED, Buffer.alloc(300, 'after')])
const FILE = { name: 'thing.so', offset: BEFORE.length, length: DEFLATED.length, sha256: sha256Of(CONTENT) }

describe('a file from a jar in a Maven repository', () => {
  const variables = ['MVNW_REPOURL', 'MONCLAVE_ROCKSDB'] as const
  const before = new Map(variables.map((name) => [name, process.env[name]]))
  let server: Server
  let reply: RequestListener

  beforeEach(async () => {
    server = createServer((request, response) => {
      reply(request, response)
    })
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    process.env['MVNW_REPOURL'] = `http://127.0.0.1:${(server.address() as AddressInfo).port}/maven2/`
  })

  afterEach(() => {
    server.close()
    server.closeAllConnections()
    for (const [name, value] of before)
      if (value === undefined) Reflect.deleteProperty(process.env, name)
      else process.env[name] = value
  })

  const whyNot = async (file = FILE): Promise<string> => {
    const result = await fetchJarFile(ARTIFACT, file)
    assert.ok(E.isLeft(result), 'expected an error')
    return result.left
  }

  it('is fetched without the rest of the jar when the server supports range requests', async () => {
    let asked = ''
    reply = ({ url, headers }, response) => {
      asked = `${url ?? ''} ${headers.range ?? ''}`
      response.writeHead(206)
      response.end(JAR.subarray(FILE.offset, FILE.offset + FILE.length))
    }
    const progress: number[] = []
    const result = await fetchJarFile(ARTIFACT, FILE, (bytesDone) => progress.push(bytesDone))
    assert.deepEqual(result, E.right(CONTENT))
    assert.equal(
      asked,
      `/maven2/org/example/thing/1.2/thing-1.2.jar bytes=500-${BEFORE.length + DEFLATED.length - 1}`,
    )
    assert.equal(progress.at(-1), DEFLATED.length)
  })

  it('is extracted when the server sends the whole jar', async () => {
    reply = (_request, response) => response.end(JAR)
    assert.deepEqual(await fetchJarFile(ARTIFACT, FILE), E.right(CONTENT))
  })

  it('is not used when its hash is wrong', async () => {
    reply = (_request, response) => response.end(JAR)
    assert.match(await whyNot({ ...FILE, sha256: 'f00' }), /sha256 is .*, expected f00; not used/)
  })

  it('is not used when it was truncated', async () => {
    reply = (_request, response) => {
      response.writeHead(206, { 'content-length': FILE.length })
      response.write(DEFLATED.subarray(0, 20), () => response.destroy())
    }
    assert.match(await whyNot(), /thing-1\.2\.jar: aborted/)
    reply = (_request, response) => {
      response.writeHead(206)
      response.end(DEFLATED.subarray(0, 20))
    }
    assert.match(await whyNot(), /not used/)
  })

  it('that cannot be fetched is reported with the address and the cause', async () => {
    reply = (_request, response) => {
      response.writeHead(404)
      response.end()
    }
    assert.match(await whyNot(), /^http:.*thing-1\.2\.jar: HTTP 404$/)
    server.close()
    server.closeAllConnections()
    assert.match(await whyNot(), /^http:.*thing-1\.2\.jar: .*ECONNREFUSED/)
  })

  it('is kept in the first directory that can be written', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'download-'))
    const [unusable, usable] = [join(directory, 'file', 'cache'), join(directory, 'cache')]
    writeFileSync(join(directory, 'file'), '')
    assert.deepEqual(await saveInCache([unusable, usable], 'thing', CONTENT), E.right(join(usable, 'thing')))
    assert.equal(cachedPath([unusable, usable], 'thing'), join(usable, 'thing'))
    assert.deepEqual(readdirSync(usable), ['thing'])
    assert.deepEqual(readFileSync(join(usable, 'thing')), CONTENT)
    rmSync(directory, { recursive: true })
  })

  it('is readable by other users, even when a monitor that keeps its files private has fetched it', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'download-'))
    const umask = process.umask(0o022)
    keepFilesPrivate()
    await saveInCache([join(directory, 'cache', 'rocksdb')], 'thing', CONTENT)
    process.umask(umask)
    const modeOf = (...names: readonly string[]): number => statSync(join(directory, ...names)).mode & 0o777
    const modes = [modeOf('cache'), modeOf('cache', 'rocksdb'), modeOf('cache', 'rocksdb', 'thing')]
    assert.deepEqual(modes, [0o755, 0o755, 0o644])
    rmSync(directory, { recursive: true })
  })

  it('is not used in place of an unusable library that MONCLAVE_ROCKSDB names', async () => {
    process.env['MONCLAVE_ROCKSDB'] = '/nowhere/librocksdb.so'
    const result = await rocksdbLibrary()
    assert.ok(E.isLeft(result))
    assert.match(result.left.message, /^MONCLAVE_ROCKSDB=\/nowhere\/librocksdb\.so cannot be used: /)
  })
})
