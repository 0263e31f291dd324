/** `messenger dump` on real sockets. The fields are those that the examples of Ceph's manual read. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Cluster, startCluster } from '#toolkit/library/monclave.ts'
import { assertDirectoryReplays } from '#tools/replay/chaos.ts'

interface Connection {
  readonly status: { readonly connected: boolean }
  readonly socket_fd: number | null
  readonly peer: { readonly type: string; readonly entity_name: { readonly id: string } }
  readonly protocol: { readonly v2: { readonly con_mode: string; readonly crypto: { readonly rx: string } } }
  readonly tcp_info: {
    readonly tcpi_state: string
    readonly tcpi_rtt_us: number
    readonly tcpi_rto_us: number
  } | null
}

interface Messenger {
  readonly listen_sockets?: readonly { readonly socket_fd: number }[]
  readonly connections?: readonly { readonly async_connection: Connection }[]
}

describe('messenger dump', () => {
  let cluster: Cluster
  let recordings: string

  before(async () => {
    recordings = mkdtempSync(join(tmpdir(), 'messenger-'))
    cluster = await startCluster({ release: 20, options: { monclave_recorder: recordings } })
  })

  after(async () => {
    await cluster.stop()
    rmSync(recordings, { recursive: true })
  })

  const tell = (...args: readonly string[]) =>
    spawnSync(
      process.execPath,
      ['bin/monclave', 'ceph', '-c', cluster.conf, 'tell', 'mon.a', 'messenger', 'dump', ...args],
      { encoding: 'utf8' },
    )
  const dump = (...args: readonly string[]): Messenger => {
    const { status, stdout, stderr } = tell(...args)
    assert.equal(status, 0, stderr)
    return (JSON.parse(stdout) as { messenger: Messenger }).messenger
  }
  const peers = ({ connections = [] }: Messenger, type: string): readonly Connection[] =>
    connections.map((one) => one.async_connection).filter(({ peer }) => peer.type === type)

  it('lists the messengers, and refuses other names', () => {
    assert.deepEqual(JSON.parse(tell().stdout), { messengers: ['mon', 'mon-mgrc'] })
    assert.match(tell('client').stderr, /ENOENT.*use mon or mon-mgrc/)
    assert.deepEqual(dump('mon-mgrc').connections, [])
  })

  it("shows each peer with its encryption and the kernel's statistics", () => {
    const all = dump('mon', '--tcp-info')
    assert.ok(all.listen_sockets![0]!.socket_fd > 2)
    assert.equal(peers(all, 'client')[0]?.peer.entity_name.id, 'admin')
    assert.equal(peers(all, 'mon').length, 2)
    for (const { protocol, tcp_info: tcp } of peers(all, 'mon')) {
      assert.deepEqual([protocol.v2.con_mode, protocol.v2.crypto.rx], ['secure', 'AES-128-GCM'])
      assert.equal(tcp?.tcpi_state, 'established')
      assert.ok(tcp.tcpi_rtt_us > 0 && tcp.tcpi_rtt_us < tcp.tcpi_rto_us)
    }
  })

  it('shows a dead monitor without a socket, and only the lists that are asked for', async () => {
    await cluster.kill('c')
    await cluster.quorum(['a', 'b'])
    const some = dump('mon', 'connections')
    assert.equal(some.listen_sockets, undefined)
    assert.deepEqual(
      peers(some, 'mon')
        .map((one) => [one.status.connected, one.socket_fd !== null, one.tcp_info])
        .sort(),
      [
        [false, false, null],
        [true, true, null],
      ],
    )
  })

  it('can be replayed', async () => {
    await cluster.stop()
    assertDirectoryReplays(recordings, [], Infinity)
  })
})
