/** `monclave ceph` and `monclave run` as processes, beside a cluster that stands for the user's real one. */
import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, statSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { shellCommands } from '#toolkit/launch/environment.ts'
import { type Cluster, connect, startCluster } from '#toolkit/library/monclave.ts'
import { pollUntil } from '#toolkit/library/quorum.ts'
import { linuxOnly } from '#tools/harness/linux-only.ts'

describe('the programs of a local cluster', () => {
  const work = mkdtempSync(join(tmpdir(), 'local-'))
  const folder = join(work, 'cluster')
  let real: Cluster
  let local: Cluster
  let inherited: NodeJS.ProcessEnv
  const sh = (script: string, env = {}) =>
    spawnSync('sh', ['-c', script, folder, work], { env: { ...process.env, ...env }, encoding: 'latin1' })

  before(async () => {
    real = await startCluster({ monitors: 1 })
    local = await startCluster({ monitors: 1, folder, options: { run_dir: join(work, 'run') } })
    inherited = { CEPH_CONF: real.conf, CEPH_ARGS: `-m ${real.monHost} --keyring ${real.keyring}` }
  })
  after(async () => {
    await Promise.all([real.stop(), local.stop()])
    rmSync(work, { recursive: true })
  })

  it('ignore the variables that are meant for another cluster', () => {
    const fsid = 'bin/monclave ceph fsid'
    const withKeyring = { ...inherited, CEPH_KEYRING: real.keyring }
    const select = shellCommands({ conf: local.conf, directory: folder }).join('\n')
    const seen = [
      sh(fsid, inherited),
      sh(fsid, { ...inherited, ...local.env }),
      sh(`${fsid} -d "$0"`, inherited),
      sh(`${select}\n${fsid}`, withKeyring),
    ]
    assert.deepEqual(
      seen.map(({ stdout }) => stdout.trim()),
      [real.fsid, local.fsid, local.fsid, local.fsid],
    )
    const temporary = sh(`bin/monclave run -n 1 -- ${fsid}`, withKeyring)
    assert.match(temporary.stdout, /^[\da-f-]{36}\n?$/, temporary.stderr)
    assert.notEqual(temporary.stdout.trim(), real.fsid)
  })

  it('create a missing run dir, which other users can enter', () => {
    assert.equal(statSync(join(work, 'run')).mode & 0o777, 0o755)
  })

  it('write exactly the bytes of a reply', async () => {
    const key = 'key\xff\0'
    await local.client.commandBytes('config-key set', { key: 'k' }, Buffer.from(key, 'latin1'))
    for (const output of ['', '-f json -o -', '-o "$1/out" && cat "$1/out"'])
      assert.equal(sh(`bin/monclave ceph -d "$0" config-key get k ${output}`).stdout, key)
  })

  it('have the forms that the stock client handles itself', () => {
    for (const [line, expected] of [
      ['tell "mon.*" version -fjson', /^\n\{"version":"16/],
      ['ping "mon.*" --concise --connect-timeout 0', /^mon\.a\n\{[^]*"state": "leader"/],
      ['--version', /^ceph version 21\./],
      ['config-key set k -- -ofile && bin/monclave ceph -d "$0" config-key get k', /^-ofile/],
      ['tell osd.0 version', /only monitors, not osd\.0/],
      ['pg 2.1f query', /only monitors, not 2\.1f/],
      ['daemon mon.a config set debug_mon 7', /"success"/],
      ['daemon mon.a config get debug_mon', /"debug_mon": "7\/7"/],
      ['daemon mon.a perf dump paxos commit -f json', /^\{"paxos":\{"commit":\d+\}\}/],
      ['daemon mon.a config get', /missing required parameter var/],
      ['daemon mon.a', /needs a name or a socket, and a command/],
      ['--block osd scrub 0', /does not have --block/],
    ] as const) {
      const { stdout, stderr } = sh(`bin/monclave ceph -d "$0" ${line}`)
      assert.match(stdout + stderr, expected)
    }
  })

  it('follow the cluster log with -w', async () => {
    const watcher = spawn('bin/monclave', ['ceph', '-d', folder, '-w'])
    let output = ''
    watcher.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()))
    const hasLine = async (): Promise<boolean> => {
      await local.command('log', { logtext: ['watched'] })
      return /cluster:[^]*client\.admin \[INF\] watched\n/.test(output)
    }
    assert.ok(await pollUntil(hasLine, 120_000).finally(() => watcher.kill()), output)
  })

  it('run no command whose output file cannot be opened', async () => {
    assert.match(sh('bin/monclave ceph -d "$0" osd create -o "$1/no/out"').stderr, /^Can't open output file/)
    assert.equal((await local.command('osd ls', { format: 'json' })).trim(), '[]')
  })

  it('keep an output file if the command fails, or if it is the input', () => {
    const tried = (words: string) =>
      sh(`echo kept >"$1/out"; bin/monclave ceph -d "$0" ${words} -o "$1/out"; cat "$1/out"`)
    assert.equal(tried('auth get client.nobody').stdout, 'kept\n')
    const { stdout, stderr } = tried('config-key set k -i "$1/../${1##*/}/out"')
    assert.deepEqual([stdout, /is also an input/.test(stderr)], ['kept\n', true])
  })

  it('use the cluster that is named, although ./cluster exists, or refuse', () => {
    const inWork = (line: string, env = {}) =>
      sh(
        `m=$PWD/bin/monclave; cd "$1"; mkdir -p .ceph; cp ${real.conf} .ceph/real.conf; HOME=$1 $m ${line}`,
        env,
      )
    assert.equal(inWork('ceph fsid').stdout.trim(), local.fsid)
    assert.equal(inWork('ceph --cluster real fsid').stdout.trim(), real.fsid)
    assert.ok(inWork('status', { CEPH_CONF: real.conf }).stdout.includes(real.conf))
    for (const [line, env, expected] of [
      ['ceph --cluster real fsid', { CEPH_CONF: local.conf }, /--cluster is real, but CEPH_CONF is/],
      [`ceph -d cluster -c ${real.conf} fsid`, {}, /--dir and --conf both name a cluster/],
      ['ceph -d "" fsid', {}, /--dir is empty/],
      ['top', { CEPH_CONF: '.ceph/real.conf' }, /no cluster of monclave run/],
      ['kill a', { CEPH_CONF: '.ceph/real.conf' }, /no cluster of monclave run/],
    ] as const)
      assert.match(inWork(line, env).stderr, expected)
  })

  it('print the control characters of a name as text', async () => {
    const name = 'p\nforged\x1b[8m'
    await local.command('osd pool create', { pool: name, pg_num: 1 })
    await local.command('health mute', { code: name, sticky: true })
    for (const command of ['status', 'top'])
      assert.ok(sh(`bin/monclave ${command} -d "$0"`).stdout.includes('p\\x0aforged\\x1b[8m'), command)
  })

  it('let no name forge the verdict of whatif', () => {
    const { stdout } = sh(
      'bin/monclave whatif -d "$0" osd pool set "$(printf \'p\\nforged\\033[8m\')" size 2',
    )
    assert.ok(
      stdout.includes('forged\\x1b[8m') && !/^forged/m.test(stdout) && !stdout.includes('\x1b'),
      stdout,
    )
  })

  it('replace no input with a page or another output', () => {
    sh('cp -r traces/leader-and-peon-killed "$1/t" && cp -r test/fixture/whatif/20 "$1/dumps"')
    for (const line of [
      'report "$1/t" -o "$1/t/a.trace.ndjson"',
      'check-traces --no-tlc "$1/t" -o "$1/t/a.effects.ndjson"',
      'whatif --from "$1/dumps" osd getcrushmap -o "$1/dumps/osdmap"',
      'whatif --from "$1/dumps" osd out 1 --hold "$1/dumps/osdmap"',
    ])
      assert.match(sh(`bin/monclave ${line}`).stderr, /is also an input/, line)
  })

  linuxOnly('a limit of address space').it('refuse a file without end, within a limit of memory', () => {
    for (const [line, mib] of [
      ['monclave ceph -c /dev/zero fsid', 16],
      ['monclave ceph -d "$0" -k /dev/zero fsid', 16],
      ['monclave ceph -d "$0" --keyfile /dev/zero fsid', 16],
      ['monclave ceph -d "$0" --monmap /dev/zero fsid', 64],
      ['monclave ceph -d "$0" -i - config-key set k </dev/zero', 64],
      ['monclave vault check "$1" --key /dev/zero', 16],
      ['monclave report /dev/zero -o "$1/page"', 500],
      ['ceph-mon -f -i a -c /dev/zero', 16],
      ['ceph-mon --mkfs -i a -c "$0/ceph.conf" --mon-data "$1/mon" --monmap /dev/zero', 64],
    ] as const) {
      const { stdout, stderr } = sh(`ulimit -d 1500000; bin/${line}`, {
        NODE_OPTIONS: '--max-old-space-size=256',
      })
      assert.ok((stdout + stderr).includes(`larger than the limit of ${mib} MiB`), `${line}: ${stderr}`)
    }
  })

  it('reject a library call that names no cluster, user or argument correctly', async () => {
    const { conf } = local
    for (const [options, expected] of [
      [{ conf: undefined }, /no value for conf/],
      [{ conf, id: '' }, /no value for id/],
      [{ conf, user: 'reader' }, /no option user; the nearest is id/],
      [{ conf, timeoutMs: '5s' }, /needs the type number for timeoutMs, not '5s'/],
    ] as readonly (readonly [object, RegExp])[])
      await assert.rejects(connect(options), expected)
    await assert.rejects(local.command('osd pool create', { pool: 'ec', type: 'erasure' }), {
      code: 'EINVAL',
      message: /there is no argument type; the nearest is pool_type/,
    })
    assert.ok(!(await local.command('osd pool ls')).includes('ec'))
    const program = `import { connect } from 'monclave'; const c = await connect(); console.log(c.fsid); await c.close()`
    assert.equal(
      sh(`node --input-type=module -e "${program}"`, { CEPH_CONF: conf }).stdout.trim(),
      local.fsid,
    )
  })

  linuxOnly('abstract sockets').it(
    'refuse a second start until the first has stopped, and then another size',
    async () => {
      const conf = readFileSync(local.conf, 'utf8')
      symlinkSync(folder, join(work, 'link'))
      await assert.rejects(startCluster({ folder, options: { mon_lease: 7 } }), /is running already/)
      await local.kill('mon.a')
      await assert.rejects(startCluster({ folder: join(work, 'link') }), /is running already/)
      assert.match(sh('bin/monclave run -d "$0" -- true').stderr, /is running already/)
      assert.equal(readFileSync(local.conf, 'utf8'), conf)
      await local.stop()
      await assert.rejects(startCluster({ folder, monitors: 3 }), /already has a cluster of 1/)
      local = await startCluster({ folder })
      assert.deepEqual(local.monitors, ['a'])
    },
  )
})
