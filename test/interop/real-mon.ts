/** One real ceph-mon in a temporary directory, for tests that need a real peer. */
import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expectDefined } from '../../src/base/assert.ts'
import { parseAddrvec, type EntityAddrvec } from '../../src/codec/type/entity-addr.ts'

export interface RealMon {
  readonly directory: string
  readonly conf: string
  readonly addrs: EntityAddrvec
  readonly keyring: Buffer
  readonly stop: () => void
}

const run = (command: string, args: readonly string[]): string =>
  execFileSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] })

/** Whether the real programs are installed. */
export const haveCeph = (): boolean => {
  try {
    run('ceph-mon', ['--version'])
    return true
  } catch {
    return false
  }
}

/**
 * Starts a monitor `a` on two ports of 127.0.0.1, which must be below the ephemeral range. `other` is the v2 port of a
 * second monitor in its monmap; the function then does not wait for a quorum, because there is none.
 */
export const startRealMon = (
  port: number,
  { settings = [], other }: { readonly settings?: readonly string[]; readonly other?: number } = {},
): RealMon => {
  const directory = mkdtempSync(join(tmpdir(), 'real-mon-'))
  const at = (name: string): string => join(directory, name)
  const addrs = `[v2:127.0.0.1:${port},v1:127.0.0.1:${port + 1}]`
  const fsid = randomUUID()
  writeFileSync(
    at('ceph.conf'),
    [
      '[global]',
      `fsid = ${fsid}`,
      `mon host = ${addrs}`,
      `keyring = ${at('keyring')}`,
      `run dir = ${directory}`,
      `admin socket = ${directory}/$name.asok`,
      `log file = ${directory}/$name.log`,
      `mon data = ${directory}/mon.$id`,
      `pid file = ${directory}/$name.pid`,
      'auth allow insecure global id reclaim = false',
      'setuser match path =',
      ...settings,
      '',
    ].join('\n'),
  )
  run('ceph-authtool', ['-C', at('keyring'), '--gen-key', '-n', 'mon.', '--cap', 'mon', 'allow *'])
  run('ceph-authtool', [at('keyring'), '--gen-key', '-n', 'client.admin', '--cap', 'mon', 'allow *'])
  const second = other === undefined ? [] : ['--addv', 'b', `[v2:127.0.0.1:${other}]`]
  run('monmaptool', ['--create', '--fsid', fsid, '--addv', 'a', addrs, ...second, at('monmap')])
  const mon = ['-c', at('ceph.conf'), '-i', 'a']
  run('ceph-mon', [...mon, '--mkfs', '--monmap', at('monmap'), '--keyring', at('keyring')])
  run('ceph-mon', mon)
  // Returns once there is a quorum that serves clients.
  if (other === undefined) run('ceph', ['-c', at('ceph.conf'), '--connect-timeout', '30', 'mon', 'stat'])
  return {
    directory,
    conf: at('ceph.conf'),
    addrs: expectDefined(parseAddrvec(addrs), 'addresses'),
    keyring: readFileSync(at('keyring')),
    stop: () => {
      process.kill(Number(readFileSync(at('mon.a.pid'), 'utf8')), 'SIGKILL')
      rmSync(directory, { recursive: true, force: true })
    },
  }
}
