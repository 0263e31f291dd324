import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mergeCephArgs, type Environment } from '#daemon/conf/find-conf.ts'
import { loadOptions, type LoadedOptions } from '#daemon/conf/load-options.ts'
import { parseMonArguments } from '#daemon/conf/mon-arguments.ts'

const directory = mkdtempSync(join(tmpdir(), 'load-options-'))
const confPath = join(directory, 'blue.conf')

const load = (argv: readonly string[], env: Environment = {}): E.Either<string, LoadedOptions> => {
  const args = parseMonArguments(mergeCephArgs(env, argv))
  assert.ok(E.isRight(args))
  return loadOptions(args.right, env)
}
const loaded = (argv: readonly string[], env: Environment = {}): LoadedOptions => {
  const result = load(argv, env)
  assert.ok(E.isRight(result), JSON.stringify(result))
  return result.right
}

describe('loading options', () => {
  before(() => {
    writeFileSync(
      confPath,
      '[global]\nmon lease = 6\n[mon.a]\npaxos min = 7\nmon max osd = x\nnonsense = 1\n',
    )
  })
  after(() => {
    rmSync(directory, { recursive: true })
  })

  it('applies the file, then CEPH_ARGS, then the command line', () => {
    const { options } = loaded(['-i', 'a', '-c', confPath])
    assert.equal(options.float('mon_lease'), 6)
    assert.equal(options.int('paxos_min'), 7)
    const env = { CEPH_ARGS: '--mon-lease 8 --paxos-min 9' }
    const second = loaded(['-i', 'a', '-c', confPath, '--mon-lease=10'], env).options
    assert.equal(second.float('mon_lease'), 10)
    assert.equal(second.int('paxos_min'), 9)
  })

  it('lets everything override a default of the command line', () => {
    const { options } = loaded([
      '-i',
      'a',
      '-c',
      confPath,
      '--default-mon-lease=9',
      '--default-paxos-trim-min=90',
    ])
    assert.deepEqual([options.float('mon_lease'), options.int('paxos_trim_min')], [6, 90])
  })

  it('reads the file in the data directory when there is no other', () => {
    writeFileSync(join(directory, 'config'), '[global]\nmon lease = 4\n')
    const { options, confPath: path } = loaded(['-i', 'a', '--cluster', 'none', '--mon-data', directory], {
      HOME: directory,
    })
    assert.deepEqual([options.float('mon_lease'), path], [4, join(directory, 'config')])
  })

  it('warns of old section names, which it ignores', () => {
    const path = join(directory, 'old.conf')
    writeFileSync(path, '[global]\nmon lease = 5\n[osd3]\nhost = x\n[mon0]\nmon lease = 6\n[mon.a]\n[client]')
    const { options, warnings } = loaded(['-i', '0', '-c', path])
    assert.equal(options.float('mon_lease'), 5)
    assert.deepEqual(warnings, [
      'ERROR! old-style section name(s) found: mon0, osd3. Please use the new style section names that include a period.',
    ])
  })

  it('takes the key from --keyfile', () => {
    const path = join(directory, 'key')
    writeFileSync(path, 'AQBDgAxkAAAAABAAu2XZlqkBhmtSRAlRzOTAgQ==\n')
    assert.equal(
      loaded(['-i', 'a', '-c', '/dev/null', '-K', path]).options.string('key'),
      'AQBDgAxkAAAAABAAu2XZlqkBhmtSRAlRzOTAgQ==',
    )
  })

  it('puts the arguments after -- after all others', () => {
    assert.deepEqual(mergeCephArgs({ CEPH_ARGS: '-f -- x' }, ['-i', 'a']), ['-f', '-i', 'a', '--', 'x'])
  })

  it('takes the cluster name from the file name, unless --cluster is given', () => {
    assert.equal(loaded(['-i', 'a', '-c', confPath]).options.identity.cluster, 'blue')
    assert.equal(loaded(['-i', 'a', '-c', confPath, '--cluster', 'red']).options.identity.cluster, 'red')
    assert.equal(loaded(['-i', 'a', '-c', '/dev/null']).options.identity.cluster, 'ceph')
  })

  it('reports the values that cannot be set, and continues without them', () => {
    const { options, warnings } = loaded(['-i', 'a', '-c', confPath, '--mon-lease', 'abc'])
    assert.deepEqual(warnings, [
      "parse error setting 'mon_max_osd' to 'x' (strict_si_cast: unit prefix not recognized)\n",
      "parse error setting 'mon_lease' to 'abc' (strict_strtod: expected double, got: 'abc')\n",
    ])
    assert.equal(options.float('mon_lease'), 6)
  })

  it('fails when the file given by -c is missing, but not when a default file is', () => {
    assert.deepEqual(
      load(['-i', 'a', '-c', '/nonexistent']),
      E.left('global_init: unable to open config file from search list /nonexistent'),
    )
    assert.deepEqual(loaded(['-i', 'a', '--cluster', 'no-such-cluster']).warnings, [
      'did not load config file, using default settings.',
    ])
  })

  it('takes the paths of file and keyring from the environment', () => {
    const { options } = loaded(['-i', 'a'], { CEPH_CONF: confPath, CEPH_KEYRING: '/k' })
    assert.equal(options.float('mon_lease'), 6)
    assert.equal(options.string('keyring'), '/k')
  })

  it('reads no file with --no-config-file', () => {
    assert.deepEqual(loaded(['--no-config-file'], { CEPH_CONF: '/nonexistent' }).warnings, [])
  })

  it('stops at bad syntax', () => {
    const bad = join(directory, 'bad.conf')
    writeFileSync(bad, '[global\n')
    const result = load(['-i', 'a', '-c', bad])
    assert.ok(E.isLeft(result))
    assert.match(result.left, /^global_init: error reading config file\. parse error: expected/)
  })
})
