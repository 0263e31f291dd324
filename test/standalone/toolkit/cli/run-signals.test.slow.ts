/** Tests the effect of signals on `monclave run -- COMMAND`. A terminal sends Ctrl-C to the process group, as these tests do. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { until } from '#test/standalone/io/net/loopback.ts'
import { commandLineOfPid } from '#toolkit/client/process-table.ts'
import { linuxOnly } from '#tools/harness/linux-only.ts'

/** Prints each signal. After the first one it cleans up, which needs the cluster, and exits with 5. */
const CLEANS_UP = `
  let timer
  const cleanUp = () => {
    const pools = child_process.execFileSync(process.execPath, ['bin/monclave', 'ceph', 'osd', 'pool', 'ls'])
    console.log('cleaned up', String(pools).trim())
    process.exit(5)
  }
  for (const name of ['SIGINT', 'SIGTERM'])
    process.on(name, () => {
      console.log(name)
      timer ??= setTimeout(cleanUp, 500)
    })
  setInterval(() => undefined, 1000)
  console.log('ready', process.pid)`
const NEVER_ENDS = `
  process.on('SIGINT', () => console.log('SIGINT'))
  setInterval(() => undefined, 1000)
  console.log('ready', process.pid)`

const node = (script: string): readonly string[] => [process.execPath, '--eval', script]
/** The script runs in a child of the command. */
const inShell = (script: string): readonly string[] => ['/bin/sh', '-c', '"$@"; exit', 'sh', ...node(script)]

describe('monclave run with a command', () => {
  let temporary = ''
  let launcher = 0
  beforeEach(() => {
    temporary = mkdtempSync(join(tmpdir(), 'signals-'))
  })
  afterEach(() => {
    if (commandLineOfPid(launcher)?.includes('bin/monclave') === true) process.kill(-launcher, 'SIGKILL')
    rmSync(temporary, { recursive: true })
  })

  const start = async (
    command: readonly string[],
    env: NodeJS.ProcessEnv = {},
    before: readonly string[] = [],
  ) => {
    const child = spawn(
      process.execPath,
      [...before, 'bin/monclave', 'run', '-n', '1', '--pool', 'p', '--', ...command],
      {
        detached: true,
        stdio: ['ignore', 'pipe', 'ignore'],
        env: { ...process.env, TMPDIR: temporary, ...env },
      },
    )
    launcher = child.pid!
    let said = ''
    child.stdout.on('data', (chunk: Buffer) => (said += chunk.toString()))
    const closed = once(child, 'close')
    await until(() => said.includes('\n'), 'the command')
    const lines = (): readonly string[] => said.trim().split('\n').slice(1)
    const [directory = ''] = readdirSync(temporary)
    return {
      pids: [said.slice('ready'.length), readFileSync(join(temporary, directory, 'mon.a.pid'), 'utf8')].map(
        Number,
      ),
      lines,
      ended: closed.then(([code]: readonly unknown[]) => ({ code, lines: lines() })),
    }
  }

  const nothingIsLeft = async (pids: readonly number[]): Promise<void> => {
    await until(() => pids.every((pid) => commandLineOfPid(pid) === undefined), 'the end of the processes')
    await until(() => readdirSync(temporary).length === 0, 'the deletion of the directory')
  }

  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    for (const [whom, sign] of [
      ['the process group', -1],
      ['the launcher alone', 1],
    ] as const)
      it(`lets the command clean up after exactly one ${signal}, if that is sent to ${whom}`, async () => {
        const { pids, ended } = await start(node(CLEANS_UP))
        process.kill(sign * launcher, signal)
        assert.deepEqual(await ended, { code: 5, lines: [signal, 'cleaned up p'] })
        await nothingIsLeft(pids)
      })

  it('passes SIGINT on to the program for which a shell waits', async () => {
    const { ended } = await start(inShell(CLEANS_UP))
    process.kill(launcher, 'SIGINT')
    assert.equal((await ended).lines[0], 'SIGINT')
  })

  it('passes Ctrl-C on to a command that has left the process group', async () => {
    const leaves = `require('koffi').load(null).func('int setpgid(int, int)')(0, 0)`
    const { ended } = await start(node(`${leaves};${CLEANS_UP}`))
    process.kill(-launcher, 'SIGINT')
    assert.deepEqual(await ended, { code: 5, lines: ['SIGINT', 'cleaned up p'] })
  })

  it('kills everything when the signal is repeated', async () => {
    const { pids, lines, ended } = await start(inShell(NEVER_ENDS))
    process.kill(-launcher, 'SIGINT')
    await until(() => lines().length > 0, 'the first signal')
    const repeat = setInterval(() => process.kill(launcher, 'SIGINT'), 700)
    await until(() => commandLineOfPid(pids[0]!) === undefined, 'the end of the command').finally(() =>
      clearInterval(repeat),
    )
    await ended
    await nothingIsLeft(pids)
  })

  /** Leaves a process without a parent, and waits for a signal. */
  const LEAVES_ORPHAN = ['/bin/sh', '-c', '(sleep 600 >/dev/null & echo ready $!); exec sleep 600']

  for (const signal of ['SIGTERM', 'SIGKILL'] as const)
    linuxOnly('/proc').it(`leaves no orphan of the command after ${signal}`, async () => {
      const { pids } = await start(LEAVES_ORPHAN)
      process.kill(launcher, signal)
      await nothingIsLeft(pids)
    })

  linuxOnly('/proc').it('stops when npx alone is killed, although its shell remains', async () => {
    const npx = `process.title = 'npm exec monclave'
      child_process.spawn('sh', ['-c', process.argv.map((word) => "'" + word + "' ").join('') + '; exit'], { stdio: 'inherit' })`
    const { pids } = await start(LEAVES_ORPHAN, {}, ['--eval', npx, '--'])
    process.kill(launcher, 'SIGKILL')
    await nothingIsLeft(pids)
  })

  for (const [how, sign, env] of [
    ['with setpriv', 1, {}],
    ['without setpriv', 1, { PATH: '' }],
    ['of its process group, without setpriv', -1, { PATH: '' }],
  ] as const)
    it(`leaves no process and no directory after SIGKILL ${how}`, async () => {
      const { pids } = await start(inShell(NEVER_ENDS), env)
      assert.ok(pids.every((pid) => commandLineOfPid(pid) !== undefined))
      process.kill(sign * launcher, 'SIGKILL')
      await nothingIsLeft(pids)
    })
})
