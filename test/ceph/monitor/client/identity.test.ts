/** Tells a new request of librados from a repeated one. */
import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { examplesIn } from '#tools/docs/examples.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { CLIENT, Links, linkSettings } from '#tools/harness/real/links.ts'
import { wholeQuorum } from '#tools/harness/real/mon-status.ts'
import { makeQuorum, type QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'

const PORT = firstPort(import.meta.filename)
const NAMES = ['a', 'b', 'c']
const MONCLAVE = join(import.meta.dirname, '../../../../bin/monclave')
const PYTHON = '/usr/bin/python3'
const CLIENT_SCRIPT = join(import.meta.dirname, 'identity-client.py')
const SETTINGS = [
  '[client]',
  'admin socket =',
  'mon client hunt interval = 0.5',
  'mon client ping interval = 1',
  'mon client ping timeout = 4',
  ...linkSettings(PORT, NAMES),
]

describe('the identity of a request of librados', () => {
  let cluster: QuorumCluster | undefined
  let links: Links | undefined
  const running = (): QuorumCluster => cluster ?? assert.fail('no cluster')
  const lastSnapId = (): number =>
    (JSON.parse(running().ok(['osd', 'dump', '-f', 'json'])) as { pools: { snap_seq: number }[] }).pools[0]!
      .snap_seq

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = makeQuorum(PORT, ['ours', 'ours', 'ours'], SETTINGS)
    links = await Links.open(cluster)
    NAMES.forEach(cluster.start)
    await wholeQuorum(cluster.adminSocket, NAMES, 60_000)
    cluster.ok(['osd', 'pool', 'create', 'p', '1'])
  })

  after(() => {
    links?.close()
    cluster?.stop()
  })

  it('differs between forked processes, although they have the same address and number their requests alike', () => {
    const output = execFileSync(PYTHON, [CLIENT_SCRIPT, running().conf, 'fork'], { encoding: 'utf8' })
    const jobs = output
      .trim()
      .split('\n')
      .map((line) => line.split(' '))
    assert.equal(new Set(jobs.map(([address]) => address)).size, 1, output)
    const last = lastSnapId()
    assert.deepEqual(
      jobs.map(([, id]) => Number(id)),
      [last - 2, last - 1, last],
    )
  })

  it('stays the same when the client repeats it at another monitor', async () => {
    const { conf, adminSocket, ok, log } = running()
    const before = lastSnapId()
    const client = spawn(PYTHON, [CLIENT_SCRIPT, conf, 'repeat'], { stdio: ['pipe', 'pipe', 'inherit'] })
    try {
      const lines = createInterface(client.stdout)[Symbol.asyncIterator]()
      const globalId = Number((await lines.next()).value)
      const hasSession = (name: string): boolean =>
        (JSON.parse(ok(['--admin-daemon', adminSocket(name), 'sessions'])) as { global_id: number }[]).some(
          (session) => session.global_id === globalId,
        )
      const first = NAMES.find(hasSession) ?? assert.fail('the client has no session')
      links?.cut([{ from: first, to: CLIENT }])
      client.stdin.end('\n')
      const ids = String((await lines.next()).value)
        .split(' ')
        .map(Number)
      assert.deepEqual([...ids, lastSnapId()], [before + 1, before + 2, before + 2])
      const logs = (): string => NAMES.map(log).join('')
      await until(
        'a monitor has recognized the repetition',
        () => logs().includes('MPoolOp was already executed'),
        logs,
      )
    } finally {
      client.kill()
    }
  })
})

describe("the change log's search for images that share a snapshot id", () => {
  it('names just those', function () {
    if (!haveCeph()) this.skip()
    const pools = 'for pool in disks other; do ceph osd pool create $pool 1; done'
    const images = `${PYTHON} ${join(import.meta.dirname, 'shared-ids.py')}`
    const script = `set -e; { ${pools}; ${images}; } >&2\n${examplesIn('CHANGELOG.md')[0]?.text}`
    const options = [
      '--monitors',
      '1',
      '--osds',
      '1',
      '--managers',
      '0',
      '--osd-store',
      'memstore',
      '--port',
      '0',
    ]
    const output = execFileSync(MONCLAVE, ['run', ...options, '--', 'bash', '-c', script], {
      encoding: 'utf8',
      stdio: 'pipe',
    })
    assert.deepEqual(output.trimEnd().split('\n  '), [
      '77',
      `disks/it's "odd" *@s`,
      'disks/tenant/trashed too@s in the trash',
      'disks/trashed@s in the trash',
      'other/in the data pool@s',
    ])
  })
})
