import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import dns from 'node:dns'
import { once } from 'node:events'
import { printAddr } from '#ceph/codec/type/entity-addr.ts'
import type { MonInfo } from '#ceph/map/mon-map/mon-map.ts'
import { loadOptions } from '#daemon/conf/load-options.ts'
import { findMonitorsBySrv, searchDomains } from '#toolkit/client/dns-srv.ts'
import { findMonitors, monAddressesOf } from '#toolkit/client/mon-target.ts'

// Source: RFC 1035, section 4.1; RFC 2782.
const [A, SRV, HEADER_BYTES] = [1, 33, 12]
const u16s = (...values: number[]): Buffer =>
  Buffer.from(values.flatMap((value) => [value >> 8, value & 255]))
const nameOf = (name: string): Buffer =>
  Buffer.from(
    `${name}.`
      .split('.')
      .map((label) => String.fromCharCode(label.length) + label)
      .join(''),
  )
const srv = (priority: number, port: number, host: string): Buffer =>
  Buffer.concat([u16s(priority, 0, port), nameOf(host)])

const ZONE = [
  ['_ceph-mon._tcp.site.test', SRV, srv(10, 6789, 'a.site.test')],
  ['_ceph-mon._tcp.site.test', SRV, srv(20, 4300, 'b.site.test')],
  ['_ceph-mon._tcp.site.test', SRV, srv(10, 3300, 'gone.site.test')],
  ['a.site.test', A, Buffer.from([127, 0, 0, 2])],
  ['b.site.test', A, Buffer.from([127, 0, 0, 3])],
] as const

const replyTo = (query: Buffer): Buffer => {
  const question = query.subarray(HEADER_BYTES, query.indexOf(0, HEADER_BYTES) + 5)
  const answers = ZONE.filter(([name, type]) => question.equals(Buffer.concat([nameOf(name), u16s(type, 1)])))
  return Buffer.concat([
    u16s(query.readUInt16BE(), 0x8180, 1, answers.length, 0, 0),
    question,
    ...answers.flatMap(([, , data]) => [question, u16s(0, 0, data.length), data]),
  ])
}

describe('monitors in DNS', () => {
  const server = createSocket('udp4', (query, from) => server.send(replyTo(query), from.port, from.address))
  const systemServers = dns.getServers()
  const EXPECTED = E.right(['10 v2:127.0.0.2:3300/0', '20 v2:127.0.0.3:4300/0'])
  const printed = E.map((mons: readonly MonInfo[]) =>
    monAddressesOf(mons)
      .map(({ addr, priority }) => `${priority} ${printAddr(addr)}`)
      .sort(),
  )
  before(async () => {
    await once(server.bind(0, '127.0.0.1'), 'listening')
    dns.setServers([`127.0.0.1:${server.address().port}`])
  })
  after(() => {
    dns.setServers(systemServers)
    server.close()
  })

  it('are used when the configuration has none', async () => {
    const settings = [
      ['no_config_file', 'true'],
      ['mon_dns_srv_name', 'ceph-mon_site.test'],
    ] as const
    const loaded = loadOptions({ settings, problems: [] }, {}, 'client')
    assert.ok(E.isRight(loaded))
    assert.deepEqual(printed(await findMonitors(loaded.right)()), EXPECTED)
  })

  it('are looked up in each domain of the search list, and a failure names the queries', async () => {
    assert.deepEqual(printed(await findMonitorsBySrv('ceph-mon', ['other.test', 'site.test'])), EXPECTED)
    const failed = await findMonitorsBySrv('ceph-mon', ['other.test'])
    assert.ok(E.isLeft(failed))
    assert.match(failed.left, /_ceph-mon\._tcp\.other\.test/)
  })

  it('have the search list of LOCALDOMAIN, else of resolv.conf, else of the host name', () => {
    const file = 'domain x\nsearch a b # c\n'
    assert.deepEqual(searchDomains(file, 'l m', 'h.d'), ['l', 'm'])
    assert.deepEqual(searchDomains(file, undefined, 'h.d'), ['a', 'b'])
    assert.deepEqual(searchDomains('', undefined, 'h.d.e'), ['d.e'])
  })
})
