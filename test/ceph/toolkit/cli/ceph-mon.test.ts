/**
 * Compares our `ceph-mon` program with the real one: directories, exit codes and output must be the same. Needs `make build`.
 */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { openKv } from '#daemon/store/open-kv.ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import { entriesOf } from '#tools/harness/store/entries.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const OURS = 'bin/ceph-mon'
const REAL = 'ceph-mon'

const directory = mkdtempSync(join(tmpdir(), 'ceph-mon-'))
const at = (...names: readonly string[]): string => join(directory, ...names)
const conf = at('ceph.conf')

interface Ended {
  readonly code: number | null
  /** The output, without the time and thread at the start of each line, which differ from run to run. */
  readonly text: string
}

const run = (program: string, ...args: readonly string[]): Ended => {
  const { status, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8', timeout: 30_000 })
  return { code: status, text: (stdout + stderr).replace(/^\d{4}-\S+ [0-9a-f]+ /gm, '') }
}

// The real one may exit before its log thread has written anything, or while RocksDB's threads are still starting, which
// then crash. In both cases it is run again.
const heard = (program: string, args: readonly string[]): Ended => {
  const isCutShort = ({ text }: Ended): boolean => text === '' || text.includes('Caught signal')
  let ended = run(program, ...args)
  for (let tries = 1; tries < 20 && isCutShort(ended); tries++) ended = run(program, ...args)
  return ended
}

const contentsOf = async (path: string): Promise<ReadonlyMap<string, string>> => {
  const kv = await openKv(path, { create: false })()
  assert.ok(E.isRight(kv), JSON.stringify(kv))
  const entries = entriesOf(kv.right)
  await kv.right.close()
  return new Map(entries.map(([key, value]) => [key, value.toString('hex')]))
}

const until = async (what: string, holds: () => Promise<boolean> | boolean): Promise<void> => {
  for (let tries = 0; tries < 150; tries++) {
    if (await holds()) return
    await new Promise((resolve) => setTimeout(resolve, 200))
  }
  assert.fail(`still not: ${what}`)
}

const leads = async (name: string): Promise<boolean> => {
  const reply = await queryAdminSocket(at(`ceph-mon.${name}.asok`), { prefix: 'mon_status' })()
  return E.isRight(reply) && reply.right.includes('"state": "leader"')
}

const stop = async (name: string): Promise<void> => {
  const pid = Number(readFileSync(at(`mon.${name}.pid`), 'utf8'))
  process.kill(pid, 'SIGTERM')
  await until(`mon.${name} has exited`, () => !existsSync(at(`mon.${name}.pid`)))
}

/** Those for backups are of Ceph 21. */
const OWN_OPTION = /^(?:monclave|mon_backup)_/

describe('our ceph-mon, compared with the real one', () => {
  before(function () {
    if (!haveCeph()) this.skip()
    assert.ok(existsSync('dist/cli/ceph-mon-main.cjs'), 'run `make build` first')
    const fsid = randomUUID()
    const addr = `[v2:127.0.0.1:${PORT}]`
    const lines = [
      '[global]',
      `fsid = ${fsid}`,
      `mon host = ${addr}`,
      `run dir = ${directory}`,
      `admin socket = ${directory}/$cluster-$name.asok`,
      `log file = ${directory}/$name.log`,
      `mon data = ${directory}/mon.$id`,
      `pid file = ${directory}/$name.pid`,
      'setuser match path =',
    ]
    writeFileSync(conf, `${lines.join('\n')}\n`)
    const entity = (name: string, ...options: readonly string[]): void => {
      const made = run(
        'ceph-authtool',
        at('keyring'),
        ...options,
        '--gen-key',
        '-n',
        name,
        '--cap',
        'mon',
        'allow *',
      )
      assert.equal(made.code, 0, made.text)
    }
    entity('mon.', '-C')
    entity('client.admin')
    assert.equal(run('monmaptool', '--create', '--fsid', fsid, '--addv', 'a', addr, at('monmap')).code, 0)
  })

  after(() => {
    rmSync(directory, { recursive: true })
  })

  const mkfs = (program: string, data: string): Ended =>
    run(
      program,
      ...['--mkfs', '-i', 'a', '-c', conf, '--mon-data', data],
      ...['--monmap', at('monmap'), '--keyring', at('keyring')],
    )

  it('creates a data directory with the same contents', async () => {
    assert.deepEqual(mkfs(OURS, at('ours')), { code: 0, text: '' })
    assert.deepEqual(mkfs(REAL, at('real')), { code: 0, text: '' })
    assert.deepEqual(await contentsOf(at('ours', 'store.db')), await contentsOf(at('real', 'store.db')))
    for (const file of ['keyring', 'kv_backend']) {
      assert.equal(readFileSync(at('ours', file), 'utf8'), readFileSync(at('real', file), 'utf8'))
      assert.equal(statSync(at('ours', file)).mode, statSync(at('real', file)).mode)
    }
  })

  it('creates the store in a directory that contains only `kv_backend`', () => {
    for (const [i, program] of [OURS, REAL].entries()) {
      const data = at(`named-${i}`)
      mkdirSync(data)
      writeFileSync(join(data, 'kv_backend'), 'rocksdb')
      assert.deepEqual(mkfs(program, data), { code: 0, text: '' })
      assert.ok(existsSync(join(data, 'store.db', 'CURRENT')))
    }
  })

  it('exits with the same code and prints the same text', () => {
    mkdirSync(at('empty'))
    const cases: readonly (readonly string[])[] = [
      [],
      ['-c', conf, '-i', 'x'],
      ['-c', conf, '-i', 'x', '--mon-data', at('empty')],
      ['-c', conf, '-i', 'x', '--bogus'],
      ['-c', conf, '-i', 'x', 'a', 'b'],
      ['-c', conf, '-i'],
      ['-c', '/nonexistent', '-i', 'x'],
      ['-c', conf, '-i', 'x', '--show-config-value', 'mon_lease', '--mon-lease', '7'],
      ['-c', conf, '-i', 'x', '--show-config-value', 'debug_mon', '--debug_mon', '20/5'],
      [
        `-c=${conf}`,
        '-i=x',
        '--default-mon-lease=7',
        '--log-to-stderr',
        'false',
        '--show_config_value=mon_lease',
      ],
      ['-c', conf, '-i', 'x', '--public-addr', '10.0.0.1', '--show-config-value', 'public_addr'],
      ['-c', conf, '-i', 'x', '--show-config-value', 'nosuch'],
      ['-c', conf, '-i', 'x', '--show-config-value', 'mon osd down out interval'],
      ['-c', conf, '-i', 'x', '--show-config-value', 'mon_lease', '--mon-lease', 'long'],
      ['-c', conf, '-i', 'x', '--inject-monmap'],
      ['-c', conf, '-i', 'x', '--force-sync'],
      ['-c', conf, '-i', 'x', '--mkfs', '--mon-data', at('ours')],
      ['-c', conf, '-i', 'x', '--mkfs', '--mon-data', at('no', 'parent')],
      ['-c', conf, '-i', 'x', '--mkfs', '--mon-data', at('empty'), '--monmap', '/nonexistent'],
      ['-c', conf, '-i', 'a', '--mon-data', at('ours'), '--inject-monmap', '/nonexistent'],
    ]
    // The real one may exit before its log thread has written the last newline.
    const trimmed = ({ code, text }: Ended): Ended => ({ code, text: text.trimEnd() })
    for (const args of cases) {
      const [ours, real] = [trimmed(run(OURS, ...args)), trimmed(heard(REAL, args))]
      assert.notEqual(ours.text, '')
      // If the real one never wrote anything, there is nothing to compare.
      assert.deepEqual(ours, real.text === '' ? { ...real, text: ours.text } : real, args.join(' '))
    }
  })

  it("prints the same version, and Monclave's own on stderr", () => {
    const { stdout, stderr } = spawnSync(OURS, ['--version'], { encoding: 'utf8' })
    assert.equal(stdout, heard(REAL, ['--version']).text)
    assert.match(stderr, /^Monclave \S+\n$/)
  })

  it('shows the same options and values, apart from its own options', () => {
    const args = ['-c', conf, '-i', 'x', '--show-config']
    const [ours, real] = [run(OURS, ...args), run(REAL, ...args)]
    assert.equal(ours.code, 0)
    const own = ours.text.split('\n').filter((line) => !OWN_OPTION.test(line))
    assert.deepEqual(own, real.text.split('\n'))
  })

  it('prints no error when the reader of its output has exited', () => {
    const script = '"$0" -c "$1" -i x --show-config | true'
    assert.deepEqual(run('sh', '-c', script, OURS, conf), { code: 0, text: '' })
  })

  it('names the unknown user of --setuser, and exits with 1', () => {
    const nobody = run(OURS, '-c', conf, '-i', 'x', '--mkfs', '--setuser', 'nosuchuser')
    assert.equal(nobody.code, 1)
    assert.match(nobody.text, /unable to look up user 'nosuchuser'|ignoring --setuser nosuchuser/)
  })

  it('exits with the same error if the fsid is missing', () => {
    writeFileSync(at('bare.conf'), `[global]\nmon host = v2:127.0.0.1:${PORT}\nlog file =\n`)
    const args = ['-c', at('bare.conf'), '-i', 'x', '--mkfs', '--mon-data', at('nofsid')]
    const [ours, real] = [run(OURS, ...args), heard(REAL, args)]
    assert.equal(ours.code, 10)
    assert.deepEqual(ours, real.text === '' ? { ...real, text: ours.text } : real)
  })

  it('extracts monmaps from the directories of both programs, and injects one with the same result', async () => {
    for (const program of [OURS, REAL])
      for (const data of ['ours', 'real']) {
        const args = ['-c', conf, '-i', 'a', '--mon-data', at(data), '--extract-monmap', at('extracted')]
        assert.deepEqual(heard(program, args), {
          code: 0,
          text: `-1 wrote monmap to ${at('extracted')}\n\n`,
        })
        assert.deepEqual(readFileSync(at('extracted')), readFileSync(at('monmap')), `${program} ${data}`)
      }
    for (const [program, data] of [
      [OURS, 'ours'],
      [REAL, 'real'],
    ] as const) {
      cpSync(at(data), at(`${data}-injected`), { recursive: true })
      const args = [
        '-c',
        conf,
        '-i',
        'a',
        '--mon-data',
        at(`${data}-injected`),
        '--inject-monmap',
        at('monmap'),
      ]
      assert.equal(run(program, ...args).code, 0)
    }
    assert.deepEqual(
      await contentsOf(at('ours-injected', 'store.db')),
      await contentsOf(at('real-injected', 'store.db')),
    )
  })

  for (const [program, data, what] of [
    [REAL, 'ours', 'the real one runs on a directory that ours made'],
    [OURS, 'real', 'ours runs on a directory that the real one made'],
    [REAL, 'real', 'the real one runs on it again after ours'],
    [OURS, 'ours', 'ours runs on the other one after the real one'],
  ] as const)
    it(`${what}, in the background, and stops on SIGTERM`, async () => {
      const started = run(program, '-c', conf, '-i', 'a', '--mon-data', at(data))
      assert.equal(started.code, 0)
      // The real one's directory has mode 0755, but its parent is private.
      assert.equal(started.text, '')
      assert.ok(existsSync(at('mon.a.pid')))
      try {
        await until('it leads', () => leads('a'))
        // `pidof` compares the first word.
        const words = readFileSync(
          `/proc/${Number(readFileSync(at('mon.a.pid'), 'utf8'))}/cmdline`,
          'utf8',
        ).split('\0')
        assert.deepEqual(words.slice(0, 5), ['ceph-mon', '-c', conf, '-i', 'a'])
        const second = run(OURS, '-c', conf, '-i', 'a', '--mon-data', at(data), '--extract-monmap', at('no'))
        assert.equal(second.code, 1)
        assert.match(second.text, /error opening mon data directory at/)
      } finally {
        await stop('a')
      }
      assert.equal(existsSync(at('ceph-mon.a.asok')), false)
    })

  it('erases the monmap of mkfs when it starts on a store with a committed one', async () => {
    const hasSeed = async (): Promise<boolean> =>
      [...(await contentsOf(at('seeded', 'store.db'))).keys()].some((key) => /^mkfs.monmap$/s.test(key))
    assert.equal(mkfs(OURS, at('seeded')).code, 0)
    assert.ok(await hasSeed())
    for (let starts = 0; starts < 2; starts++) {
      assert.equal(run(OURS, '-c', conf, '-i', 'a', '--mon-data', at('seeded')).code, 0)
      try {
        await until('it has committed a monmap', async () => {
          const reply = await queryAdminSocket(at('ceph-mon.a.asok'), { prefix: 'mon_status' })()
          return E.isRight(reply) && reply.right.includes('"epoch": 1,')
        })
      } finally {
        await stop('a')
      }
    }
    assert.equal(await hasSeed(), false)
  })
})
