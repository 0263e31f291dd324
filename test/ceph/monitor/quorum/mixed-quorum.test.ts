import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { entityClient } from '#ceph/auth/cephx/client.ts'
import { parseCryptoKey } from '#ceph/auth/crypto-key.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { MONITOR_LIMITS } from '#monitor/core/limits.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { LegacySession } from '#test/standalone/io/net/legacy-session.ts'
import { until } from '#tools/harness/real/daemons.ts'
import {
  damageInLog,
  type Implementation,
  LEGACY_PORT_OFFSET,
  makeQuorum,
  type QuorumCluster,
  waitForQuorum,
} from '#tools/harness/real/quorum-cluster.ts'

const PORT = firstPort(import.meta.filename)

const RECLAIM = 'auth_allow_insecure_global_id_reclaim'

/** Removes an option from ceph.conf, so that the configuration database can set it. */
const withoutSetting = ({ conf }: QuorumCluster, name: string): void => {
  const lines = readFileSync(conf, 'utf8').split('\n')
  writeFileSync(conf, lines.filter((line) => !line.startsWith(`${name.replaceAll('_', ' ')} =`)).join('\n'))
}

/** A session of client.admin that sends commands without waiting for their replies. */
const legacyAdmin = async (cluster: QuorumCluster, port: number) => {
  const session = await LegacySession.open(port)
  const key = expectDefined(parseCryptoKey(cluster.ok(['auth', 'get-key', 'client.admin']).trim()), 'a key')
  const entityName = { type: ENTITY_TYPE.client, id: 'admin' }
  const wantedServices = ENTITY_TYPE.auth
  const admin = { entityName, key, globalId: 0n, oldTicket: undefined, wantedServices }
  assert.equal((await session.logIn(entityName, entityClient(admin, [], randomBytes(32)))).result, 0)
  await session.message('MMonMap')
  const { fsid } = JSON.parse(cluster.ok(['fsid', '-f', 'json'])) as { fsid: string }
  let tid = 0n
  const order = (command: Readonly<Record<string, string>>): void => {
    const cmd = [JSON.stringify(command)]
    session.say({ _tag: 'MMonCommand', version: 0n, fsid, cmd, data: Buffer.alloc(0) }, ++tid)
  }
  return { session, order }
}

// Each arrangement is a new cluster: two monitors of Debian's packages and one of ours.
const ARRANGEMENTS: readonly (readonly [title: string, port: number, monitors: readonly Implementation[]])[] =
  [
    ['ours as a peon', PORT, ['real', 'real', 'ours']],
    ['ours as the leader', PORT + 10, ['ours', 'real', 'real']],
  ]

for (const [title, port, monitors] of ARRANGEMENTS)
  describe(`a quorum with two real monitors: ${title}`, () => {
    const ours = monitors.indexOf('ours')
    let cluster: QuorumCluster
    before(() => {
      cluster = makeQuorum(port, monitors, [], [], 'both')
      withoutSetting(cluster, RECLAIM)
      for (const name of cluster.names) cluster.start(name)
    })
    after(() => {
      cluster.stop()
    })

    it('has all three members, and the first one leads', async () => {
      const { quorum_leader_name: leader } = await waitForQuorum(cluster)
      assert.equal(leader, 'a')
    })

    it('commits keys, options, entities and pools', () => {
      cluster.ok(['config-key', 'set', 'mixed/key', 'value'])
      cluster.ok(['config', 'set', 'osd', 'debug_osd', '7'])
      cluster.ok(['auth', 'get-or-create', 'client.mixed', 'mon', 'allow r'])
      assert.match(cluster.ceph(['osd', 'pool', 'create', 'mixed', '16']).stderr, /pool 'mixed' created/)
    })

    if (monitors[0] === 'ours')
      it('commits many options together, and real monitors have a version for each', async () => {
        const count = 200
        const committed = (): number =>
          (JSON.parse(cluster.ok(['report'])) as { paxos: { last_committed: number } }).paxos.last_committed
        const before = committed()
        execFileSync('/usr/bin/python3', [
          join(import.meta.dirname, 'config-burst.py'),
          cluster.conf,
          `${count}`,
        ])
        const commits = committed() - before
        assert.ok(commits < count, `${commits} commits`)
        const args = ['config', 'log', `${count}`, '-f', 'json']
        const log = JSON.parse(await cluster.okAt('b', args)) as { changes: { name: string }[] }[]
        assert.deepEqual(
          log.map(({ changes }) => changes.map(({ name }) => name).join()).sort(),
          Array.from({ length: count }, (_, osd) => `osd.${osd}/osd_max_backfills`).sort(),
        )
      })

    it('returns the same data from each monitor', async () => {
      const reads = [
        ['config-key', 'get', 'mixed/key'],
        ['config', 'dump'],
        ['auth', 'get', 'client.mixed'],
        ['osd', 'dump', '-f', 'json'],
        ['osd', 'pool', 'ls', 'detail'],
        ['osd', 'crush', 'rule', 'dump'],
        ['mon', 'dump'],
      ]
      for (const args of reads) {
        const first = await cluster.okAt('a', args)
        for (const mon of ['b', 'c'])
          assert.equal(await cluster.okAt(mon, args), first, `mon.${mon}: ${args.join(' ')}`)
      }
    })

    it('serves a client of the legacy protocol at our monitor', async () => {
      const { session, order } = await legacyAdmin(cluster, port + LEGACY_PORT_OFFSET + ours)
      order({ prefix: 'osd blocklist', blocklistop: 'add', addr: '127.0.0.1:0/42' })
      const { result, text } = await session.message('MMonCommandAck')
      assert.deepEqual([result, text.slice(0, 27)], [0, 'blocklisting 127.0.0.1:0/42'])
      const sessions = cluster.ok(['tell', `mon.${expectDefined(cluster.names[ours], 'a name')}`, 'sessions'])
      assert.match(sessions, /"type": "v1",\s+"addr": "127\.0\.0\.1:0",\s+"nonce": 4242/)
      session.socket.destroy()
    })

    if (ours > 0)
      it('forwards more requests than its window holds, because the real leader replies to its barriers', async () => {
        const { election_epoch: epoch } = await waitForQuorum(cluster)
        const addrs = Array.from(
          { length: 2 * MONITOR_LIMITS.forwardWindow },
          (_, index) => `127.0.0.2:0/${index + 1}`,
        )
        const { session, order } = await legacyAdmin(cluster, port + LEGACY_PORT_OFFSET + ours)
        for (const addr of addrs) order({ prefix: 'osd blocklist', blocklistop: 'add', addr })
        for (let left = addrs.length; left > 0; left--)
          assert.equal((await session.message('MMonCommandAck')).result, 0)
        session.socket.destroy()
        const listed = (await cluster.okAt('a', ['osd', 'blocklist', 'ls'])).match(/^127\.0\.0\.2:\S+/gm)
        assert.deepEqual(listed?.sort(), addrs.sort())
        assert.equal((await waitForQuorum(cluster)).election_epoch, epoch)
      })

    it('has the same bytes in every store, according to `mon scrub`', async () => {
      // A commit between a request and its reply makes the leader start the scrub again.
      cluster.ok(['config', 'set', 'mon', 'mon_scrub_timeout', '10'])
      cluster.ok(['mon', 'scrub'])
      const scrubbed = (): string => cluster.ok(['log', 'last', '50', 'debug', 'cluster'])
      await until('stores were compared', () => /scrub ok on 0,1,2|scrub mismatch/.test(scrubbed()), scrubbed)
      assert.doesNotMatch(scrubbed(), /scrub mismatch/)
    })

    it('accepts writes when the leader is killed, and lets it rejoin', async () => {
      cluster.kill('a')
      cluster.ok(['config-key', 'set', 'mixed/after', 'the leader died'])
      await waitForQuorum(cluster, ['b', 'c'])
      cluster.start('a')
      await waitForQuorum(cluster)
      cluster.ok(['osd', 'pool', 'create', 'again', '8'])
      for (const mon of cluster.names)
        assert.equal(
          (await cluster.okAt(mon, ['config-key', 'get', 'mixed/after'])).trim(),
          'the leader died',
        )
    })

    if (monitors[0] === 'ours')
      it('disallows insecure reclaims of global ids from the start, also on the real monitors', () => {
        for (const name of cluster.names) {
          const value = JSON.parse(cluster.ok(['tell', `mon.${name}`, 'config', 'get', RECLAIM])) as unknown
          assert.deepEqual(value, { [RECLAIM]: 'false' }, `mon.${name}`)
        }
        assert.doesNotMatch(cluster.ok(['health', 'detail']), /AUTH_INSECURE_GLOBAL_ID_RECLAIM/)
      })

    it('causes no crc mismatch and no failed assertion in any log', () => {
      for (const name of cluster.names) assert.deepEqual(damageInLog(cluster, name), [], `mon.${name}`)
    })
  })
