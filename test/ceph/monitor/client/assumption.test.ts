/** What the specifications assume of clients, as the log of librados shows it. spec/README.md lists the assumptions. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { ERRNO } from '#ceph/errno.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { CLIENT, Links, linkSettings } from '#tools/harness/real/links.ts'
import { wholeQuorum } from '#tools/harness/real/mon-status.ts'
import { makeQuorum, type QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'

const PORT = firstPort(import.meta.filename)
const NAMES = ['a', 'b', 'c']
const SETTINGS = [
  '[client]',
  'admin socket =',
  'mon client hunt interval = 0.5',
  'mon client ping interval = 1',
  'mon client ping timeout = 4',
  ...linkSettings(PORT, NAMES),
]

const startClient = async ({ conf, directory, ok, adminSocket }: QuorumCluster, timeout: number) => {
  const log = join(directory, `client-${timeout}.log`)
  const script = join(import.meta.dirname, 'assumption-client.py')
  const child = spawn('/usr/bin/python3', [script, conf, log, `${timeout}`], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const exited = once(child, 'exit')
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  const globalId = Number((await lines.next()).value)
  const hasSession = (name: string): boolean =>
    (JSON.parse(ok(['--admin-daemon', adminSocket(name), 'sessions'])) as { global_id: number }[]).some(
      (session) => session.global_id === globalId,
    )
  return {
    /** The monitors at which it has a session. */
    monitors: (): readonly string[] => NAMES.filter(hasSession),
    set: async (keys: string): Promise<string> => {
      child.stdin.write(`${keys}\n`)
      return String((await lines.next()).value)
    },
    /** Returns its log. */
    end: async (): Promise<string> => {
      child.stdin.end()
      await exited
      return readFileSync(log, 'utf8')
    },
  }
}

describe('librados', () => {
  let cluster: QuorumCluster | undefined
  let links: Links | undefined
  const running = (): QuorumCluster => cluster ?? assert.fail('no cluster')

  before(async function () {
    if (!haveCeph()) this.skip()
    cluster = makeQuorum(PORT, ['ours', 'ours', 'ours'], SETTINGS)
    links = await Links.open(cluster)
    NAMES.forEach(cluster.start)
    await wholeQuorum(cluster.adminSocket, NAMES, 60_000)
  })

  after(() => {
    links?.close()
    cluster?.stop()
  })

  describe('whose monitor falls silent twice', () => {
    let log: string
    /** Each sending of a command, as its tid and its key. */
    const sent = (): readonly string[] =>
      [...log.matchAll(/_send_command (\d+) \[.*"key": "(\w+)"/g)].map(([, tid, key]) => `${tid}:${key}`)

    before(async () => {
      const client = await startClient(running(), 0)
      try {
        for (const keys of ['k1 k2 k3', 'k4']) {
          links?.mend()
          await until('the client has one session', () => client.monitors().length === 1, String)
          links?.cut(client.monitors().map((from) => ({ from, to: CLIENT })))
          assert.equal(await client.set(keys), keys.replace(/k\d/g, '0'))
        }
      } finally {
        links?.mend()
        log = await client.end()
      }
    })

    it('sends each open command to another monitor, with the same tid and in the same order', () => {
      const first = sent().slice(0, 3)
      assert.deepEqual(
        first.map((one) => one.split(':')[0]),
        ['1', '2', '3'],
      )
      assert.deepEqual(sent().slice(3, 6), first)
    })

    it('sends no command again once it has its reply, and uses no tid twice', () => {
      const last = sent().slice(sent().indexOf('4:k4'))
      assert.deepEqual([...new Set(last)], ['4:k4'])
      assert.ok(last.length >= 2, 'it has not changed its monitor again')
    })

    it('subscribes again to the monmaps after its own, and to all options', () => {
      const { epoch } = JSON.parse(running().ok(['mon', 'dump', '-f', 'json'])) as { epoch: number }
      const last = [...log.matchAll(/--> .* mon_subscribe\(\{(.*monmap.*)\}\)/g)].at(-1)?.[1] ?? ''
      assert.deepEqual(
        last.split(',').filter((one) => /^(config|monmap)=/.test(one)),
        ['config=0+', `monmap=${epoch + 1}+`],
      )
    })
  })

  it('gives a write up after rados_mon_op_timeout, and the write can still take effect', async () => {
    const { ceph } = running()
    const client = await startClient(running(), 2)
    try {
      await until('the client has one session', () => client.monitors().length === 1, String)
      links?.cut(client.monitors().map((to) => ({ from: CLIENT, to })))
      assert.equal(await client.set('late'), `${-ERRNO.ETIMEDOUT}`)
      links?.mend()
      await until('the key is set', () => ceph(['config-key', 'get', 'late']).code === 0, String)
    } finally {
      links?.mend()
      await client.end()
    }
  })
})
