/** Tests docs/deploy: starts monitors as systemd and containers do, but needs neither. */
import assert from 'node:assert/strict'
import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { until } from '#test/standalone/io/net/loopback.ts'
import { examplesIn } from '#tools/docs/examples.ts'

const BIN = resolve('bin')
const DEPLOY = resolve('docs/deploy')
const UNIT = 'ceph-mon@.service'
/** Loopback addresses that no other program uses, so that the standard ports are free. */
const NETWORK = '127.31.33'
const WATCHDOG_USEC = 200_000
/** As cephadm and Rook tell a monitor to log. */
const TO_STDERR = [
  '--default-log-to-stderr=true',
  '--default-log-stderr-prefix=debug ',
  '--default-mon-cluster-log-to-stderr=true',
]

const monclave = (...args: readonly string[]): string =>
  execFileSync(join(BIN, 'monclave'), args, { encoding: 'utf8' })

describe('a monitor as a systemd service', () => {
  const directory = mkdtempSync(join(tmpdir(), 'systemd-'))
  const children: ChildProcess[] = []
  after(() => {
    for (const child of children) child.kill('SIGKILL')
    rmSync(directory, { recursive: true, force: true })
  })

  /** Listens at a socket; returns the list to which its messages are added as they arrive. */
  const listenAt = async (path: string): Promise<string[]> => {
    const receiver = spawn('/usr/bin/python3', [join(import.meta.dirname, 'notify-socket.py'), path])
    children.push(receiver)
    const heard: string[] = []
    const lines = createInterface(receiver.stdout)
    await once(lines, 'line')
    lines.on('line', (line) => heard.push(...(JSON.parse(line) as string[])))
    return heard
  }

  it('notifies systemd when it is ready, alive and stopping, and of its status', async () => {
    monclave('new', '--dir', directory, `a=${NETWORK}.1`)
    const at = (name: string): string => join(directory, name)
    const places = ['--mon-data', at('mon.a'), '--run-dir', directory, '--log-file', at('log')]
    const options = ['-i', 'a', '-c', at('ceph.conf'), '--mon-cluster-log-file', at('cluster-log'), ...places]
    const program = join(BIN, 'ceph-mon')
    const seed = ['--mkfs', '--monmap', at('monmap'), '--keyring', at('ceph.keyring')]
    execFileSync(program, [...options, ...seed])
    let clusterLog = ''
    for (const path of [at('notify'), `@${at('notify')}`]) {
      const heard = await listenAt(path)
      const env = { ...process.env, NOTIFY_SOCKET: path, WATCHDOG_USEC: String(WATCHDOG_USEC) }
      const monitor = spawn(program, ['-f', ...options, ...TO_STDERR], {
        env,
        stdio: ['ignore', 'ignore', 'pipe'],
      })
      children.push(monitor)
      let logged = ''
      monitor.stderr.on('data', (text: Buffer) => (logged += text.toString()))
      await until(() => heard.includes('STATUS=leader, quorum a of a'), 'its status', 20_000)
      await until(() => heard.filter((line) => line === 'WATCHDOG=1').length > 2, 'signs of life')
      // Ceph's logrotate configuration finds the process by this name.
      assert.equal(readFileSync(`/proc/${monitor.pid!}/comm`, 'utf8'), 'ceph-mon\n')
      assert.equal(readFileSync(at('mon.a/min_mon_release'), 'utf8'), 'pacific\n')
      monitor.kill('SIGTERM')
      const [code] = (await once(monitor, 'exit')) as [number | null]
      assert.equal(code, 0)
      assert.match(logged, /^debug \S+ \S+ {2}0 ceph version/)
      clusterLog += logged.match(/^cluster .*$/gm)?.join('\n') ?? ''
      assert.deepEqual(
        logged.split('\n').filter((line) => !/^(?:debug|cluster|audit) |^$/.test(line)),
        [],
      )
      assert.equal(heard[0], 'READY=1')
      assert.ok(heard.includes('STOPPING=1'))
      await until(() => heard.at(-1) === 'STATUS=stopped: shutdown requested', 'its last words')
    }
    assert.match(clusterLog, /^cluster \S+ mon\.a \(mon\.0\) .*\[INF\] mkfs /)
  })

  it('runs under the unit of Ceph’s packages, which forbids JIT compilation, and explains how to change that', async () => {
    const at = (name: string): string => join(directory, name)
    const places = ['--mon-data', at('mon.a'), '--run-dir', directory, '--log-file', at('slow-log')]
    const withoutCompiling = join(import.meta.dirname, 'no-compiling.py')
    const start = [withoutCompiling, join(BIN, 'ceph-mon'), '-f', '-i', 'a', '-c', at('ceph.conf'), ...places]
    const env = { ...process.env, INVOCATION_ID: 'x' }
    const monitor = spawn('/usr/bin/python3', start, { env, stdio: ['ignore', 'ignore', 'pipe'] })
    children.push(monitor)
    let said = ''
    monitor.stderr.on('data', (text: Buffer) => (said += text.toString()))
    await until(
      () => existsSync(at('slow-log')) && readFileSync(at('slow-log'), 'utf8').includes('(leader)'),
      'a quorum',
      20_000,
    )
    monitor.kill('SIGTERM')
    await once(monitor, 'exit')
    const [, write = ''] = /To change that: (.*), and restart/.exec(said) ?? []
    execFileSync('sh', ['-ec', write.replaceAll('/etc/systemd', at('etc')).replace(/ && systemctl.*/, '')])
    const dropIn = readFileSync(at('etc/system/ceph-mon@.service.d/monclave.conf'), 'utf8')
    assert.equal(dropIn, '[Service]\nMemoryDenyWriteExecute=no\n')
  })

  it('has unit files that `systemd-analyze verify` accepts', function () {
    if (spawnSync('systemd-analyze', ['--version']).status !== 0) this.skip()
    const units = join(directory, 'units')
    mkdirSync(units)
    for (const name of ['ceph-mon.target', 'ceph.target']) copyFileSync(join(DEPLOY, name), join(units, name))
    const unit = readFileSync(join(DEPLOY, UNIT), 'utf8')
    // The program may not be installed at the path in the unit.
    writeFileSync(
      join(units, 'ceph-mon@a.service'),
      unit.replace('/usr/local/bin/ceph-mon', join(BIN, 'ceph-mon')),
    )
    const env = { ...process.env, SYSTEMD_UNIT_PATH: `${units}:` }
    const args = ['verify', '--man=no', join(units, 'ceph-mon@a.service'), join(units, 'ceph-mon.target')]
    const { status, stderr } = spawnSync('systemd-analyze', args, { env, encoding: 'utf8' })
    assert.deepEqual([status, stderr], [0, ''])
  })
})

describe('monitors in containers', () => {
  const directory = mkdtempSync(join(tmpdir(), 'containers-'))
  const containers: ChildProcess[] = []
  const compose = readFileSync(join(DEPLOY, 'compose.yml'), 'utf8')
  after(async () => {
    for (const container of containers) container.kill('SIGKILL')
    for (const one of containers)
      if (one.exitCode === null && one.signalCode === null) await once(one, 'exit')
    rmSync(directory, { recursive: true, force: true })
  })

  /** Arguments of `unshare` that mount the image's directories as one container sees them, and run its command. */
  const inContainer = (name: string, command: string): readonly string[] => {
    const mounts = Object.entries({
      conf: '/etc/ceph',
      [`${name}.mon`]: '/var/lib/ceph/mon',
      backups: '/var/backups',
      [`${name}.run`]: '/run/ceph',
      [`${name}.log`]: '/var/log/ceph',
    }).map(([from, to]) => {
      mkdirSync(join(directory, from), { recursive: true })
      return `mount --bind ${join(directory, from)} ${to}`
    })
    return ['--mount', 'sh', '-c', ['set -e', ...mounts, `PATH=${BIN}:${DEPLOY}:$PATH`, command].join('\n')]
  }

  it('create a cluster at the first start, and form a quorum', async function () {
    const wanted = ['/etc/ceph', '/var/lib/ceph/mon', '/run/ceph', '/var/log/ceph', '/var/backups']
    if (spawnSync('unshare', ['--mount', 'true']).status !== 0 || !wanted.every((path) => existsSync(path)))
      this.skip()
    const subnet = /subnet: ([\d.]+)\.0\/24/.exec(compose)?.[1] ?? ''
    const [, make = ''] = /(test -e [^|]+\|\|\s+monclave new .*)/.exec(compose) ?? []
    const command = make.replace(/\s+/g, ' ').replaceAll(subnet, NETWORK)
    for (const _ of ['first', 'again']) execFileSync('unshare', inContainer('new', command))
    const names = [...compose.matchAll(/command: monitor (\w)$/gm)].map(([, name = '']) => name)
    assert.deepEqual(names, ['a', 'b', 'c'])
    for (const name of names)
      containers.push(spawn('unshare', inContainer(name, `exec monitor ${name}`), { stdio: 'ignore' }))
    const ask = inContainer('a', 'monclave ceph -c /etc/ceph/ceph.conf quorum_status')
    const members = (): readonly string[] => {
      const { status, stdout } = spawnSync('unshare', ask, { encoding: 'utf8' })
      return status === 0 ? (JSON.parse(stdout) as { quorum_names: string[] }).quorum_names : []
    }
    const [, check = ''] =
      /^HEALTHCHECK .* CMD (.*)$/m.exec(readFileSync(join(DEPLOY, 'Dockerfile'), 'utf8')) ?? []
    const isHealthy = (name: string): boolean => spawnSync('unshare', inContainer(name, check)).status === 0
    assert.equal(isHealthy('d'), false)
    await until(() => members().length === names.length, 'a quorum of all', 40_000)
    assert.deepEqual(names.filter(isHealthy), names)
    const example = examplesIn('docs/deploying.md').find(({ heading }) => heading === 'In containers')
    const [, service = '', line = ''] = / exec (\w+) (.*)/.exec(example?.text ?? '') ?? []
    assert.ok(names.includes(service))
    assert.match(String(execFileSync('unshare', inContainer(service, line))), /3 daemons, quorum a,b,c/)
    const backUp = 'monclave ceph config set mon mon_backup_min_avail 0; ceph daemon mon.a backup'
    const [, backups = 'none'] =
      /"path": "(.*)\/ceph-a\//.exec(String(execFileSync('unshare', inContainer('a', backUp)))) ?? []
    assert.equal(compose.split(`'backups:${backups}'`).length - 1, names.length)
    assert.match(
      readFileSync(join(DEPLOY, 'Dockerfile'), 'utf8'),
      new RegExp(`--owner ceph .* ${backups}\\s`),
    )
  })
})
