import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { UNSENT_BYTES_MAX } from '#io/net/limit.ts'
import { until } from '#test/standalone/io/net/loopback.ts'
import { REQUEST_BYTES_MAX, IN_FLIGHT_BYTES_MAX } from '#toolkit/client/mon-session.ts'
import { startCluster, type Cluster } from '#toolkit/library/monclave.ts'

const LIBRARY = new URL('../../../../dist/library/monclave.js', import.meta.url)

describe('a cluster in threads of the program', () => {
  let cluster: Cluster

  before(async () => {
    cluster = await startCluster({ inProcess: true })
  })

  after(async () => {
    await cluster.stop()
    assert.equal(existsSync(dirname(cluster.conf)), false)
  })

  it('has a quorum when its leader is killed, lets it rejoin, and keeps its data', async () => {
    const { leader } = await cluster.quorum()
    await cluster.command('osd pool create', { pool: 'first', pg_num: 8 })
    await cluster.kill(leader)
    const others = cluster.monitors.filter((name) => name !== leader)
    assert.deepEqual((await cluster.quorum(others)).members, others)
    await cluster.start(leader)
    assert.deepEqual((await cluster.quorum()).members, cluster.monitors)
    assert.deepEqual(await cluster.command('osd pool ls'), ['first'])
  })

  it('has a quorum without a monitor that is paused or cut off', async () => {
    cluster.pause('b')
    await cluster.quorum(['a', 'c'])
    await cluster.resume('b')
    await cluster.quorum()
    await cluster.partition(['c'], ['a', 'b'])
    await cluster.quorum(['a', 'b'])
    await cluster.heal()
    await cluster.quorum()
  })
})

describe('the client of a cluster', () => {
  let cluster: Cluster

  before(async () => {
    cluster = await startCluster({ monitors: 1 })
  })

  after(() => cluster.stop())

  it('gets all replies to concurrent commands with more bytes than a connection may hold', async () => {
    const input = Buffer.alloc(IN_FLIGHT_BYTES_MAX / 4)
    const commands = Array.from({ length: UNSENT_BYTES_MAX / input.length + 8 }, () =>
      cluster.client.commandBytes('fsid', {}, input),
    )
    for (const reply of await Promise.all(commands)) assert.equal(reply.toString().trim(), cluster.fsid)
  })

  for (const [who, bytes, text] of [
    ['the monitor', REQUEST_BYTES_MAX - 100, /message of \d+ bytes/],
    ['the client', REQUEST_BYTES_MAX, /command of \d+ bytes/],
  ] as const)
    it(`gets EFBIG from ${who} for a command of ${bytes} bytes`, async () => {
      const refused = cluster.client.commandBytes('fsid', {}, Buffer.alloc(bytes))
      await assert.rejects(refused, { code: 'EFBIG', message: text })
    })
})

describe('a program with a cluster in its threads', () => {
  const startProgram = async (
    last: string,
  ): Promise<{ readonly directory: string; readonly ended: Promise<unknown[]> }> => {
    const script = `
      const { startCluster } = await import(${JSON.stringify(LIBRARY.href)})
      const cluster = await startCluster({ monitors: 1, inProcess: true })
      cluster.pause('a')
      console.log(cluster.conf)
      ${last}`
    const program = spawn(process.execPath, ['--input-type=module', '--eval', script], {
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    const ended = once(program, 'exit')
    const [line] = (await once(program.stdout, 'data')) as [Buffer]
    return { directory: dirname(line.toString().trim()), ended }
  }

  for (const last of ["process.kill(process.pid, 'SIGKILL')", 'process.exit()'])
    it(`leaves no cluster directory behind after ${last}`, async () => {
      const { directory, ended } = await startProgram(last)
      await ended
      await until(() => !existsSync(directory), 'the removal of its directory')
    })
})
