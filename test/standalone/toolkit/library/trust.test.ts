import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, get } from 'node:https'
import type { AddressInfo } from 'node:net'
import tls from 'node:tls'
import { fixture } from '#test/fixture/fixture.ts'
import { trustAtPort } from '#toolkit/library/trust.ts'

describe('the trust in a gateway', () => {
  const [cert, key] = [fixture('tls/localhost.crt').toString(), fixture('tls/localhost.key')]
  const servers = [0, 1].map(() => createServer({ cert, key }, (_, reply) => reply.end()))
  const ports = (): readonly number[] => servers.map((server) => (server.address() as AddressInfo).port)
  before(() => Promise.all(servers.map((server) => once(server.listen(0, '127.0.0.1'), 'listening'))))
  after(() => servers.forEach((server) => server.close()))

  const isTrusted = (port: number): Promise<boolean> =>
    new Promise((resolve) => {
      get({ host: '127.0.0.1', servername: 'localhost', port, agent: false }, (reply) => {
        reply.resume()
        resolve(true)
      }).on('error', () => resolve(false))
    })

  it('leaves another host at its port alone', async () => {
    const end = trustAtPort(ports()[0]!, { ca: cert, hasName: (host) => host === '127.0.0.2' })
    assert.equal(await isTrusted(ports()[0]!).finally(end), false)
  })

  it('holds only for its port, and leaves the process as it was', async () => {
    const { connect } = tls
    const end = trustAtPort(ports()[0]!, { ca: cert, hasName: (host) => host === '127.0.0.1' })
    assert.deepEqual(await Promise.all(ports().map(isTrusted)).finally(end), [true, false])
    assert.equal(await isTrusted(ports()[0]!), false)
    assert.equal(tls.connect, connect)
  })
})
