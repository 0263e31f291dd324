/**
 * Tests keys of type aes256k, and which clients may log in with which type of key. Our quorum was created as release 20;
 * the clients are those of Ceph 20 and 16.
 */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import {
  type CephPrograms,
  type CephRelease,
  cephReleases,
  runProgram,
  systemPrograms,
} from '#tools/harness/real/ceph-release.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const MONCLAVE = resolve(import.meta.dirname, '../../../bin/monclave')
const REFUSED = /RADOS permission (?:denied|error)/

const keysOf = (newest: CephRelease): void =>
  void describe(`keys of type aes256k, with clients of ${newest.version}`, () => {
    const directory = mkdtempSync(join(tmpdir(), 'aes256k-'))
    const conf = join(directory, 'cluster', 'ceph.conf')
    let cluster: ChildProcess | undefined

    /** Runs the `ceph` of a release, as `entity` with its own keyring if given. */
    const ask = (
      programs: CephPrograms,
      args: readonly string[],
      entity?: string,
    ): { readonly code: number | null; readonly out: string; readonly err: string } => {
      const who = entity === undefined ? [] : ['-n', entity, '-k', join(directory, entity)]
      const [program, all] = programs('ceph', ['-c', conf, '--connect-timeout', '20', ...who, ...args])
      const { status, stdout, stderr } = spawnSync(program, all, { encoding: 'utf8', timeout: 60_000 })
      return { code: status, out: stdout, err: stderr }
    }
    const ceph = (...args: readonly string[]): string =>
      runProgram(newest.programs, 'ceph', ['-c', conf, ...args])
    const quorum = (): Promise<void> =>
      until(
        'there is a quorum',
        () => ask(newest.programs, ['quorum_status']).code === 0,
        () => ask(newest.programs, ['quorum_status']).err,
        60_000,
      )
    const keep = (entity: string, keyring: string): void => writeFileSync(join(directory, entity), keyring)

    before(async () => {
      const args = ['run', '-d', join(directory, 'cluster'), '-p', String(PORT), '--release', 'tentacle']
      cluster = spawn(MONCLAVE, args, { stdio: 'ignore' })
      await quorum()
    })

    after(async () => {
      if (cluster?.exitCode === null) {
        cluster.kill('SIGTERM')
        await once(cluster, 'exit')
      }
      rmSync(directory, { recursive: true, force: true })
    })

    it('client.admin of a new cluster has such a key, and `ceph` of release 20 logs in with it', () => {
      assert.match(readFileSync(join(directory, 'cluster', 'keyring'), 'utf8'), /key = Ag\S{58}\n/)
      assert.match(ceph('auth', 'get', 'client.admin'), /key = Ag\S{58}\n/)
      assert.match(ceph('mon', 'dump'), /min_mon_release 20 \(tentacle\)/)
    })

    it('after a key is rotated, a client can log in only with the new one', () => {
      const { programs } = newest
      keep('client.r', ceph('auth', 'get-or-create', 'client.r', 'mon', 'allow r'))
      assert.equal(ask(programs, ['fsid'], 'client.r').code, 0)
      const rotated = ceph('auth', 'rotate', 'client.r')
      assert.match(ask(programs, ['fsid'], 'client.r').err, REFUSED)
      keep('client.r', rotated)
      assert.equal(ask(programs, ['fsid'], 'client.r').code, 0)
    })

    it('a pending key becomes the key when it is first used', async () => {
      const { programs } = newest
      ceph('auth', 'get-or-create', 'client.p', 'mon', 'allow r')
      const both = ceph('auth', 'get-or-create-pending', 'client.p')
      const pending = /pending key = (\S+)/.exec(both)?.[1] ?? ''
      keep('client.p', `[client.p]\n\tkey = ${pending}\n`)
      assert.equal(ask(programs, ['fsid'], 'client.p').code, 0)
      await until(
        'it is the key',
        () => ceph('auth', 'get-key', 'client.p') === pending,
        () => ceph('auth', 'get', 'client.p'),
        30_000,
      )
    })

    it('`ceph` of release 16 can log in with a key of type aes only while that type is allowed', async () => {
      const refused = 'creating key with insecure key type ("aes") not allowed'
      const create = ['auth', 'get-or-create', 'client.old', 'mon', 'allow r', '--key-type', 'aes']
      assert.ok(ask(newest.programs, create).err.includes(refused))
      ceph('mon', 'set', 'auth_allowed_ciphers', 'aes,aes256k')
      await quorum()
      keep('client.old', ceph(...create))
      assert.equal(ask(systemPrograms, ['fsid'], 'client.old').code, 0)
      assert.match(ceph('health', 'detail'), /entity client\.old using insecure key type: aes/)
      ceph('mon', 'set', 'auth_allowed_ciphers', 'aes256k')
      await quorum()
      assert.match(ask(systemPrograms, ['fsid'], 'client.old').err, REFUSED)
    })

    it('clients can still log in after all rotating keys are wiped', async () => {
      assert.equal(ask(newest.programs, ['auth', 'wipe-rotating-service-keys']).code, 0)
      await quorum()
      assert.match(ceph('mon', 'dump', '-f', 'json'), /"auth_epoch":[1-9]/)
    })
  })

const newest = haveCeph() ? cephReleases().find(({ version }) => version.startsWith('20.')) : undefined
if (newest !== undefined) keysOf(newest)
else it('keys of type aes256k, which need the clients of Ceph 20')
