import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { type EntityAddrvec, parseAddrvec, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { Options } from '#ceph/config/options.ts'
import { isLocalIp, detectNewAddrs } from '#daemon/start/new-address.ts'

const IDENTITY = { cluster: 'ceph', type: 'mon', id: 'a', host: 'h', pid: 1, home: '/' }
const at = (ip: string, port = 3300): EntityAddrvec =>
  expectDefined(parseAddrvec(`[v2:${ip}:${port},v1:${ip}:${port + 3489}]`), 'addresses')
const OLD = '192.0.2.1'
const [NEW, OTHER, PEER] = ['198.51.100.1', '198.51.100.9', '198.51.100.2']

/** The new address of a monitor that the monmap lists at OLD, on a machine with the addresses `local`. */
const goesTo = async (
  local: readonly string[],
  hosts: readonly EntityAddrvec[],
  settings: Readonly<Record<string, string>> = {},
): Promise<string | undefined> => {
  const { options } = Options.of(IDENTITY).withAll('override', Object.entries(settings))
  const addrs = await detectNewAddrs(at(OLD), hosts, options, (ip) => Promise.resolve(local.includes(ip)))
  return addrs && printAddrvec(addrs)
}

describe('a monitor whose address is no longer on its machine', () => {
  it('moves to the one that mon_host or public_addr names, with its ports', async () => {
    assert.equal(await goesTo([NEW, OTHER], [at(NEW), at(PEER)]), printAddrvec(at(NEW)))
    assert.equal(await goesTo([NEW, OTHER], [at(NEW), at(OTHER, 3301)]), printAddrvec(at(NEW)))
    assert.equal(
      await goesTo([NEW, OTHER], [at(NEW), at(OTHER)], { public_addr: OTHER }),
      printAddrvec(at(OTHER)),
    )
  })

  const STAYS: Readonly<Record<string, Parameters<typeof goesTo>>> = {
    'the machine still has the address': [[OLD, NEW], [at(NEW)]],
    'mon_host still names it, as when the network is late at a boot': [[NEW], [at(OLD), at(NEW)]],
    'public_addr still names it': [[NEW], [at(NEW)], { public_addr: OLD }],
    'no address of the machine is named': [[OTHER], [at(NEW), at(PEER)]],
    'two are named': [
      [NEW, OTHER],
      [at(NEW), at(OTHER)],
    ],
    'it listens elsewhere on purpose, as under Rook': [[NEW], [at(NEW)], { public_bind_addr: NEW }],
  }
  for (const [why, scene] of Object.entries(STAYS))
    it(`stays when ${why}`, async () => {
      assert.equal(await goesTo(...scene), undefined)
    })

  it('queries the system for its addresses', async () => {
    assert.deepEqual(await Promise.all(['127.0.0.1', OLD].map(isLocalIp)), [true, false])
  })
})
