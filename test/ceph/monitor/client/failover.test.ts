/**
 * Tests a quorum of ours: the log of a request's steps, the clients that it refuses, and the loss of the leader or all
 * monitors.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'

const PORT = firstPort(import.meta.filename)
const SETTINGS = [
  'debug mon = 10',
  'debug paxos = 10',
  'mon lease = 2',
  'mon election timeout = 2',
  '[client]',
  'admin socket =',
]

describe('a quorum of ours', () => {
  let cluster: QuorumCluster

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = startQuorum(PORT, ['ours', 'ours', 'ours'], SETTINGS)
    await waitForQuorum(cluster)
  })

  after(() => {
    cluster.stop()
  })

  describe('a forwarded `osd pool create`', () => {
    let peon: readonly string[] | undefined
    let leader: readonly string[] = []

    // A client connects to any monitor: pools are created until a peon has received one of the commands.
    before(async () => {
      for (let i = 0; peon === undefined; i++) {
        assert.ok(i < 20, 'no client came to a peon')
        const seen = new Map(cluster.names.map((name) => [name, cluster.log(name).length]))
        const { code, stderr } = cluster.ceph(['osd', 'pool', 'create', `path${i}`, '16'])
        assert.deepEqual({ code, stderr }, { code: 0, stderr: `pool 'path${i}' created\n` })
        const since = (name: string): readonly string[] => cluster.log(name).slice(seen.get(name)).split('\n')
        // Logs are written asynchronously, so wait for the last line of the command.
        const has = (name: string, line: RegExp): boolean => since(name).some((text) => line.test(text))
        const hasReplied = (): boolean => has('a', /reply to osd pool create/)
        await until('the leader has logged its reply', hasReplied, () => cluster.log('a'))
        leader = since('a')
        if (!has('a', /handle_forward \d+ for client\.admin/)) continue
        const sender = (): string | undefined =>
          ['b', 'c'].find((name) => has(name, /handle_command .*pool create/) && has(name, /handle_route/))
        await until('a peon has logged the reply', () => sender() !== undefined, String)
        peon = since(sender() ?? '')
      }
    })

    // Each step writes a line to the log; the lines must be in the order of `patterns`.
    const inOrder = (log: () => readonly string[], patterns: readonly RegExp[]): void => {
      let from = 0
      for (const pattern of patterns) {
        const at = log().findIndex((line, i) => i >= from && pattern.test(line))
        assert.notEqual(at, -1, `no ${String(pattern)} after line ${from} of\n${log().join('\n')}`)
        from = at + 1
      }
    }

    it('is logged by the peon: parsed, allowed, routed, preprocessed, forwarded, replied', () => {
      inOrder(
        () => peon ?? [],
        [
          /handle_command .*"prefix": "osd pool create"/,
          /_allowed_command capable/,
          /dispatch to osdmap: osd pool create/,
          /preprocess osdmap: osd pool create needs an update/,
          /forward_request \d+ mon_command\(.* to mon\.0/,
          /updated osdmap to \d+/,
          /check_subs .*osdmap/,
          /handle_route \d+/,
        ],
      )
    })

    it('is logged by the leader: prepared, proposed, encoded, persisted, refreshed, published, replied', () => {
      inOrder(
        () => leader,
        [
          /handle_forward \d+ for client\.admin/,
          /handle_command .*"prefix": "osd pool create"/,
          /_allowed_command capable/,
          /dispatch to osdmap: osd pool create/,
          /preprocess osdmap: osd pool create needs an update/,
          /prepare osdmap: osd pool create changes osdmap/,
          /propose osdmap/,
          /encode osdmap: \d+ operations/,
          /persist write \d+/,
          /updated osdmap to \d+/,
          /check_subs .*osdmap/,
          /reply to osd pool create: 0 pool 'path\d+' created/,
        ],
      )
    })
  })

  describe('authentication', () => {
    const as = (
      name: string,
      keyring: string,
      args: readonly string[],
      options: readonly string[] = [],
    ): { readonly code: number | null; readonly stderr: string } => {
      const file = join(cluster.directory, `${name}.keyring`)
      writeFileSync(file, keyring)
      return cluster.ceph(['-n', name, '--keyring', file, ...options, ...args])
    }

    const WRONG_KEY = 'AQAAAAAAAAAAABAAUv5gnpRPBBwtvKxVw1pfZw=='

    it('a wrong key is refused with EACCES', () => {
      const { code, stderr } = as('client.admin', `[client.admin]\n\tkey = ${WRONG_KEY}\n`, ['fsid'])
      assert.deepEqual([code, /RADOS permission denied/.test(stderr)], [13, true], stderr)
    })

    it('an unknown entity is refused with EACCES', () => {
      const { code, stderr } = as('client.nobody', `[client.nobody]\n\tkey = ${WRONG_KEY}\n`, ['fsid'])
      assert.deepEqual([code, /RADOS permission denied/.test(stderr)], [13, true], stderr)
    })

    it('a client that may only read cannot write', () => {
      const keyring = cluster.ok(['auth', 'get-or-create', 'client.reader', 'mon', 'allow r'])
      assert.equal(as('client.reader', keyring, ['osd', 'dump']).code, 0)
      const { code, stderr } = as('client.reader', keyring, ['osd', 'pool', 'create', 'mine', '8'])
      assert.deepEqual([code, stderr], [13, 'Error EACCES: access denied\n'])
    })

    for (const mode of ['crc', 'secure'])
      it(`a client can connect in ${mode} mode`, () => {
        const { code } = cluster.ceph([`--ms_mon_client_mode=${mode}`, 'fsid'])
        assert.equal(code, 0)
      })
  })

  describe('when the leader is killed', () => {
    it('the next write of a client succeeds, and both other monitors have it', async () => {
      cluster.ok(['config-key', 'set', 'before', 'the end'])
      cluster.kill('a')
      cluster.ok(['config-key', 'set', 'after', 'the leader died'])
      await waitForQuorum(cluster, ['b', 'c'])
      for (const mon of ['b', 'c'])
        for (const [key, value] of [
          ['before', 'the end'],
          ['after', 'the leader died'],
        ] as const)
          assert.equal((await cluster.okAt(mon, ['config-key', 'get', key])).trim(), value)
    })

    it('it leads again after a restart, and has the write that it missed', async () => {
      cluster.start('a')
      const { quorum_leader_name: leader } = await waitForQuorum(cluster)
      assert.equal(leader, 'a')
      assert.equal((await cluster.okAt('a', ['config-key', 'get', 'after'])).trim(), 'the leader died')
    })
  })

  describe('when all monitors are killed', () => {
    it('all data is still there after a restart', async () => {
      const reads = [
        ['osd', 'dump', '-f', 'json'],
        ['auth', 'ls'],
        ['config-key', 'dump'],
        ['mon', 'dump'],
      ]
      const before = reads.map((args) => cluster.ok(args))
      cluster.kill(cluster.names)
      for (const name of cluster.names) cluster.start(name)
      await waitForQuorum(cluster)
      for (const mon of cluster.names)
        for (const [i, args] of reads.entries())
          assert.equal(await cluster.okAt(mon, args), before[i], `mon.${mon}: ${args.join(' ')}`)
    })

    it("Ceph's own tools can read the store of a stopped monitor", async () => {
      cluster.kill('c', 'SIGTERM')
      const store = join(cluster.dataDirectory('c'), 'store.db')
      const keys = execFileSync('ceph-kvstore-tool', ['rocksdb', store, 'list'], {
        encoding: 'utf8',
        maxBuffer: 1e8,
        stdio: ['ignore', 'pipe', 'ignore'],
      })
      for (const key of ['paxos\tlast_committed', 'osdmap\tlast_committed', 'mon_config_key\tafter'])
        assert.ok(keys.includes(`${key}\n`), key)
      const dump = spawnSync('ceph-monstore-tool', [cluster.dataDirectory('c'), 'dump-keys'], {
        encoding: 'utf8',
      })
      assert.match(dump.stdout, /paxos \/ last_committed/)
      const versions = spawnSync(
        'ceph-monstore-tool',
        [cluster.dataDirectory('c'), 'show-versions', '--', '--map-type', 'osdmap'],
        {
          encoding: 'utf8',
        },
      )
      assert.match(versions.stdout, /last +committed:\s*[1-9]/)
      cluster.start('c')
      await waitForQuorum(cluster)
    })
  })
})
