import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { until } from '#test/standalone/io/net/loopback.ts'
import { findFreePortBase } from '#toolkit/launch/cluster-location.ts'

describe('monclave run', () => {
  const directory = mkdtempSync(join(tmpdir(), 'run-cluster-'))

  after(() => {
    rmSync(directory, { recursive: true })
  })

  /** Runs the program until `isEnough`, then interrupts it; returns its output and exit code. */
  const run = async (
    args: readonly string[],
    isEnough: (said: string) => boolean,
    meanwhile: (said: string) => Promise<void> = () => Promise.resolve(),
    env = process.env,
  ): Promise<{ readonly said: string; readonly code: number | null }> => {
    const running = spawn(process.execPath, ['bin/monclave', 'run', ...args], { stdio: 'pipe', env })
    const ended = once(running, 'exit')
    let said = ''
    for (const stream of [running.stdout, running.stderr])
      stream.on('data', (chunk: Buffer) => {
        said += chunk.toString()
      })
    await until(() => isEnough(said) || running.exitCode !== null, 'what it says')
    await meanwhile(said)
    running.kill('SIGINT')
    const [code] = (await ended) as [number | null]
    return { said, code }
  }

  const isUp = (said: string): boolean => said.includes('Ctrl-C stops')
  const dir = (name: string): readonly string[] => ['--dir', join(directory, name)]

  it('starts a quorum that replies to commands, and stops it on Ctrl-C', async () => {
    const port = await findFreePortBase(3)
    let status = ''
    let metrics = ''
    const { said, code } = await run([...dir('cluster'), '--port', String(port)], isUp, async (text) => {
      status = spawnSync(process.execPath, ['bin/monclave', 'status', ...dir('cluster')], {
        encoding: 'utf8',
      }).stdout
      const [, page = ''] = /mon\.a {2}(http:\S+)/.exec(text) ?? []
      // The reply comes when the line is committed.
      spawnSync(process.execPath, ['bin/monclave', 'ceph', '-d', join(directory, 'cluster'), 'log', 'a line'])
      assert.ok(status.includes(page), status)
      assert.equal((await fetch(page.replace(/\?.*/, 'events'))).status, 401)
      metrics = await (await fetch(page.replace('?', 'metrics?'))).text()
    })
    assert.match(said, /quorum after .*services:\s+mon: 3 daemons, quorum a,b,c/s)
    assert.match(status, /mon\.a .* leader +3 of 3 in quorum\n/)
    assert.match(metrics, /^monclave_quorum_monitors 3$/m)
    assert.equal(code, 0)
  })

  it('has a status that says why a monitor with a damaged store forms no quorum', async () => {
    await run([...dir('damaged'), '--monitors', '1', '--port', String(await findFreePortBase(1))], isUp)
    const store = join(directory, 'damaged/mon.a/store.db')
    for (const name of readdirSync(store)) if (name.endsWith('.log')) rmSync(join(store, name))
    const log = join(directory, 'damaged/mon.a.log')
    let status = ''
    await run(
      dir('damaged'),
      () => readFileSync(log, 'utf8').includes('no quorum'),
      () => {
        status = spawnSync(process.execPath, ['bin/monclave', 'status', ...dir('damaged')], {
          encoding: 'utf8',
        }).stdout
        return Promise.resolve()
      },
    )
    assert.match(
      status,
      /no quorum: mon\.a abstains because its write-ahead log was damaged.*monclave recover/,
    )
  })

  it('gives each monitor its own file for the cluster log', () => {
    for (const name of ['ceph.log', 'ceph.b.log', 'ceph.c.log']) {
      const lines = readFileSync(join(directory, 'cluster', name), 'utf8').split('\n')
      assert.ok(lines.length > 1)
      assert.deepEqual(lines, [...new Set(lines)])
    }
  })

  it('starts a cluster in a moved directory, and suggests monclave ceph when Ceph’s client is missing', async () => {
    renameSync(join(directory, 'cluster'), join(directory, 'moved'))
    const { said, code } = await run(dir('moved'), isUp, undefined, { ...process.env, PATH: '' })
    assert.match(said, /^this cluster was moved from \S+\/cluster; /m)
    assert.match(said, /^ {2}\S+bin\/monclave ceph -s$/m)
    assert.equal(code, 0)
    assert.equal(existsSync(join(directory, 'cluster')), false)
  })

  it('creates the data directories that an interrupted start left missing or incomplete', async () => {
    const moved = join(directory, 'moved')
    for (const name of ['mon.a', 'mon.b', 'mon.c']) rmSync(join(moved, name), { recursive: true })
    mkdirSync(join(moved, 'mon.c', 'store.db.mkfs'), { recursive: true })
    const { said, code } = await run(dir('moved'), isUp)
    assert.match(said, /services:\s+mon: 3 daemons, quorum a,b,c/)
    assert.equal(code, 0)
  })

  it('prints nothing about a quorum when it is stopped before there is one', async () => {
    const hasBegun = (): boolean => readdirSync(join(directory, 'moved')).includes('mon.a.pid')
    const { said, code } = await run(dir('moved'), hasBegun)
    assert.equal(said.trim(), 'stopping')
    assert.equal(code, 0)
  })

  it('names a port that is in use, and creates no cluster', async () => {
    const port = await findFreePortBase(3)
    const other = createServer()
    other.listen(port + 1, '127.0.0.1')
    await once(other, 'listening')
    const { said, code } = await run([...dir('new'), '--port', String(port)], () => false)
    other.close()
    assert.match(said, new RegExp(`^port ${port + 1} is not available: .*in use.*; choose others: --port`))
    assert.equal(code, 1)
    assert.equal(existsSync(join(directory, 'new')), false)
  })
})
