/** Our client and the monitors of each release of Ceph, whose maps have the newest encodings and, from release 19 on, an MSR rule. */
import assert from 'node:assert/strict'
import { cephCommand } from '#toolkit/client/ceph-command.ts'
import { connect } from '#toolkit/library/monclave.ts'
import { cephReleases } from '#tools/harness/real/ceph-release.ts'
import { monmapMaker, startQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../support/ports.ts'

const MSR_PROFILE =
  'k=2 m=2 crush-failure-domain=host crush-num-failure-domains=2 crush-osds-per-failure-domain=2'.split(' ')

for (const [i, release] of cephReleases().entries())
  describe(`our client, with a monitor of Ceph ${release.version}`, () => {
    it('runs commands, and decodes every map and the log', async () => {
      const port = firstPort(import.meta.filename) + 10 * i
      const cluster = startQuorum(port, [release.programs], [], 'v2', monmapMaker(release))
      try {
        const hasMsr = Number.parseInt(release.version, 10) >= 19
        await using first = await connect({ conf: cluster.conf })
        const osdmaps = first.subscribe('osdmap')
        for (const pool of ['meta', 'data']) await first.command('osd pool create', { pool, pg_num: 1 })
        await first.command('fs new', { fs_name: 'files', metadata: 'meta', data: 'data' })
        if (hasMsr) {
          await first.command('osd set-require-min-compat-client', { version: 'squid' })
          await first.command('osd erasure-code-profile set', { name: 'wide', profile: MSR_PROFILE })
          await first.command('osd crush rule create-erasure', { name: 'wide', profile: 'wide' })
        }
        await first.command('osd pool create', { pool: 'last', pg_num: 1 })
        for await (const map of osdmaps) if (map.pools.size === 3) break

        await using client = await connect({ conf: cluster.conf })
        const firstOf = async <A>(items: AsyncIterable<A>): Promise<A> => {
          for await (const item of items) return item
          assert.fail('the subscription has ended')
        }
        assert.equal((await firstOf(client.subscribe('osdmap'))).crush.ruleNames.size, hasMsr ? 2 : 1)
        assert.equal((await firstOf(client.subscribe('fsmap'))).filesystems.size, 1)
        assert.deepEqual((await firstOf(client.subscribe('monmap'))).ranks, ['a'])
        assert.ok((await firstOf(client.subscribe('mgrmap'))).epoch > 0)
        await firstOf(client.log('debug'))
        // No built-in signature matches, so the monitor's descriptions are fetched and parsed.
        const args = { conf: cluster.conf, help: false, words: ['balancer', 'no-such-command'] }
        assert.match((await cephCommand(args, {}, Buffer.alloc(0))).err, /^no command starts with: balancer/)
      } finally {
        cluster.stop()
      }
    })
  })
