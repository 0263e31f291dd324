/** The client of the command line and of the library, with real monitors that fail and links that are slow. */
import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createConnection, createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '#test/standalone/io/net/loopback.ts'
import { cephCommand } from '#toolkit/client/ceph-command.ts'
import { findFreePortBase } from '#toolkit/launch/cluster-location.ts'
import { type Cluster, connect, startCluster } from '#toolkit/library/monclave.ts'

const NO_INPUT = Buffer.alloc(0)

describe('a client whose monitor fails', () => {
  let cluster: Cluster
  /** Names only mon.a. */
  let conf: string
  beforeEach(async () => {
    cluster = await startCluster()
    conf = join(dirname(cluster.conf), 'a.conf')
    writeFileSync(
      conf,
      `[global]\nmon host = ${cluster.monHost.split(' ')[0]}\nkeyring = ${cluster.keyring}\n`,
    )
  })
  afterEach(() => cluster.stop())

  it('continues with a monitor of the monmap, and gives a new subscriber the current map', async () => {
    await using client = await connect({ conf })
    const poolNames = async (): Promise<readonly string[]> => {
      for await (const map of client.subscribe('osdmap')) return [...map.poolNames.values()]
      assert.fail('no osdmap')
    }
    assert.deepEqual(await poolNames(), [])
    await cluster.kill('a')
    await client.command('osd pool create', { pool: 'later' })
    assert.deepEqual(await poolNames(), ['later'])
  })

  it('logs in while a monitor hangs, and does not call a cluster without quorum stopped', async () => {
    const fsid = (connectTimeoutS: number) =>
      cephCommand({ conf: cluster.conf, help: false, words: ['fsid'], connectTimeoutS }, {}, NO_INPUT)
    cluster.pause('a')
    // Less than the timeout of the handshake with mon.a.
    assert.equal((await fsid(9)).out.toString().trim(), cluster.fsid)
    await Promise.all(['b', 'c'].map(cluster.kill))
    assert.match((await fsid(0.3)).err, /^no reply within 0.3 s: .*\(error connecting to the cluster\)$/)
    await cluster.kill('a')
    // Its launcher still runs.
    assert.match((await fsid(60)).err, /^v2:.*ECONNREFUSED.*\(error connecting to the cluster\)$/)
  })
})

describe('a client behind a faulty link', () => {
  const directory = mkdtempSync(join(tmpdir(), 'link-'))
  const sockets = new Set<Socket>()
  let cluster: Cluster
  let portBase = 0
  let bytesPerMs = Infinity
  /** Called for each chunk from the monitor; true breaks the connection instead of passing the chunk on. */
  let breaks = (): boolean => false
  const link = createServer((near) => {
    const far = createConnection(portBase + 2, '127.0.0.1')
    const close = (): void => [near, far].forEach((socket) => socket.destroy())
    for (const socket of [near, far]) sockets.add(socket.on('error', close).on('close', close))
    far.on('data', (chunk) => (breaks() ? close() : near.write(chunk)))
    near.on('data', (chunk) => {
      far.write(chunk)
      near.pause()
      setTimeout(() => near.resume(), chunk.length / bytesPerMs)
    })
  })

  before(async () => {
    portBase = await findFreePortBase(2)
    const shortTickets = { auth_mon_ticket_ttl: '1', mon_tick_interval: '1' }
    const options = { public_bind_addr: `v2:127.0.0.1:${portBase + 2}`, ...shortTickets }
    const starting = startCluster({ monitors: 1, folder: directory, portBase, options })
    // The link takes the address in the monmap, once the start has found that port free.
    await until(() => existsSync(join(directory, 'monmap')), 'the monmap')
    link.listen(portBase, '127.0.0.1')
    cluster = await starting
    await cluster.client.close()
  })
  after(async () => {
    await cluster.stop()
    for (const socket of sockets) socket.destroy()
    link.close()
    rmSync(directory, { recursive: true })
  })

  it('makes a write once, although its reply is lost', async () => {
    const run = async (...words: string[]): Promise<string> =>
      (await cephCommand({ directory, help: false, words }, {}, input)).out.toString().trim()
    // Only a command is this large, so the next bytes from the monitor are its reply.
    const input = Buffer.alloc(10_000)
    let lost = 0
    breaks = () => lost === 0 && [...sockets].at(-1)!.bytesWritten > input.length && ++lost > 0
    assert.deepEqual([await run('osd', 'create'), lost, await run('osd', 'ls')], ['0', 1, '0'])
  })

  it('does not repeat a write whose reply is lost, if it cannot keep its global id', async () => {
    await using client = await connect({ conf: cluster.conf })
    const keysVersion = async (): Promise<number> =>
      (JSON.parse((await client.commandBytes('report')).toString()) as { auth: { last_committed: number } })
        .auth.last_committed
    // The monitors keep three keys for tickets, so after four rotations none can read that of the client.
    const first = await keysVersion()
    while ((await keysVersion()) < first + 4) await sleep(200)
    const socket = [...sockets].at(-1)!
    const input = Buffer.alloc(10_000)
    const sentBytes = socket.bytesWritten + input.length
    breaks = () => !socket.destroyed && socket.bytesWritten > sentBytes
    await assert.rejects(
      client.commandBytes('osd create', {}, input),
      /the request may have been executed; the client cannot repeat it under its earlier global id/,
    )
    assert.deepEqual(JSON.parse((await client.commandBytes('osd ls', { format: 'json' })).toString()), [0, 1])
  })

  it('completes a request that takes longer than the timeout of keepalives', async () => {
    await using client = await connect({ conf: cluster.conf })
    bytesPerMs = 200
    const reply = await client.commandBytes('fsid', {}, Buffer.alloc(1_200_000))
    assert.equal(reply.toString().trim(), cluster.fsid)
  })
})
