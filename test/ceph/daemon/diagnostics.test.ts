/** A monitor whose logs are blocked, or whose store fails or is damaged, keeps running if it can, and reports what happened. */
import assert from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import * as fs from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import { queryAdminSocket } from '#io/admin/client.ts'
import { makeQuorum, type QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const WAIT_MS = 60_000
const VALUE = 'x'.repeat(60_000)

const until = async (holds: () => boolean | Promise<boolean>): Promise<void> => {
  const end = performance.now() + WAIT_MS
  while (!(await holds())) {
    assert.ok(performance.now() < end, `still not: ${holds.toString()}`)
    await sleep(50)
  }
}

/** Repeats a call on a pipe until that is full, or empty. */
const exhaust = (call: () => void): void =>
  assert.throws(() => {
    for (;;) call()
  }, /EAGAIN/)

describe('a monitor', () => {
  let cluster: QuorumCluster
  let mon: ChildProcess
  const pipes: number[] = []
  const at = (name: string): string => join(cluster.directory, name)
  const textOf = (name: string): string => fs.readFileSync(at(name), 'utf8')

  before(function () {
    if (!haveCeph()) this.skip()
  })
  beforeEach(() => {
    cluster = makeQuorum(firstPort(import.meta.filename), ['ours'], ['rados mon op timeout = 60'])
  })
  afterEach(async () => {
    await stop('SIGKILL')
    for (const pipe of pipes.splice(0)) fs.closeSync(pipe)
    fs.rmSync(cluster.directory, { recursive: true })
  })

  const launch = (options: readonly string[] = [], env = {}): void => {
    const [program, args] = cluster.program('a')
    const stderr = fs.openSync(at('stderr'), 'a')
    mon = spawn(program, [...args, '-f', ...options], {
      stdio: ['ignore', 'ignore', stderr],
      env: { ...process.env, ...env },
    })
    fs.closeSync(stderr)
  }
  const start = async (...how: Parameters<typeof launch>): Promise<void> => {
    launch(...how)
    const status = queryAdminSocket(cluster.adminSocket('a'), { prefix: 'mon_status' })
    await until(() => status().then((reply) => E.isRight(reply) && reply.right.includes('"leader"')))
  }
  const ended = (): Promise<void> => until(() => mon.exitCode !== null || mon.signalCode !== null)
  const stop = (signal: NodeJS.Signals): Promise<void> => {
    mon.kill(signal)
    return ended()
  }
  const pipeAt = (name: string): { readonly fill: () => void; readonly read: () => string } => {
    execFileSync('mkfifo', [at(name)])
    const fd = fs.openSync(at(name), fs.constants.O_RDWR | fs.constants.O_NONBLOCK)
    pipes.push(fd)
    const bytes = Buffer.alloc(1 << 16)
    let text = ''
    return {
      fill: () => exhaust(() => fs.writeSync(fd, '\n')),
      read: () => {
        exhaust(() => (text += bytes.toString('utf8', 0, fs.readSync(fd, bytes))))
        return text
      },
    }
  }

  for (const [name, options, line] of [
    ['stderr', ['--log-to-stderr=true', '--mon-cluster-log-to-stderr=true'], /^cluster .* a marker$/m],
    ['piped.log', ['--log-file=$run_dir/piped.log'], /a marker/],
    ['ceph.log', [], /a marker/],
    ['trace', ['--monclave-trace=$run_dir/trace'], /\n\n\{/],
  ] as const)
    it(`serves while nobody reads its ${name}, writes the queued lines later, and counts those that its exit drops`, async () => {
      const pipe = pipeAt(name)
      await start(['--debug-mon=10', ...options])
      pipe.fill()
      cluster.ok(['log', 'a marker'])
      await until(() => line.test(pipe.read()))
      pipe.fill()
      cluster.ok(['log', 'lost'])
      await stop('SIGTERM')
      assert.equal(mon.exitCode, 0)
      const report = new RegExp(`[1-9]\\d* log lines for \\S*${name} were dropped: it is blocked`)
      assert.match(textOf(name === 'stderr' ? 'mon.a.log' : 'stderr'), report)
    })

  it('keeps running when the disk of its trace is full', async () => {
    fs.writeFileSync(at('trace'), '')
    fs.truncateSync(at('trace'), 1 << 30)
    await start([`--monclave-trace=${at('trace')}`])
    execFileSync('prlimit', [`--pid=${mon.pid}`, `--fsize=${1 << 30}`])
    cluster.ok(['config-key', 'set', 'k', 'v'])
    await until(() => /problem writing to \S+trace: \(27\)/.test(textOf('stderr')))
  })

  const assertFatal = async (reason: RegExp): Promise<void> => {
    await ended()
    assert.equal(mon.exitCode, 1)
    assert.match(textOf('stderr'), reason)
    const [id, ...others] = fs.readdirSync(at('crash'))
    assert.deepEqual(others, [])
    assert.equal(textOf(`crash/${id}/done`), '')
    for (const file of ['meta', 'log']) assert.match(textOf(`crash/${id}/${file}`), reason)
  }

  it('reports a failed write of its store on stderr and as a crash', async () => {
    await start()
    cluster.ok(['config-key', 'set', 'k', VALUE])
    execFileSync('prlimit', [`--pid=${mon.pid}`, `--fsize=${VALUE.length}`])
    const client = spawn('ceph', ['-c', cluster.conf, 'config-key', 'set', 'k', 'v'], { stdio: 'ignore' })
    await assertFatal(/the store at .* failed: .*File too large/).finally(() => client.kill('SIGKILL'))
  })

  it('reports an exception outside a step in the same way', async () => {
    fs.writeFileSync(at('bug.cjs'), "process.on('SIGUSR2', () => { throw new Error('a bug') })")
    await start([], { NODE_OPTIONS: `--require ${at('bug.cjs')}` })
    mon.kill('SIGUSR2')
    await assertFatal(/a bug/)
  })

  it('reports a store that is too damaged to open in the same way', async () => {
    fs.writeFileSync(at('mon.a/store.db/CURRENT'), 'damaged')
    launch()
    await assertFatal(/Corruption/)
  })

  it('reports a damaged write-ahead log, but not an intact one, and then needs `recover` to continue alone', async () => {
    await start()
    await stop('SIGKILL')
    await start()
    cluster.ok(['config-key', 'set', 'k', VALUE])
    await stop('SIGKILL')
    assert.doesNotMatch(textOf('stderr'), /write-ahead/)
    const wal = fs.readdirSync(at('mon.a/store.db')).findLast((name) => name.endsWith('.log'))
    const path = at(`mon.a/store.db/${wal}`)
    fs.writeFileSync(path, fs.readFileSync(path, 'latin1').replace('xxxxxxxx', 'xxxxyxxx'), 'latin1')
    launch()
    await until(() => /mon\.a abstains.*monclave recover/.test(textOf('mon.a.log')))
    await stop('SIGTERM')
    for (const name of ['stderr', 'mon.a.log'])
      assert.match(textOf(name), new RegExp(`write-ahead log .* is damaged \\(${wal}: .*checksum mismatch`))
    const recover = ['recover', '-c', cluster.conf, '-i', 'a', '--yes']
    assert.throws(
      () => execFileSync('bin/monclave', recover, { stdio: 'pipe' }),
      /log was damaged.*--accept-loss/,
    )
    execFileSync('bin/monclave', [...recover, '--accept-loss'])
    await start()
  })
})
