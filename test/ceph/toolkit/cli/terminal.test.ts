/** Tests that a cluster in the foreground stops cleanly when its terminal closes. */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { until } from '#test/standalone/io/net/loopback.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const MONCLAVE = resolve(import.meta.dirname, '../../../../bin/monclave')
const TERMINAL = join(import.meta.dirname, 'terminal.py')
const MONITORS = ['a', 'b', 'c']
const END_MS_MAX = 20_000

/** Kills the monitors that a failed test has left running. */
const endAll = (cluster: string): void => {
  for (const name of MONITORS)
    try {
      process.kill(Number(readFileSync(join(cluster, `mon.${name}.pid`), 'utf8')), 'SIGKILL')
    } catch {
      // It has ended, as it should.
    }
}

describe('a cluster whose terminal closes', () => {
  for (const leader of ['shell', 'deaf'])
    it(`stops cleanly (session leader: ${leader})`, async function () {
      if (!haveCeph()) this.skip()
      const directory = mkdtempSync(join(tmpdir(), 'terminal-'))
      try {
        const command = [MONCLAVE, 'run', '--dir', join(directory, 'cluster'), '--port', String(PORT)]
        const pid = execFileSync('/usr/bin/python3', [TERMINAL, leader, 'Ctrl-C stops', ...command], {
          encoding: 'utf8',
        }).trim()
        const log = (name: string): string =>
          readFileSync(join(directory, 'cluster', `mon.${name}.log`), 'utf8')
        const hasEnded = (name: string): boolean => log(name).includes('stopped: shutdown requested')
        await until(() => MONITORS.every(hasEnded), 'the end of every monitor', END_MS_MAX)
        await until(() => !existsSync(`/proc/${pid}`), 'the end of the program', END_MS_MAX)
      } finally {
        endAll(join(directory, 'cluster'))
        rmSync(directory, { recursive: true, force: true })
      }
    })
})
