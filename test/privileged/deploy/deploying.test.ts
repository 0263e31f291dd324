/**
 * Runs the commands of docs/deploying.md for systemd, in a container that boots Debian with a real systemd. All three
 * monitors run in it, each at an address from the page.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { cachedPath, cacheDirectories } from '#io/download/cache-directory.ts'
import { rocksdbLibrary } from '#io/download/rocksdb.ts'
import { FILES, cacheNameOf, platformName } from '#io/download/rocksdb-file.ts'
import { until } from '#test/standalone/io/net/loopback.ts'

const ROOT = resolve('.cache/systemd-root')
const PACKAGES = 'systemd,systemd-sysv,dbus,iproute2,procps,passwd,libatomic1,sudo'
const NPM = '/usr/local/lib/node_modules/npm'
const NAMES = ['a', 'b', 'c']
const BOOT_MS = 60_000

/** The commands of the page's section. */
const commands = (): readonly string[] => {
  const page = readFileSync('docs/deploying.md', 'utf8')
  const section = page.slice(page.indexOf('## With systemd'), page.indexOf('## In containers'))
  return [...section.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, text = '']) => text)
}

/** Makes root's home directory: the package, and a cache of npm with its dependencies, because the container has no network. */
const prepareHome = (home: string): void => {
  const npm = (...args: readonly string[]): string =>
    execFileSync('npm', [...args, '--cache', join(home, '.npm')], { encoding: 'utf8', stdio: 'pipe' }).trim()
  const packed = npm('pack', '--ignore-scripts', '--pack-destination', home).split('\n').at(-1) ?? ''
  npm('install', '--global', '--ignore-scripts', '--prefix', join(home, 'trial'), join(home, packed))
  writeFileSync(join(home, '.npmrc'), `offline=true\nregistry=${npm('config', 'get', 'registry')}\n`)
}

/** The container has no network, so it gets RocksDB's library where `monclave fetch` would put it. */
const libraryMount = async (): Promise<string> => {
  const loaded = await rocksdbLibrary()
  if (E.isLeft(loaded)) throw loaded.left
  const name = cacheNameOf(expectDefined(FILES[platformName()], 'a library for this platform'))
  const path = process.env['MONCLAVE_ROCKSDB'] ?? cachedPath(cacheDirectories('rocksdb'), name)
  return `--bind-ro=${expectDefined(path, 'the library')}:/var/cache/monclave/${name}`
}

describe('a cluster created by the commands of docs/deploying.md, with a real systemd @nightly', () => {
  let machine: ChildProcess
  let init = ''
  let home: string

  /** What a command in the container prints; it must succeed. */
  const run = (script: string): string =>
    execFileSync('nsenter', ['--target', init, '--all', 'bash', '-ec', `cd; ${script}`], {
      encoding: 'utf8',
      env: { PATH: '/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin', HOME: '/root' },
      timeout: BOOT_MS,
    }).trim()
  const shown = (property: string, name: string): string =>
    run(`systemctl show --property ${property} --value ceph-mon@${name}`)
  const isWhole = (leader: string): boolean =>
    shown('StatusText', leader) === `leader, quorum ${NAMES.join()} of ${NAMES.join()}`

  before(async function () {
    if (spawnSync('systemd-nspawn', ['--version']).status !== 0 || process.getuid?.() !== 0) {
      console.log('      needs root and systemd-nspawn: apt-get install systemd-container')
      this.skip()
    }
    home = mkdtempSync(join(tmpdir(), 'deploying-'))
    prepareHome(home)
    if (!existsSync(join(ROOT, 'usr/bin/sudo'))) {
      rmSync(ROOT, { recursive: true, force: true })
      execFileSync('mmdebstrap', ['--variant=minbase', `--include=${PACKAGES}`, 'bookworm', ROOT], {
        stdio: ['ignore', 'ignore', 'inherit'],
      })
    }
    // All changes to files are discarded with the container.
    const places = ['--directory', ROOT, '--volatile=overlay', `--bind=${home}:/root`]
    const options = [
      ...places,
      `--bind-ro=${process.execPath}:/usr/local/bin/node`,
      `--bind-ro=${resolve(realpathSync(process.execPath), '../../lib/node_modules/npm')}:${NPM}`,
      await libraryMount(),
      '--private-network',
    ]
    const env = { ...process.env, SYSTEMD_NSPAWN_UNIFIED_HIERARCHY: '1' }
    machine = spawn('systemd-nspawn', [...options, '--register=no', '--keep-unit', '--boot'], {
      env,
      stdio: 'ignore',
    })
    await until(
      () => {
        const { stdout } = spawnSync('pgrep', ['--parent', String(machine.pid)], { encoding: 'utf8' })
        init = stdout.trim()
        return init !== '' && existsSync(join('/proc', init, 'root', 'run/systemd/system'))
      },
      'the container',
      BOOT_MS,
    )
    run('until systemctl is-active multi-user.target 2>/dev/null; do sleep 0.1; done')
    run(`ln -s ${NPM}/bin/npm-cli.js /usr/local/bin/npm; ip link set lo up`)
  })

  after(async () => {
    // The container would outlive systemd-nspawn; all its processes end with its first one.
    if (init !== '') process.kill(Number(init), 'SIGKILL')
    machine.kill('SIGKILL')
    if (machine.exitCode === null && machine.signalCode === null) await once(machine, 'exit')
    rmSync(home, { recursive: true })
  })

  it('has a quorum of three services', async () => {
    const [install = '', create = '', start = ''] = commands()
    for (const [, address = ''] of create.matchAll(/=(192[\d.]+)/g)) run(`ip address add ${address} dev lo`)
    run(install)
    run(create)
    for (const name of NAMES)
      run(start.replaceAll('-i a', `-i ${name}`).replaceAll('ceph-mon@a', `ceph-mon@${name}`))
    await until(() => isWhole('a'), 'a quorum of all', BOOT_MS)
    assert.match(run('monclave ceph health'), /^HEALTH_OK/)
    assert.equal(run('stat --format %U /proc/$(systemctl show -p MainPID --value ceph-mon@a)'), 'ceph')
  })

  it('elects another leader when the first one is stopped, and the first one again when it is restarted', async () => {
    run('systemctl reload ceph-mon@a; systemctl stop ceph-mon@a')
    assert.equal(shown('Result', 'a'), 'success')
    await until(() => shown('StatusText', 'b') === 'leader, quorum b,c of a,b,c', 'another leader', BOOT_MS)
    run('systemctl start ceph-mon@a')
    await until(() => isWhole('a'), 'a quorum of all', BOOT_MS)
  })

  it('has a full quorum again after systemd has restarted a monitor that hangs', async () => {
    const dropIn = '/run/systemd/system/ceph-mon@a.service.d'
    run(
      `mkdir -p ${dropIn}; printf '[Service]\\nWatchdogSec=3\\nRestartSec=1\\n' >${dropIn}/soon.conf; systemctl daemon-reload`,
    )
    run('systemctl restart ceph-mon@a')
    const before = shown('MainPID', 'a')
    run(`kill -STOP ${before}`)
    await until(() => !['0', before].includes(shown('MainPID', 'a')), 'a new process', BOOT_MS)
    await until(() => isWhole('a'), 'a quorum of all', BOOT_MS)
  })
})
