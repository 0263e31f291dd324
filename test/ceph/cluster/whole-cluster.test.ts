/**
 * Tests `monclave run` with Ceph's own daemons: the cluster becomes healthy, its data persist, and no process outlives
 * the command.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { until } from '#test/standalone/io/net/loopback.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const MONCLAVE = resolve(import.meta.dirname, '../../../bin/monclave')
const FILE_CLIENT = join(import.meta.dirname, 'file-client.py')
const PORT = firstPort(import.meta.filename)
const DAEMONS = ['--osds', '3', '--managers', '2', '--metadata-servers', '2']
const HEALTHY_MS_MAX = 240_000
const END_MS_MAX = 40_000

describe('a whole cluster that one command starts', function () {
  this.timeout(2 * HEALTHY_MS_MAX)
  let directory = ''
  let running: ChildProcess | undefined
  let said = ''

  const conf = (): string => join(directory, 'cluster', 'ceph.conf')

  /** The command lines of all processes that name the cluster's directory. */
  const processes = (): readonly string[] =>
    readdirSync('/proc').flatMap((pid) => {
      if (!/^\d+$/.test(pid)) return []
      try {
        const command = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ')
        return command.includes(directory) ? [command] : []
      } catch {
        return []
      }
    })

  const start = async (options: readonly string[]): Promise<void> => {
    said = ''
    const child = spawn(MONCLAVE, ['run', '--dir', join(directory, 'cluster'), ...options], { stdio: 'pipe' })
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk: Buffer) => {
        said += chunk.toString()
      })
    running = child
    await until(() => said.includes('Ctrl-C stops') || child.exitCode !== null, 'health', HEALTHY_MS_MAX)
    assert.match(said, /^HEALTH_OK after \d+\.\d s$/m, said)
  }

  const stop = async (signal: NodeJS.Signals): Promise<void> => {
    if (running === undefined) return
    const ended = once(running, 'exit')
    running.kill(signal)
    running = undefined
    await ended
  }

  const rados = (...args: readonly string[]): string =>
    execFileSync('rados', ['-c', conf(), '-p', 'cephfs.data', ...args], { encoding: 'utf8' })
  const file = (...args: readonly string[]): string =>
    execFileSync('/usr/bin/python3', [FILE_CLIENT, conf(), '/greeting', ...args], { encoding: 'utf8' })

  before(function () {
    if (!haveCeph()) this.skip()
    directory = mkdtempSync(join(tmpdir(), 'whole-cluster-'))
  })

  after(async () => {
    await stop('SIGKILL')
    if (directory !== '') rmSync(directory, { recursive: true, force: true })
  })

  it('becomes healthy, and leaves no process when it is stopped', async () => {
    await start(['--port', String(PORT), ...DAEMONS])
    assert.match(said, /mgr: [xy]\(active, .*standbys: [xy]\n.*\n *osd: 3 osds: 3 up .*, 3 in /)
    rados('put', 'object', conf())
    assert.equal(file('hello'), 'hello')
    await stop('SIGINT')
    assert.deepEqual(processes(), [])
  })

  it('still has its data at the next start, and reports a daemon that dies', async () => {
    await start([])
    assert.equal(rados('get', 'object', '-'), readFileSync(conf(), 'utf8'))
    assert.equal(file(), 'hello')
    const pid = readFileSync(join(directory, 'cluster', 'osd.2.pid'), 'utf8').trim()
    process.kill(Number(pid), 'SIGABRT')
    await until(() => said.includes('osd.2 has exited'), 'the report', END_MS_MAX).catch((cause: unknown) => {
      const threads = spawnSync('ps', ['-L', '-o', 'stat,wchan:32,comm', '-p', pid], { encoding: 'utf8' })
      throw new Error(`no report; the OSD's threads:\n${threads.stdout}\nthe launcher has said:\n${said}`, {
        cause,
      })
    })
    // The report begins with the errors that the OSD has logged just before its crash, if there are any.
    assert.match(said, /osd\.2 has exited \(SIGABRT\); from .*:\n(?: .* -1 .*\n){0,2} .*Caught signal/)
    assert.match(rados('ls'), /^object$/m)
  })

  it('leaves no process when the command is killed', async () => {
    await stop('SIGKILL')
    await until(() => processes().length === 0, 'the end of all', END_MS_MAX)
  })
})
