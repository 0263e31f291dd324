import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { Options } from '#ceph/config/options.ts'
import { withPublicAddr } from '#daemon/start/public-network.ts'
import type { LocalAddress } from '#io/os/interfaces.ts'

const on = (
  interfaceName: string,
  ips: readonly string[],
  flags: Partial<LocalAddress> = {},
): readonly LocalAddress[] => ips.map((ip) => ({ interfaceName, ip, isUp: true, hasCarrier: true, ...flags }))

const INTERFACES = [
  ...on('lo', ['127.0.0.1', '10.9.0.5', '::1', 'fd09::5']),
  ...on('down', ['10.4.0.1', '10.5.0.1'], { isUp: false, hasCarrier: false }),
  ...on('unplugged', ['10.2.0.1', '10.4.0.2'], { hasCarrier: false }),
  ...on('eth0', ['10.1.0.5', 'fd00::5', 'fe80::5']),
  ...on('eth1', ['10.2.0.5', '10.9.0.6', 'fd09::6']),
]

const pick = (settings: Record<string, string>): string => {
  const { options, errors } = Options.of({
    cluster: 'ceph',
    type: 'mon',
    id: 'a',
    host: 'h',
    pid: 1,
  }).withAll('file', Object.entries(settings))
  assert.deepEqual(errors, [])
  return E.match(
    (why: string) => why,
    (placed: Options) => placed.string('public_addr'),
  )(withPublicAddr(options, INTERFACES))
}

describe('the address that public_network gives a monitor', () => {
  const cases: readonly [why: string, settings: Record<string, string>, picked: string][] = [
    ['is this machine’s address in the network', { public_network: '10.2.0.0/16' }, 'v2:10.2.0.5:0/0'],
    ['may be in any of several', { public_network: '10.7.0.0/16, fd00::/64' }, 'v2:[fd00::5]:0/0'],
    [
      'is one of an interface named',
      { public_network: '10.0.0.0/8', public_network_interface: 'eth1' },
      'v2:10.2.0.5:0/0',
    ],
    [
      'is that of a routed host, on its loopback device',
      { public_network: '10.9.0.0/24' },
      'v2:10.9.0.5:0/0',
    ],
    ['is that of a routed host with IPv6', { public_network: 'fd09::/64' }, 'v2:[fd09::5]:0/0'],
    ['is not in 127/8 if there is another', { public_network: '0.0.0.0/0' }, 'v2:10.9.0.5:0/0'],
    ['is of the network’s family, and not ::1', { public_network: '::/0' }, 'v2:[fd09::5]:0/0'],
    ['may lack a carrier', { public_network: '10.4.0.0/16' }, 'v2:10.4.0.2:0/0'],
    [
      'is of an interface that is down if there is no other',
      { public_network: '10.5.0.0/16' },
      'v2:10.5.0.1:0/0',
    ],
    ['may be a single address', { public_network: '127.0.0.1/32' }, 'v2:127.0.0.1:0/0'],
    [
      'does not replace public_addr',
      { public_network: '10.2.0.0/16', public_addr: '1.2.3.4' },
      'v2:1.2.3.4:0/0',
    ],
    [
      'replaces a blank public_addr',
      { public_network: '10.2.0.0/16', public_addr: '0.0.0.0' },
      'v2:10.2.0.5:0/0',
    ],
    ['is none without a network', {}, '-'],
    [
      'is missing when no interface is in the network',
      { public_network: '10.7.0.0/16' },
      "unable to find any IP address in networks '10.7.0.0/16' interfaces ''",
    ],
    ['needs the length of the prefix', { public_network: '10.7.0.0' }, 'unable to parse network: 10.7.0.0'],
  ]
  for (const [why, settings, picked] of cases)
    it(why, () => {
      assert.equal(pick(settings), picked)
    })
})
