/**
 * Tests authentication and capabilities: the stock client sends the same commands to one of our monitors and one of
 * Debian's. Exit codes and texts must be the same.
 */
import assert from 'node:assert/strict'
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '#test/standalone/io/net/loopback.ts'
import { type QuorumCluster, startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { type CommandResult, startStockClient, type StockClient } from '#tools/harness/real/stock-client.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const TICKET_TTL = ['auth mon ticket ttl = 12', 'auth service ticket ttl = 12']
const WRONG_KEY = 'AQBmRzpnAAAAABAAiQ0VmBNP0mrnfcPDJpOQyA=='

/** Entities, and the `mon` capability of each. */
const ENTITIES: readonly (readonly [name: string, cap: string])[] = [
  ['client.reader', 'allow r'],
  ['client.rbd', 'profile rbd'],
  ['client.osdlike', 'allow profile osd'],
  ['client.mdslike', 'allow profile mds'],
  ['client.boot', 'allow profile bootstrap-osd'],
  ['client.definer', 'allow profile role-definer'],
  ['client.one', 'allow command "osd pool create" with pool prefix my, allow r'],
  ['client.service', 'allow service osd r, allow service config-key rw'],
  ['client.elsewhere', 'allow rw network 10.0.0.0/8'],
  ['client.here', 'allow rw network 127.0.0.0/8'],
]

const COMMANDS: readonly (readonly string[])[] = [
  ['mon', 'stat'],
  ['osd', 'dump'],
  ['osd', 'blocklist', 'ls'],
  ['osd', 'blocklist', 'add', '10.1.2.3:0/1'],
  ['osd', 'pool', 'create', 'mine', '1'],
  ['osd', 'pool', 'create', 'theirs', '1'],
  ['auth', 'ls'],
  ['auth', 'get-or-create', 'client.new', 'mon', 'allow r'],
  ['config-key', 'exists', 'a'],
  ['config-key', 'set', 'a', 'b'],
  ['config', 'set', 'osd', 'debug_osd', '1'],
  ['tell', 'mon.a', 'version'],
]

const CAPS: readonly string[] = [
  ...['allow', 'allow x', 'allow rwx', 'allow *', 'allow rw, allow r', 'allow r;allow w', '*', 'r', '', ' '],
  ...[
    'allow r allow w',
    'allow q',
    'deny r',
    'profile',
    'profile nonsense',
    'allow profile osd',
    'allow profile',
  ],
  ...[
    'allow command',
    'allow command "osd dump"',
    'allow command foo with bar=baz',
    'allow command foo with bar prefix',
  ],
  ...['allow command foo with bar regex "x"', 'allow command foo with a=1 b prefix c', 'allow command "foo'],
  ...[
    'allow service osd r',
    'allow service',
    'allow service osd',
    'allow osd r',
    'allow r network 10.0.0.0/8',
  ],
  ...[
    'allow r network 10.0.0.0',
    'allow r network',
    'allow r network junk',
    'allow fsname=a',
    'allow r fsname=a',
  ],
]

// Removes what differs from run to run: times, addresses, and the client's log, which it may exit without writing.
const settled = ({ code, stderr }: CommandResult): { code: number | null; stderr: string } => ({
  code,
  stderr: stderr
    .replaceAll(/\d{4}-\S+T\S+ [0-9a-f]+ +-?\d+ .*/g, '')
    .replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+\+0000/g, 'TIME')
    .replaceAll(/127\.0\.0\.1:\d+(\/\d+)?/g, 'ADDR')
    .replaceAll(/\n+/g, '\n')
    .trim(),
})

describe('authentication and capabilities, compared with the real monitor', () => {
  const clusters = new Map<string, QuorumCluster>()
  const clients = new Map<string, StockClient>()
  const at = (name: string): QuorumCluster => {
    const cluster = clusters.get(name)
    assert.ok(cluster !== undefined)
    return cluster
  }
  /** Runs a command on both monitors, over one open connection for each identity. */
  const ask = async (
    identity: readonly string[],
    args: readonly string[],
    pair = '',
  ): Promise<CommandResult[]> =>
    Promise.all(
      ['ours', 'real'].map(async (which) => {
        const client = clients.get(which)
        assert.ok(client !== undefined)
        return client.run(['-c', at(which + pair).conf, ...identity], args)
      }),
    )
  const same = async (
    identity: readonly string[],
    args: readonly string[],
    pair = '',
  ): Promise<number | null> => {
    const [ours, real] = (await ask(identity, args, pair)).map(settled)
    assert.deepEqual(ours, real, `${identity.join(' ')} ${args.join(' ')}`)
    return ours?.code ?? null
  }

  before(async function () {
    if (!haveCeph()) {
      console.log('      skipped: ceph-mon is not installed')
      this.skip()
    }
    const debug = ['[mon]', 'debug mon = 10', 'debug ms = 10']
    const start = (name: string, port: number, settings: readonly string[]): void =>
      void clusters.set(name, startQuorum(port, [name.startsWith('ours') ? 'ours' : 'real'], settings))
    start('ours', PORT, debug)
    start('real', PORT + 2, [])
    // Only one test has short tickets: when one expires, librados writes to the stderr that the others compare.
    start('ours-renewing', PORT + 8, [...TICKET_TTL, ...debug])
    // librados 16 opens a new session if a keepalive is answered within the tick that has sent it. Source: MonClient::tick.
    const secure = ['ms mon service mode = secure', 'mon client ping timeout = 0']
    start('ours-secure', PORT + 4, secure)
    start('real-secure', PORT + 6, secure)
    for (const cluster of clusters.values()) await waitForQuorum(cluster)
    for (const which of ['ours', 'real']) {
      clients.set(which, startStockClient())
      for (const [name, cap] of ENTITIES) {
        const keyring = at(which).ok(['auth', 'get-or-create', name, 'mon', cap])
        appendFileSync(join(at(which).directory, 'keyring'), keyring)
      }
    }
  })
  after(() => {
    for (const client of clients.values()) client.stop()
    for (const cluster of clusters.values()) cluster.stop()
  })

  it('a wrong key and an unknown entity are refused with the same message', () => {
    for (const name of ['client.admin', 'client.nobody']) {
      const [ours, real] = ['ours', 'real'].map((which) =>
        settled(at(which).ceph(['-n', name, '--key', WRONG_KEY, 'mon', 'stat'])),
      )
      assert.deepEqual(ours, real)
      assert.match(ours?.stderr ?? '', /errno 13.*permission denied/)
    }
  })

  for (const [name, cap] of ENTITIES)
    it(`${name} with '${cap}' may run the same commands`, async () => {
      const codes: (number | null)[] = []
      for (const command of COMMANDS) codes.push(await same(['-n', name], command))
      assert.ok(codes.some((code) => code !== 0))
    })

  it('the same capabilities are accepted, and the others are refused with the same message', async () => {
    await same([], ['auth', 'get-or-create', 'client.caps'])
    let refused = 0
    for (const text of CAPS)
      if ((await same([], ['auth', 'caps', 'client.caps', 'mon', text])) !== 0) refused++
    assert.ok(refused > 5 && refused < CAPS.length - 5, `${refused} of ${CAPS.length} refused`)
  })

  it('an open session gets the changed capabilities of its entity; with the real monitor it keeps the old ones', async () => {
    const identity = ['-n', 'client.open']
    const pair = ['ours-secure', 'real-secure'].map(at)
    for (const { ok, directory } of pair) {
      const keyring = ok(['auth', 'get-or-create', 'client.open', 'mon', 'allow rw'])
      appendFileSync(join(directory, 'keyring'), keyring)
    }
    assert.equal(await same(identity, ['osd', 'set', 'noout'], '-secure'), 0)
    for (const { ok } of pair) ok(['auth', 'caps', 'client.open', 'mon', 'allow r'])
    const unset = (): Promise<CommandResult[]> => ask(identity, ['osd', 'unset', 'noout'], '-secure')
    // The change is applied in a later step than its commit.
    let replies = await unset()
    for (let tries = 0; replies[0]?.code === 0 && tries < 120; tries++) replies = await sleep(500).then(unset)
    assert.deepEqual(
      replies.map(({ code }) => code),
      [13, 0],
    )
    assert.equal(await same(identity, ['mon', 'stat'], '-secure'), 0)
  })

  for (const mode of ['crc', 'secure'])
    it(`a client with only ${mode} mode is served; a monitor that requires secure mode replies like the real one`, async () => {
      const seen = at('ours').log('a').length
      assert.equal(at('ours').ceph(['--ms_mon_client_mode', mode, 'mon', 'stat']).code, 0)
      const isLogin = (line: string): boolean =>
        ['connection established', 'incoming=true', `mode=${mode} revision=1`].every((part) =>
          line.includes(part),
        )
      // The log is written in the background.
      await until(() => at('ours').log('a').slice(seen).split('\n').some(isLogin), `a login in ${mode} mode`)
      const [ours, real] = ['ours-secure', 'real-secure'].map((which) =>
        settled(at(which).ceph(['--ms_mon_client_mode', mode, 'mon', 'stat'])),
      )
      assert.deepEqual(ours, real)
      assert.equal(ours?.code === 0, mode === 'secure')
    })

  it('a client that stays connected renews its tickets, and can still write', async () => {
    const { conf, log } = at('ours-renewing')
    const write = async (): Promise<unknown> =>
      (await clients.get('ours')?.run(['-c', conf], ['config-key', 'set', 'later', 'x']))?.code
    assert.equal(await write(), 0)
    // Longer than the first ticket is valid.
    await sleep(13_000)
    await until(() => log('a').includes('dispatch to auth: MAuth'), 'a renewal')
    assert.equal(await write(), 0)
  })
})
