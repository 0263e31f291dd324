import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { parseMonArguments, type MonArguments } from '#daemon/conf/mon-arguments.ts'

const parsed = (...argv: readonly string[]): MonArguments => {
  const args = parseMonArguments(argv)
  assert.ok(E.isRight(args), JSON.stringify(args))
  return args.right
}

describe('the arguments of ceph-mon', () => {
  it('name the monitor, its configuration and what to do', () => {
    const args = parsed('-i', 'a', '--conf=/x/ceph.conf', '--mkfs', '--extract-monmap', 'm', '--compact')
    assert.equal(args.id, 'a')
    assert.equal(args.conf, '/x/ceph.conf')
    assert.equal(args.mkfs, true)
    assert.equal(args.compact, true)
    assert.equal(args.extractMonmap, 'm')
    assert.deepEqual(args.rest, [])
  })

  it('can name the monitor with its type, but no other type of entity', () => {
    assert.equal(parsed('-n', 'mon.a.b').id, 'a.b')
    assert.ok(E.isLeft(parseMonArguments(['-n', 'osd.1'])))
    assert.ok(E.isLeft(parseMonArguments(['-n', 'a'])))
  })

  it('set any option, with dashes or underscores, with = or a space', () => {
    const args = parsed('--mon-lease=7', '--mon_data', '/x', '--paxos-min', '5', '--log-file=')
    assert.deepEqual(args.settings, [
      ['mon_lease', '7'],
      ['mon_data', '/x'],
      ['paxos_min', '5'],
      ['log_file', ''],
    ])
  })

  it('set a boolean without a value, with one, or with one as the next argument', () => {
    const args = parsed(
      '--mon-allow-pool-delete',
      '--no-log-to-file',
      '--err-to-stderr=false',
      '--log-to-stderr',
      'false',
      '--log_to_syslog',
      '1',
      '--mon-compact-on-start',
      'yes',
    )
    assert.deepEqual(args.settings, [
      ['mon_allow_pool_delete', 'true'],
      ['log_to_file', 'false'],
      ['err_to_stderr', 'false'],
      ['log_to_stderr', 'false'],
      ['log_to_syslog', '1'],
      ['mon_compact_on_start', 'true'],
    ])
    assert.deepEqual(args.rest, ['yes'])
  })

  it('give options new defaults with --default-', () => {
    const args = parsed('--default-log-to-stderr=true', '--default_mon_lease', '7', '--default-nothing=1')
    assert.deepEqual(args.defaults, [
      ['log_to_stderr', 'true'],
      ['mon_lease', '7'],
    ])
    assert.deepEqual([args.settings, args.rest], [[], ['--default-nothing=1']])
  })

  it('may have an equals sign after a short name', () => {
    const args = parsed('-i=a', '-c=/x', '-k=ring')
    assert.deepEqual([args.id, args.conf, args.settings], ['a', '/x', [['keyring', 'ring']]])
    assert.equal(parsed('-n=mon.b').id, 'b')
  })

  it('include the short option names', () => {
    const args = parsed('-f', '-M', 'map', '-m', '1.2.3.4', '-k', 'ring', '--bind', '5.6.7.8')
    assert.deepEqual(args.settings, [
      ['daemonize', 'false'],
      ['monmap', 'map'],
      ['mon_host', '1.2.3.4'],
      ['keyring', 'ring'],
      ['public_addr', '5.6.7.8'],
    ])
    assert.ok(parsed('-d').settings.some(([name, text]) => name === 'log_to_stderr' && text === 'true'))
  })

  it('keep unknown arguments, and everything after --, for the caller', () => {
    assert.deepEqual(parsed('--bogus', 'word', '-i', 'a', '--', '-f').rest, ['--bogus', 'word', '-f'])
  })

  it('are reported when their value is missing', () => {
    assert.deepEqual(parseMonArguments(['-i']), E.left('Option -i requires an argument.'))
    assert.deepEqual(parsed('--mon-lease').problems, [
      "parse error setting 'mon_lease' to '' (Option --mon-lease requires an argument.\n)\n",
    ])
  })
})
