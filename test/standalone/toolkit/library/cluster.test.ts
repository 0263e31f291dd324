import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { cephCommand } from '#toolkit/client/ceph-command.ts'
import { decodeCrushMap, decodeOsdMap, encodeCrushMap } from '#toolkit/library/map.ts'
import { CommandError, startCluster, type Cluster, type ClusterEvent } from '#toolkit/library/monclave.ts'
import { linuxOnly } from '#tools/harness/linux-only.ts'

const LIBRARY = new URL('../../../../dist/library/monclave.js', import.meta.url)

const othersThan = (cluster: Cluster, name: string): readonly string[] =>
  cluster.monitors.filter((other) => other !== name)

const comesTrue = async (isSo: () => boolean): Promise<void> => {
  while (!isSo()) await sleep(20)
}

describe('a cluster that a program has started', () => {
  let cluster: Cluster

  before(async () => {
    cluster = await startCluster({ options: { 'osd pool default size': 2 } })
  })

  after(async () => {
    await cluster.stop()
    assert.equal(existsSync(dirname(cluster.conf)), false)
  })

  it('has a quorum of three that replies to commands', async () => {
    const status = await cluster.command('status')
    assert.equal(status.fsid, cluster.fsid)
    assert.deepEqual(status.quorum_names, ['a', 'b', 'c'])
    const said = await cluster.command('osd pool create', { pool: 'first', pg_num: 8 })
    assert.equal(said, "pool 'first' created")
  })

  it('has the options that it was given', async () => {
    const { pools } = await cluster.command('osd dump')
    assert.equal(pools.find(({ pool_name: name }) => name === 'first')?.size, 2)
  })

  it('accepts a client whose key is in the option key or keyfile', async () => {
    const key = await cluster.command('auth get-or-create-key', {
      entity: 'client.reader',
      caps: ['mon', 'allow r'],
    })
    const keyfile = join(dirname(cluster.conf), 'reader.key')
    writeFileSync(keyfile, `${key}\n`)
    const errorWith = async (name: string, value: string): Promise<string> => {
      const args = { conf: cluster.conf, id: 'reader', help: false, words: ['fsid'] }
      return (await cephCommand({ ...args, settings: [[name, value]] }, {}, Buffer.alloc(0))).err
    }
    assert.equal(await errorWith('key', key), '')
    assert.equal(await errorWith('keyfile', keyfile), '')
    assert.match(await errorWith('key', 'x'), /has no valid key/)
    assert.match(await errorWith('keyfile', `${keyfile}.absent`), /keyfile .*absent: .*No such file/)
  })

  it('rejects a refused command with the error code', async () => {
    const refused = cluster.command('osd pool get', { pool: 'nowhere', var: 'size' })
    await assert.rejects(refused, (error) => error instanceof CommandError && error.code === 'ENOENT')
  })

  it('sends a subscriber the current osdmap and later ones, decoded', async () => {
    const seen: string[] = []
    for await (const { epoch, poolNames } of cluster.client.subscribe('osdmap')) {
      seen.push([...poolNames.values()].join())
      if (poolNames.size === 1 && seen.length === 1)
        await cluster.command('osd pool create', { pool: 'second', pg_num: 8 })
      if (poolNames.size < 2) continue
      assert.ok((await cluster.client.getVersion('osdmap')).newest >= epoch)
      break
    }
    assert.deepEqual([seen.at(0), seen.at(-1)], ['first', 'first,second'])
  })

  it('sends the cluster log, or only its lines from a given level', async () => {
    const lines = cluster.client.log()
    const warnings = cluster.client.log('warn')
    await cluster.command('log', { logtext: ['all is well'] })
    for await (const { name, level, channel, text } of lines) {
      if (text !== 'all is well') continue
      assert.deepEqual([name, level, channel], ['client.admin', 'info', 'cluster'])
      break
    }
    await cluster.command('osd set', { key: 'noout' })
    for await (const { level, text } of warnings) {
      assert.equal(level, 'warn')
      if (text.includes('noout')) break
    }
    await cluster.command('osd unset', { key: 'noout' })
  })

  it('returns and accepts maps as bytes', async () => {
    const map = decodeOsdMap(await cluster.client.commandBytes('osd getmap'))
    assert.deepEqual([...map.poolNames.values()], ['first', 'second'])
    const typeNames = new Map([...map.crush.typeNames, [12, 'planet']])
    await cluster.client.commandBytes('osd setcrushmap', {}, encodeCrushMap({ ...map.crush, typeNames }))
    const changed = decodeCrushMap(await cluster.client.commandBytes('osd getcrushmap'))
    assert.equal(changed.typeNames.get(12), 'planet')
  })

  it('returns the replies to common commands as parsed values', async () => {
    const tree = await cluster.command('osd tree')
    assert.deepEqual([tree.nodes[0]?.name, tree.nodes[0]?.type], ['default', 'root'])
    assert.deepEqual((await cluster.command('mon dump')).quorum, [0, 1, 2])
    assert.deepEqual(await cluster.command('fs ls'), [])
    assert.equal((await cluster.command('df')).stats.total_bytes, 0)
  })

  it('accepts commands when its leader is killed, and lets it rejoin', async () => {
    const { leader } = await cluster.quorum()
    await cluster.kill(leader)
    await cluster.command('osd pool create', { pool: 'third', pg_num: 8 })
    assert.deepEqual((await cluster.quorum(othersThan(cluster, leader))).members, othersThan(cluster, leader))
    await cluster.start(leader)
    assert.deepEqual((await cluster.quorum()).members, ['a', 'b', 'c'])
  })

  it('elects another leader when the network is cut, and emits events about it', async () => {
    const { leader } = await cluster.quorum()
    const events: ClusterEvent[] = []
    const following = cluster.events()
    const reading = (async () => {
      for await (const event of following) events.push(event)
    })()
    const others = othersThan(cluster, leader)
    await cluster.partition([leader], others)
    const { leader: second } = await cluster.quorum(others)
    const elected = (): readonly string[] =>
      events.flatMap((event) =>
        event.type === 'quorum' ? [`${event.leader} of ${event.members.join()}`] : [],
      )
    await comesTrue(() => elected().length >= 2)
    await cluster.heal()
    await cluster.quorum()
    await following.return?.()
    await reading
    assert.notEqual(second, leader)
    assert.deepEqual(elected().slice(0, 2), [`${leader} of a,b,c`, `${second} of ${others.join()}`])
    assert.ok(events.some((event) => event.type === 'commit' && event.map === 'osdmap' && event.epoch > 1))
  })

  it('has a quorum without a paused monitor, which rejoins when it is resumed', async () => {
    cluster.pause('c')
    await cluster.quorum(['a', 'b'])
    await cluster.resume('c')
    await cluster.quorum()
  })
})

describe('the next cluster of a program', () => {
  const pidsOf = ({ conf, monitors }: Cluster): readonly string[] =>
    monitors.map((name) => readFileSync(join(dirname(conf), `mon.${name}.pid`), 'utf8')).sort()

  it('runs in the processes of the previous one, and has none of its data', async () => {
    const first = await startCluster()
    await first.command('osd pool create', { pool: 'left', pg_num: 8 })
    const pids = pidsOf(first)
    await first.stop()
    const second = await startCluster({ options: { 'osd pool default size': 2 } })
    assert.deepEqual(pidsOf(second), pids)
    assert.notEqual(second.fsid, first.fsid)
    assert.deepEqual((await second.command('osd dump')).pools, [])
    const log = readFileSync(join(dirname(second.conf), 'mon.a.log'), 'utf8')
    assert.deepEqual([log.includes(first.fsid), log.includes(second.fsid)], [false, true])
    await second.stop()
  })

  it('has a new process for a monitor that was killed', async () => {
    const first = await startCluster({ monitors: 1 })
    const pids = pidsOf(first)
    await first.kill('a')
    await first.start('a')
    assert.notDeepEqual(pidsOf(first), pids)
    await first.stop()
  })
})

describe('a cluster with invalid settings', () => {
  it('is rejected with the reason', async () => {
    await assert.rejects(startCluster({ monitors: 10 }), /from 1 to 9/)
    await assert.rejects(startCluster({ options: { 'mon leese': 3 } }), /there is no option mon leese/)
    await assert.rejects(startCluster({ options: { 'mon lease': 'long' } }), /mon_lease/)
  })
})

linuxOnly('prctl, to resume the monitor').describe('a program that is killed', () => {
  it('leaves no cluster directory behind, even if a monitor is paused', async () => {
    const script = `
      const { startCluster } = await import(${JSON.stringify(LIBRARY.href)})
      const cluster = await startCluster({ monitors: 2 })
      cluster.pause('b')
      console.log(cluster.conf)`
    const program = spawn(process.execPath, ['--input-type=module', '--eval', script], {
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    const [line] = (await once(program.stdout, 'data')) as [Buffer]
    const directory = dirname(line.toString().trim())
    const before = existsSync(directory)
    program.kill('SIGKILL')
    await comesTrue(() => !existsSync(directory))
    assert.equal(before, true)
  })
})

describe('a copy of the directory of a cluster', () => {
  it('starts with its own data, and leaves the original unchanged', async () => {
    const parent = mkdtempSync(join(tmpdir(), 'monclave-copy-'))
    const poolsAfterCreating = async (name: string, pool: string): Promise<readonly string[]> => {
      const cluster = await startCluster({ monitors: 1, folder: join(parent, name) })
      try {
        await cluster.command('osd pool create', { pool })
        return (await cluster.command('osd dump')).pools.map(({ pool_name: poolName }) => poolName)
      } finally {
        await cluster.stop()
      }
    }
    try {
      await poolsAfterCreating('original', 'a')
      cpSync(join(parent, 'original'), join(parent, 'copy'), {
        recursive: true,
        filter: (path) => !path.endsWith('.asok'),
      })
      assert.deepEqual(await poolsAfterCreating('copy', 'b'), ['a', 'b'])
      assert.deepEqual(await poolsAfterCreating('original', 'c'), ['a', 'c'])
    } finally {
      rmSync(parent, { recursive: true })
    }
  })
})
