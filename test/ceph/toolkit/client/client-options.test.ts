/** Our client finds, reaches and authenticates to monitors by the options that librados reads, with Ceph's monitors and with ours. */
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseCephArguments } from '#toolkit/client/ceph-arguments.ts'
import { cephCommand } from '#toolkit/client/ceph-command.ts'
import { unwrapTask } from '#toolkit/library/client.ts'
import { until } from '#tools/harness/real/daemons.ts'
import {
  LEGACY_PORT_OFFSET,
  type Protocols,
  type QuorumCluster,
  startQuorum,
} from '#tools/harness/real/quorum-cluster.ts'
import { startVault } from '#test/ceph/support/disaster-tools.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const SERVED = 'served'
const NO_CEPHX = ['cluster', 'service'].map((side) => `auth ${side} required = none`)

for (const [i, program] of (['real', 'ours'] as const).entries())
  describe(`our client, with ${program === 'real' ? "Ceph's" : 'our'} monitor`, () => {
    let port = firstPort(import.meta.filename) + 50 * i
    let cluster: QuorumCluster
    const at = (name: string): string => join(cluster.directory, name)
    const v2 = (): string => `127.0.0.1:${port}`
    const v1 = (): string => `127.0.0.1:${port + LEGACY_PORT_OFFSET}`
    const unused = (): string => `127.0.0.1:${port + 9}`

    /** Runs a command line with a ceph.conf of these lines. */
    const run = async (lines: readonly string[], line: string) => {
      writeFileSync(at('client.conf'), ['[global]', `keyring = ${at('keyring')}`, ...lines, ''].join('\n'))
      const args = await unwrapTask(() =>
        Promise.resolve(
          parseCephArguments(['-c', at('$cluster-not.conf, ') + at('client.conf'), ...line.split(' ')]),
        ),
      )
      return cephCommand(args, {}, Buffer.alloc(0))
    }
    const outcome = async (lines: readonly string[], line = 'fsid'): Promise<string> => {
      const { code, err } = await run(lines, line)
      return code === 0 ? SERVED : err
    }

    const withMonitor = (protocols: Protocols, settings: readonly string[] = []): void => {
      before(async function () {
        if (!haveCeph()) this.skip()
        port += 10
        cluster = startQuorum(port, [program], settings, protocols)
        // The monitor listens a moment after it has become a daemon.
        const isUp = async (): Promise<boolean> => (await outcome([], `-c ${cluster.conf} fsid`)) === SERVED
        while (!(await isUp()));
      })
      after(() => haveCeph() && cluster.stop())
    }

    describe('that has both protocols', () => {
      withMonitor('both')

      it('moves from a v1 address to the encrypted protocol', async () => {
        for (const host of [`mon host = v1:${v1()}`, `mon host = ${v1()}`, `[mon.a]\nmon addr = ${v1()}`])
          assert.equal(await outcome(['ms mon client mode = secure', host]), SERVED, host)
      })

      it('prefers mon_host_override to a monmap, and a monmap to mon_host', async () => {
        assert.equal(await outcome([`monmap = ${at('monmap')}`, `mon host = ${unused()}`]), SERVED)
        assert.equal(await outcome([`monmap = ${at('none')}`, `mon host override = ${v2()}`]), SERVED)
        assert.match(await outcome([`mon host = ${v2()}`, `mon host override = ${unused()}`]), /ECONNREFUSED/)
        assert.match(await outcome([`monmap = ${at('keyring')}`]), /is not a monmap/)
      })

      it('stays only at the rank in mon_client_target_rank', async () => {
        const lines = (rank: number) => [`mon host = ${v2()}`, `mon client target rank = ${rank}`]
        assert.equal(await outcome(lines(0)), SERVED)
        assert.match(await outcome(lines(1)), /not used: mon_client_target_rank is 1/)
      })

      it('logs in as `mon.`, and with a key that follows the command', async () => {
        const lines = [
          `mon host = ${v2()}`,
          `keyring = ${at('none')}`,
          '[mon]',
          `keyring = ${at('none')} ${at('keyring')}`,
        ]
        const key = (await run(lines, '-n mon. auth get-key client.admin')).out.toString()
        assert.ok(key !== '' && readFileSync(at('keyring'), 'utf8').includes(key))
        assert.equal(await outcome(lines, `fsid --key ${key}`), SERVED)
        assert.match(await outcome(lines), /^unable to find a keyring .*authentication refused/)
      })

      it('names an option whose value cannot be used', async () => {
        const host = `mon host = ${v2()}`
        assert.match(await outcome([host, 'ms mon client mode = secur']), /^ms_mon_client_mode is 'secur'/)
        assert.match(await outcome([host, 'auth client required = gss']), /^auth_client_required is 'gss'/)
        const { code, err } = await run([host, 'client mount timeout = soon'], 'fsid')
        assert.match(`${code} ${err}`, /^0 parse error setting 'client_mount_timeout'/)
      })

      it('waits for a login as long as client_mount_timeout says', async () => {
        cluster.kill('a', 'SIGSTOP')
        const why = await outcome([`mon host = ${v2()}`, 'client mount timeout = 1'])
        cluster.kill('a', 'SIGCONT')
        assert.match(why, /^no reply within 1 s/)
      })

      it('lets a vault follow the monitor, given its v1 address', async () => {
        writeFileSync(at('vault.conf'), `[global]\nmon host = v1:${v1()}\nms mon client mode = secure\n`)
        const vault = startVault({ ...cluster, conf: at('vault.conf') }, at('vault'))
        try {
          await until('a base', () => vault.said().includes('is up to date'), vault.said, 40_000)
        } finally {
          vault.kill()
        }
      })

      it('is refused in mode crc once the configuration database demands encryption', async () => {
        const lines = [`mon host = ${v2()}`, 'ms mon client mode = crc']
        assert.equal(await outcome(lines, 'config set mon ms_mon_service_mode secure'), SERVED)
        assert.match(await outcome(lines), /authentication refused/)
      })
    })

    describe('that has only msgr v1', () => {
      withMonitor('v1')

      it('is served, unless its key is wrong or it must encrypt', async () => {
        const host = `mon host = [v2:${unused()},v1:${v2()}]`
        assert.equal(await outcome([host], 'config-key set a b'), SERVED)
        assert.equal(await outcome([host], 'tell mon.0 version'), SERVED)
        assert.match(
          await outcome([host, 'key = AQAAAAAAAAAAABAAAQEBAQEBAQEBAQEBAQEBAQ==']),
          /refused: result -13/,
        )
        assert.match(await outcome([host, 'ms mon client mode = secure']), /msgr v1 cannot encrypt/)
      })
    })

    describe('that has neither cephx nor encryption', () => {
      withMonitor('both', [...NO_CEPHX, 'ms mon service mode = crc'])

      it('is served with or without a key, unless it insists on either', async () => {
        for (const host of [`mon host = ${v2()}`, `mon host = v1:${v1()}`]) {
          assert.equal(await outcome([host]), SERVED)
          assert.equal(await outcome([host, `keyring = ${at('none')}`]), SERVED)
          for (const demand of ['auth client required = cephx', 'ms mon client mode = secure'])
            assert.match(await outcome([host, demand]), /authentication refused/, demand)
        }
      })
    })
  })
