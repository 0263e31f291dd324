/**
 * Tests Ceph's own programs over the legacy protocol. They prefer a monitor's v2 address, so this monitor has none.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { encodeMessage } from '#ceph/message/message.ts'
import { unitBytes, LegacySession } from '#test/standalone/io/net/legacy-session.ts'
import { DAEMON_SETTINGS, Daemons, until } from '#tools/harness/real/daemons.ts'
import { makeQuorum, type QuorumCluster, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const PORT = firstPort(import.meta.filename)

describe('a monitor of ours with only a v1 address', () => {
  let cluster: QuorumCluster
  let daemons: Daemons

  const rados = (args: readonly string[], input?: string): string => {
    const command = ['-c', cluster.conf, '-p', 'data', ...args]
    const done = spawnSync('rados', command, {
      encoding: 'utf8',
      timeout: 60_000,
      ...(input === undefined ? {} : { input }),
    })
    assert.equal(done.status, 0, `rados ${args.join(' ')}: ${done.stderr}`)
    return done.stdout
  }

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = makeQuorum(PORT, ['ours'], [...DAEMON_SETTINGS, '[mon]', 'debug ms = 1'], [], 'v1')
    daemons = new Daemons(cluster)
    cluster.start('a')
    await waitForQuorum(cluster)
  })
  after(() => {
    daemons.stop()
    cluster.stop()
  })

  it('serves the stock client', async () => {
    assert.match(cluster.ok(['mon', 'stat']), new RegExp(`mons at {a=v1:127\\.0\\.0\\.1:${PORT}/0}`))
    // The health checks run at every tick.
    await until(
      'the missing v2 address is a warning',
      () => cluster.ok(['health', 'detail']).includes('mon.a is not bound to a msgr2 port'),
      () => cluster.ok(['health', 'detail']),
    )
    assert.match(cluster.ok(['ping', 'mon.a']), /"state": "leader"/)
    assert.match(cluster.ok(['tell', 'mon.a', 'sessions']), /"type": "v1"/)
    const wrong = cluster.ceph([
      '-k',
      '/dev/null',
      '--key',
      'AQBmRzpnAAAAABAAiQ0VmBNP0mrnfcPDJpOQyA==',
      'fsid',
    ])
    assert.deepEqual([wrong.code, /permission denied/i.test(wrong.stderr)], [13, true])
  })

  it('lets an OSD boot, and librados clients use it', async () => {
    daemons.makeOsd('0')
    daemons.start('osd', '0')
    await until(
      'osd.0 is up',
      () => cluster.ok(['osd', 'stat']).includes('1 up'),
      () => cluster.ok(['osd', 'dump']),
    )
    assert.match(cluster.ok(['osd', 'dump']), /osd\.0 up .* v1:127\.0\.0\.1:\d+\/\d+ \[v2:/)
    cluster.ok(['osd', 'pool', 'create', 'data', '8'])
    rados(['put', 'greeting', '-'], 'hello')
    assert.equal(rados(['get', 'greeting', '-']), 'hello')
  })

  it('drops a client that sends a malformed message, and ignores messages that need a login', async () => {
    const auth = {
      _tag: 'MAuth',
      version: 0n,
      protocol: 0,
      payload: Buffer.alloc(0),
      monmapEpoch: 0,
    } as const
    const whole = encodeMessage(auth, { tid: 0n })
    const damaged = await LegacySession.open(PORT)
    damaged.send({ ...whole, front: whole.front.subarray(0, 20) })
    await damaged.closed()
    await until(
      'the reason is logged',
      () => cluster.log('a').includes('message of type 17 cannot be decoded'),
      () => cluster.log('a'),
    )

    const patient = await LegacySession.open(PORT)
    // Before login, a client cannot make the leader propose, and learns nothing but the monitor's status.
    patient.say({ _tag: 'MMonGlobalID', version: 0n, oldMaxId: 0n })
    patient.say({ _tag: 'MMonGetMap' })
    patient.say({ _tag: 'MPing', report: undefined })
    assert.match((await patient.message('MPing')).report ?? '', /"name": "a"/)
    patient.socket.write(unitBytes({ _tag: 'KEEPALIVE2', stamp: { sec: 1, nsec: 2 } }))
    assert.equal((await patient.next())._tag, 'KEEPALIVE2_ACK')
    patient.socket.destroy()
  })

  it('restarts within its process when it is given another address, and listens there', async () => {
    const pid = readFileSync(join(cluster.directory, 'mon.a.pid'), 'utf8')
    const addrs = `[v2:127.0.0.1:${PORT + 1},v1:127.0.0.1:${PORT}]`
    cluster.ok(['mon', 'set-addrs', 'a', addrs])
    await until(
      'mon.a listens on its v2 address',
      () => /starting mon\.a .* at bind addrs \[v2:/.test(cluster.log('a')),
      () => cluster.log('a'),
    )
    // The client learns the v2 address at the v1 address, and connects to it.
    assert.match(cluster.ok(['tell', 'mon.a', 'sessions']), /"type": "v2"/)
    assert.equal(readFileSync(join(cluster.directory, 'mon.a.pid'), 'utf8'), pid)
  })
})
