/** The ways in which scripts start and stop a cluster with the `monclave` program. */
import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, lstatSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { until } from '#test/standalone/io/net/loopback.ts'
import { isRunner, isWaitingShell } from '#toolkit/cli/cluster/parent.ts'
import { findFreePortBase } from '#toolkit/launch/cluster-location.ts'

const ONE = ['--monitors', '1']
/** Without a release, the daemons of any fetched one would be used. */
const NEVER_FETCHED = ['--release', 'quincy']

describe('monclave run for scripts', () => {
  const directory = mkdtempSync(join(tmpdir(), 'run-modes-'))
  const cluster = join(directory, 'cluster')
  after(() => {
    spawnSync(process.execPath, ['bin/monclave', 'stop', '--dir', cluster])
    rmSync(directory, { recursive: true })
  })

  const monclave = (
    args: readonly string[],
    env = process.env,
  ): { readonly status: number | null; readonly stdout: string; readonly stderr: string } =>
    spawnSync(process.execPath, ['bin/monclave', ...args], { encoding: 'utf8', env })

  it('runs a command with a temporary cluster, and exits with its code', () => {
    const temporary = join(directory, 'tmp')
    assert.equal(spawnSync('mkdir', [temporary]).status, 0)
    const script = `"$0" bin/monclave ceph osd pool create one 8 && echo "$CEPH_CONF" && exit 7`
    const command = ['sh', '-c', script, process.execPath]
    const { status, stdout, stderr } = monclave(['run', ...ONE, '--', ...command], {
      ...process.env,
      TMPDIR: temporary,
    })
    assert.equal(status, 7, stderr)
    assert.match(stdout, /^\S+\/tmp\/monclave-\w+\/ceph\.conf\n$/)
    assert.match(stderr, /pool 'one' created/)
    const kept = dirname(stdout.trim())
    assert.ok(stderr.endsWith(`the command has failed; the daemons' logs are in ${kept}\n`), stderr)
    assert.deepEqual(readdirSync(kept).sort(), ['ceph.log', 'kept-after-failure', 'mon.a.log'])
  })

  it('keeps its data in a TMPDIR whose path neither a socket nor ceph.conf can have', () => {
    const temporary = join(directory, 'a#'.repeat(70))
    mkdirSync(temporary)
    // In the checkout, `status` would show the cluster that `make run` has left in ./cluster.
    const script = 'echo "$CEPH_CONF"; ls "$TMPDIR"/*/ceph.conf; cd / && "$0" "$OLDPWD/bin/monclave" status'
    const { status, stdout, stderr } = monclave(['run', ...ONE, '--', 'sh', '-c', script, process.execPath], {
      ...process.env,
      TMPDIR: temporary,
    })
    assert.equal(status, 0, stderr)
    const [conf = '', inTemporary = ''] = stdout.split('\n')
    assert.ok(inTemporary.startsWith(temporary), stdout)
    assert.deepEqual(
      [readdirSync(temporary), lstatSync(dirname(conf), { throwIfNoEntry: false })],
      [[], undefined],
    )
  })

  it('chooses free ports with --port 0, and kills and starts one monitor', () => {
    const dir = ['--dir', join(directory, 'free')]
    assert.equal(monclave(['run', '--detach', '--port', '0', '--pool', 'p:rbd', ...ONE, ...dir]).status, 0)
    try {
      assert.equal(monclave(['kill', 'mon.a', ...dir]).status, 0)
      assert.match(monclave(['status', ...dir]).stdout, /^mon\.a .* not running\n$/)
      assert.match(monclave(['start', 'osd.0', ...dir]).stderr, /no daemon osd\.0; the cluster has mon\.a\n/)
      assert.equal(monclave(['start', 'a', '--folder', join(directory, 'free')]).status, 0)
      const { stdout } = monclave(['status', ...dir])
      assert.match(stdout, /^pool p +replicated, size 3 +8 PGs +rbd\n\nstatus page of mon\.a +http:/m)
    } finally {
      monclave(['stop', ...dir])
    }
  })

  it('does not take a monitor that hangs for one that does not run', () => {
    const dir = ['--dir', join(directory, 'hung')]
    assert.equal(monclave(['run', '--detach', '--port', '0', ...ONE, ...dir]).status, 0)
    const pid = Number(
      spawnSync('pgrep', ['-f', `ceph-mon.*${join(directory, 'hung')}`], { encoding: 'utf8' }).stdout,
    )
    try {
      assert.ok(pid > 0)
      process.kill(pid, 'SIGSTOP')
      for (const command of ['status', 'top']) {
        const { status, stdout } = monclave([command, ...dir])
        assert.match(stdout, /^mon\.a .* does not reply$/m)
        assert.equal(status, 1)
      }
    } finally {
      if (pid > 0) process.kill(pid, 'SIGCONT')
      monclave(['stop', ...dir])
    }
  })

  it('creates pools and sets options, also at a later start, and allows deletion unless an option forbids it', async () => {
    const script =
      'c="$0 bin/monclave ceph"; $c osd pool ls detail; $c osd pool rm p p --yes-i-really-really-mean-it'
    const run = (...args: readonly string[]) =>
      monclave(['run', ...ONE, ...args, '--', 'sh', '-c', script, process.execPath])
    const kept = ['--dir', join(directory, 'kept'), '--port', String(await findFreePortBase(1))]
    assert.match(run('--pool', 'p').stderr, /pool 'p' removed/)
    assert.match(
      run(...kept, '--pools', 'p').stderr,
      /^warning: the cluster has pools but no OSDs[^]*pool 'p' removed/,
    )
    const forbidden = ['--options', 'mon_allow_pool_delete=false']
    assert.match(
      run(...kept, '--pool', 'p:rbd', '--set', 'osd_pool_default_size=4', ...forbidden).stderr,
      /EPERM/,
    )
    const again = run(...kept, '--pool', 'p', '--pool', 'q', '--set', 'osd pool default size=5')
    assert.match(
      again.stdout,
      /'p' replicated size 4 .* application rbd\n.*'q' replicated size 5 .* application rados\n/,
    )
  })

  it('refuses a wrong option or pool before it creates anything', () => {
    for (const [flag, value, reason] of [
      ['--set', 'mon_lease', /expected NAME=VALUE/],
      ['--set', 'mon_leese=3', /there is no option mon_leese/],
      ['--set', 'mon-lease=long', /parse error setting 'mon.lease'/],
      ['--set', 'mon_data=x', /chooses mon_data itself/],
      ['--pool', 'p:', /is not NAME or NAME:APPLICATION/],
    ] as const) {
      assert.match(
        monclave(['run', '--dir', join(directory, 'no'), flag, value, '--', 'true']).stderr,
        reason,
      )
      assert.ok(!existsSync(join(directory, 'no')))
    }
  })

  it('reports a command that does not exist, as a shell does', () => {
    const { status, stderr } = monclave(['run', ...ONE, '--', 'no-such-command'])
    assert.equal(status, 127)
    assert.match(stderr, /^no-such-command cannot be started: .*No such file/m)
  })

  it('returns from --detach when pools can be created; stop ends all processes and keeps the data', async () => {
    const started = monclave([
      'run',
      '--detach',
      '--dir',
      cluster,
      ...ONE,
      '--port',
      String(await findFreePortBase(1)),
    ])
    assert.equal(started.status, 0, started.stdout + started.stderr)
    assert.match(started.stdout, /monclave stop --dir \S+ stops the monitors/)
    assert.equal(monclave(['wait', '--dir', cluster]).status, 0)
    assert.equal(monclave(['ceph', '-d', cluster, 'osd', 'pool', 'create', 'one', '8']).status, 0)
    const again = monclave(['run', '--detach', '--dir', cluster])
    assert.equal(again.status, 1)
    assert.match(again.stderr, /running already.*\nTo stop it: monclave stop --dir/)
    // Clusters on one machine have monitors of the same name, and would remove each other's backups from one directory.
    assert.equal(monclave(['ceph', '-d', cluster, 'tell', 'mon.a', 'backup']).status, 0)
    assert.equal(readdirSync(join(cluster, 'backup/mon.a')).length, 1)
    const pid = readFileSync(join(cluster, 'mon.a.pid'), 'utf8').trim()
    assert.equal(monclave(['stop', '--dir', cluster]).status, 0)
    assert.throws(() => process.kill(Number(pid), 0), /ESRCH/)
    assert.match(readFileSync(join(cluster, 'monclave.log'), 'utf8'), /stopping/)
    const { status, stderr } = monclave(['stop', '--dir', cluster])
    assert.deepEqual([status, stderr], [0, `no cluster is running in ${cluster}\n`])
    const withoutReply = monclave(['ceph', '-d', cluster, '-s'])
    assert.equal(withoutReply.status, 1)
    assert.match(
      withoutReply.stderr,
      /\nthe cluster in \S+ is not running; to start it: monclave run --dir \S+\n$/,
    )
  })

  it('quotes the directory in each command that it prints', async () => {
    const dir = ['--dir', join(directory, "it's here")]
    const quoted = `--dir '${directory}/it'\\''s here'`
    const port = String(await findFreePortBase(1))
    const start = () => monclave(['run', '--detach', ...dir, ...ONE, '--port', port])
    const texts = [start().stdout, start().stderr]
    assert.equal(monclave(['stop', ...dir]).status, 0)
    texts.push(monclave(['ceph', ...dir, '-s']).stderr, monclave(['wait', ...dir, '--timeout', '0']).stderr)
    for (const text of texts) assert.ok(text.includes(quoted), text)
  })

  it('does not start, detached or for a command, without the programs of its daemons', () => {
    const others = join(directory, 'others')
    const env = { ...process.env, PATH: directory }
    for (const how of [['--detach'], ['--', process.execPath, '--version']]) {
      const { status, stdout, stderr } = monclave(
        ['run', '--dir', others, ...ONE, ...NEVER_FETCHED, '--osds', '1', ...how],
        env,
      )
      assert.equal(status, 1)
      assert.match(stdout + stderr, /^ceph-osd, ceph-mgr are not installed: |^ceph-mgr, ceph-osd are/m)
    }
    assert.throws(() => readFileSync(join(others, 'monclave.pid')), /ENOENT/)
  })

  it('wait reports at once what is missing in a cluster that runs without its daemons', async () => {
    const env = { ...process.env, PATH: directory }
    const running = spawn(process.execPath, ['bin/monclave', 'run', '--dir', cluster, '--osds', '1'], {
      env,
      stdio: 'ignore',
    })
    const { status, stderr } = monclave(['wait', '--dir', cluster, '--timeout', '100'])
    assert.equal(status, 1)
    assert.match(stderr, /is not complete: only monitors are running: ceph-\w+, ceph-\w+ are not installed/)
    running.kill('SIGTERM')
    await once(running, 'exit')
  })

  it('stops when the shell that waits for it is killed, as by kill $! after npx', async () => {
    const command = `'${process.execPath}' bin/monclave run --dir '${cluster}'; true`
    const shell = spawn('sh', ['-c', command], { stdio: 'ignore' })
    assert.equal(monclave(['wait', '--dir', cluster]).status, 0)
    const pid = Number(readFileSync(join(cluster, 'mon.a.pid'), 'utf8'))
    shell.kill('SIGTERM')
    await once(shell, 'exit')
    await until(() => !existsSync(join(cluster, 'monclave.pid')), 'the end of the cluster')
    assert.throws(() => process.kill(pid, 0), /ESRCH/)
  })

  it('keeps running when a shell exits that may have started it in the background', () => {
    const waiting = [
      "sh -c 'monclave' 'run'",
      '/bin/sh -ec monclave run && true',
      'bash -e -c monclave run 2>&1',
      "sh -c monclave run -- sh -c 'server & test'",
    ]
    const others = [
      'sh -c monclave run & sleep 1',
      'bash',
      '-bash',
      'sh ci.sh',
      'node test.js -c x',
      'sh -c monclave run&',
    ]
    assert.deepEqual(waiting.filter(isWaitingShell), waiting)
    assert.deepEqual(others.filter(isWaitingShell), [])
  })

  it('knows the programs that always wait for it', () => {
    const runners = [
      'npm exec monclave run',
      'node /usr/bin/npx monclave run',
      '/usr/bin/node /my project/node_modules/pnpm/bin/pnpm.cjs exec monclave',
      'node .yarn/releases/yarn-4.9.1.cjs monclave',
      'make run',
    ]
    assert.deepEqual(runners.filter(isRunner), runners)
    assert.deepEqual(['node test.js npm', 'makefile-daemon', 'vim make', '/sbin/init'].filter(isRunner), [])
  })

  it('wait reports when there is no cluster', () => {
    const { status, stderr } = monclave(['wait', '--dir', join(directory, 'none'), '--timeout', '0'])
    assert.equal(status, 1)
    assert.match(stderr, /^no cluster is running in \S+ after 0 s; start one with: monclave run --dir/)
  })
})
