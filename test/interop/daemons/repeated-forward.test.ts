/**
 * A peon of Ceph forwards requests to a leader that dies, and then to the next leader without their senders' names. That leader makes
 * the senders repeat them; see src/monitor/request/forwarded-sender.ts.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type Client, connect } from '../../../src/library/client.ts'
import { DAEMON_SETTINGS, Daemons, until } from '../../../tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '../../../tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../ports.ts'
import { haveCeph } from '../real-mon.ts'

const SETTINGS = [
  ...DAEMON_SETTINGS,
  // The peon must go on serving its clients while the leader is stopped.
  'mon lease = 60',
  'mon election timeout = 2',
  'paxos propose interval = 0.05',
  'osd crush update on start = false',
  'osd class update on start = false',
]

describe('requests that a peon of Ceph forwards again after an election', () => {
  let cluster: QuorumCluster
  let daemons: Daemons
  let client: Client | undefined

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
    client = await connect({ conf, timeoutMs: 120_000 })
    await cluster.okAt('c', ['config-key', 'set', 'first', 'yes'])

    cluster.kill(['a', 'b'], 'SIGSTOP')
    daemons.start('osd', '0', ['--no-mon-config', '-m', peon])
    const writes = [
      cluster.okAt('c', ['config-key', 'set', 'by-librados', 'yes']),
      client.command('config-key set', { key: 'by-library', val: 'yes' }),
      promisify(execFile)('bin/monclave', ['ceph', '-c', conf, 'config-key', 'set', 'by-monclave', 'yes']),
    ]
    const forwarded = ['osd_boot', 'by-librados', 'by-library', 'by-monclave']
    const ops = (): string => cluster.ok(['daemon', cluster.adminSocket('c'), 'ops'])
    const hasAll = (text: string): boolean => forwarded.every((request) => text.includes(request))
    await until('the peon has forwarded all requests', () => hasAll(ops()), ops)
    cluster.kill('a')
    cluster.kill('b', 'SIGCONT')

    await Promise.all(writes)
    const dump = (): string => cluster.ok(['osd', 'dump'])
    await until('osd.0 is up', () => /^osd\.0 up/m.test(dump()), dump)
    const log = cluster.log('b')
    assert.match(log, /MOSDBoot has no sender's name/)
    assert.equal(log.match(/MMonCommand has no sender's name/g)?.length, writes.length)
    assert.doesNotMatch(cluster.ok(['log', 'last', '100', 'debug', 'audit']), /entity='' .*by-/)
  })
})
