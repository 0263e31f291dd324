/** Configurations of existing clusters that a monitor encounters when it replaces one of Ceph's. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { connect } from 'node:net'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { parseCryptoKey } from '#ceph/auth/crypto-key.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import { Session } from '#tools/differential/session.ts'
import { cephReleases, runProgram, systemPrograms } from '#tools/harness/real/ceph-release.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { makeQuorum, type QuorumCluster, startQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '#test/ceph/support/ports.ts'

const port = firstPort(import.meta.filename)
const releases = cephReleases()
const newest = expectDefined(releases.at(-1), 'a release of Ceph')

describe('a monitor in an existing configuration', () => {
  let cluster: QuorumCluster
  afterEach(() => cluster.stop())

  const ceph = (...args: string[]): string =>
    runProgram(newest.programs, 'ceph', ['-c', cluster.conf, '--connect-timeout', '30', ...args])

  const hasIpv6 = Object.values(networkInterfaces())
    .flat()
    .some((each) => each?.address === '::1')
  const second = hasIpv6 ? '[::1]' : '127.0.0.2'

  it(`listens on 127.0.0.1 and ${second}, with both protocols`, () => {
    cluster = makeQuorum(port, ['ours'], ['ms bind ipv6 = true'], [], 'both')
    const addrs = ['127.0.0.1', second].flatMap((ip) => [`v2:${ip}:${port}`, `v1:${ip}:${port + 5}`])
    const monmap = join(cluster.directory, 'monmap')
    runProgram(systemPrograms, 'monmaptool', ['--rm', 'a', monmap])
    runProgram(systemPrograms, 'monmaptool', ['--addv', 'a', `[${addrs.join()}]`, monmap])
    rmSync(cluster.dataDirectory('a'), { recursive: true })
    const [program, args] = cluster.program('a')
    runProgram(systemPrograms, program, [...args, '--mkfs', '--monmap', monmap])
    cluster.start('a')
    for (const addr of addrs) assert.match(ceph('-m', addr, 'mon', 'stat'), /quorum 0 a/)
  })

  it('serves clients with ms_crc_data and ms_crc_header off', () => {
    cluster = startQuorum(port, ['ours'], ['ms crc data = false', 'ms crc header = false'], 'both')
    for (const addr of [`v2:127.0.0.1:${port}`, `v1:127.0.0.1:${port + 5}`])
      assert.match(ceph('-m', addr, 'mon', 'stat'), /quorum 0 a/)
  })

  it('closes silent connections after ms_connection_ready_timeout and ms_connection_idle_timeout', async () => {
    cluster = startQuorum(
      port,
      ['ours'],
      ['[mon]', 'ms connection ready timeout = 2', 'ms connection idle timeout = 3'],
    )
    const key = expectDefined(parseCryptoKey(cluster.ok(['auth', 'get-key', 'client.admin']).trim()), 'a key')
    const beforeLogin = connect(port, '127.0.0.1').resume()
    await once(beforeLogin, 'data')
    const entityName = { type: ENTITY_TYPE.client, id: 'admin' }
    const session = new Session([entityAddr('msgr2', '127.0.0.1', port, 0)], {
      entityName,
      key,
      features: FEATURES_16,
    })
    // The defaults are 10 s and 900 s.
    await until(
      'the session is closed',
      () => session.isClosed,
      () => cluster.log('a'),
    )
    await session.close()
    assert.ok(beforeLogin.closed)
  })
})
