/**
 * A peon of Ceph forwards requests to a leader that dies, and then to the next leader without their senders' names. That leader makes
 * the senders repeat them; see src/monitor/client/request/forwarded-sender.ts.
 */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { loadOptions } from '#daemon/conf/load-options.ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import { withSession } from '#toolkit/client/mon-session.ts'
import { resolveMonTarget } from '#toolkit/client/mon-target.ts'
import { type Client, connect, unwrapTask } from '#toolkit/library/client.ts'
import { DAEMON_SETTINGS, Daemons, until } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const SETTINGS = [
  ...DAEMON_SETTINGS,
  // The peon must go on serving its clients while the leader is stopped.
  'mon lease = 300',
  // A client that leaves a slow peon repeats its request by itself.
  'mon client ping timeout = 300',
  'mon election timeout = 2',
  'paxos propose interval = 0.05',
  'osd crush update on start = false',
  'osd class update on start = false',
]
const TIMEOUT_MS = 200_000
const READ_MS = 2000

describe('requests that a peon of Ceph forwards again after an election', () => {
  let cluster: QuorumCluster
  let daemons: Daemons
  let client: Client | undefined

  const peonRequests = async (): Promise<string> => {
    const reply = await queryAdminSocket(cluster.adminSocket('c'), { prefix: 'ops' })()
    return E.isRight(reply) ? reply.right.toString() : ''
  }

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(firstPort(import.meta.filename), ['ours', 'ours', 'real'], SETTINGS)
    daemons = new Daemons(cluster)
    await waitForQuorum(cluster)
  })
  after(async () => {
    await client?.close()
    daemons.stop()
    cluster.stop()
  })

  it('take effect under their senders’ names: an OSD’s boot, and writes of librados, the library and `monclave ceph`', async () => {
    const peon = `v2:${cluster.addressOf('c')}`
    const conf = join(cluster.directory, 'peon.conf')
    writeFileSync(conf, readFileSync(cluster.conf, 'utf8').replace(/^mon host = .*/m, `mon host = ${peon}`))
    daemons.makeOsd('0')
    client = await connect({ conf, timeoutMs: TIMEOUT_MS })
    const loaded = loadOptions({ conf, settings: [], problems: [] }, {}, 'client')
    assert.ok(E.isRight(loaded))
    const target = await unwrapTask(
      resolveMonTarget(loaded.right, { loginTimeoutMs: TIMEOUT_MS, replyTimeoutMs: TIMEOUT_MS }),
    )
    await cluster.okAt('c', ['config-key', 'set', 'first', 'yes'])

    // A peon whose leader stops between BEGIN and COMMIT has no lease, and Ceph's then forwards nothing. A read shows that it has one.
    const hasLease = async (): Promise<boolean> => {
      const read = client?.command('config-key exists', { key: 'first' }).then(() => true)
      return (await Promise.race([read, sleep(READ_MS, false, { ref: false })])) === true
    }
    for (let attempts = 1; ; attempts++) {
      cluster.kill(['a', 'b'], 'SIGSTOP')
      // A BEGIN that is on its way arrives first.
      await sleep(500)
      if (await hasLease()) break
      assert.ok(attempts < 10, 'the peon never has a lease while its leader is stopped')
      cluster.kill(['a', 'b'], 'SIGCONT')
      await cluster.okAt('c', ['config-key', 'set', 'first', 'yes'])
    }
    daemons.start('osd', '0', ['--no-mon-config', '-m', peon])
    const command = { prefix: 'config-key set', key: 'by-monclave', val: 'yes' }
    const writes = [
      cluster.okAt('c', ['config-key', 'set', 'by-librados', 'yes']),
      client.command('config-key set', { key: 'by-library', val: 'yes' }),
      unwrapTask(() => withSession(target, (session) => session.command(command))).then(({ code }) =>
        assert.equal(code, 0),
      ),
    ]
    // The clients run in this process, so the wait must not block it.
    for (const text of ['osd_boot', 'by-librados', 'by-library', 'by-monclave'])
      for (let attempts = 0; !(await peonRequests()).includes(text); attempts++) {
        assert.ok(attempts < 1000, `the peon has not forwarded ${text}`)
        await sleep(100)
      }
    cluster.kill('a')
    cluster.kill('b', 'SIGCONT')
    // With so long a lease, the peons would miss the leader only after minutes.
    assert.ok(E.isRight(await queryAdminSocket(cluster.adminSocket('c'), { prefix: 'quorum enter' })()))

    await Promise.all(writes)
    const dump = (): string => cluster.ok(['osd', 'dump'])
    await until('osd.0 is up', () => /^osd\.0 up/m.test(dump()), dump)
    assert.doesNotMatch(cluster.ok(['log', 'last', '100', 'debug', 'audit']), /entity='' .*by-/)
    // The log is written asynchronously, and is complete after a shutdown.
    cluster.kill('b', 'SIGTERM')
    const nameless = (type: string): number => cluster.log('b').split(`${type} has no entity name`).length - 1
    assert.ok(nameless('MOSDBoot') > 0, 'the boot was not forwarded again')
    assert.ok(nameless('MMonCommand') >= writes.length, 'not all commands were forwarded again')
    // The peon's own lines for the cluster log have no name either, and are accepted.
    assert.equal(nameless('MLog'), 0)
  })
})
