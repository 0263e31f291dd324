/** The replies are those of a ceph-mon 16.2.15. */
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { messengerDump } from '#monitor/operator/tell/command/messenger-dump.ts'
import { tellCommands } from '#monitor/operator/tell/commands.ts'
import { newConnectionTracker, reportDead } from '#monitor/quorum/election/connection-tracker.ts'
import table from '#test/fixture/service/tell-command-table.json' with { type: 'json' }
import { testOptions } from '#tools/harness/service/context.ts'
import { ask, orderedBy, turnOf } from './ask.ts'

const OPTIONS = { config: { options: testOptions() } }

describe('commands to one monitor', () => {
  it('are the same as in 16.2.15, in the same order, plus those for backups', () => {
    const own = tellCommands(RELEASE.pacific).map(({ signature, help }) => ({ signature, help }))
    const isForBackups = ({ signature }: { signature: string }): boolean => signature.startsWith('backup')
    assert.deepEqual(
      own.filter((command) => !isForBackups(command)),
      table,
    )
    assert.equal(own.filter(isForBackups).length, 2)
  })

  it('include a few more in release 20', () => {
    const older = new Set(table.map(({ signature }) => signature))
    const newer = tellCommands(RELEASE.tentacle).filter(({ signature }) => !older.has(signature))
    assert.deepEqual(
      newer.map(({ signature }) => signature),
      [
        'backup',
        'backup_cleanup',
        'counter dump',
        'counter schema',
        'dump_historic_ops_by_duration',
        'dump_ops_in_flight',
        messengerDump.signature,
        'sync_force name=yes_i_really_mean_it,type=CephBool,req=false',
      ],
    )
  })

  it('are refused when the command is unknown or its arguments are invalid', () => {
    const cases: readonly [string, Readonly<Record<string, unknown>>, string][] = [
      ['nope', {}, 'unknown command prefix nope'],
      ['perf reset', {}, 'invalid command json'],
      ['heap', { heapcmd: 'x' }, 'invalid command json'],
      ['config get', { var: 5 }, 'invalid command json'],
      ['config set', { var: 'mon_lease', val: '5' }, 'invalid command json'],
      ['add_bootstrap_peer_hint', { addr: 'x' }, 'invalid command json'],
    ]
    for (const [prefix, args, why] of cases) assert.deepEqual(ask(turnOf({}), prefix, args), [-22, why, ''])
  })

  it('release memory with `heap release`', () => {
    const turn = turnOf({ ...OPTIONS, monmap: { epoch: 1, minMonRelease: RELEASE.pacific } })
    assert.equal(ask(turn, 'heap', { heapcmd: 'release' })[0], 0)
    assert.deepEqual(
      turn.effects.filter(({ _tag }) => _tag === 'Maintain'),
      [{ _tag: 'Maintain', task: 'ReleaseMemory' }],
    )
  })

  it('that do not apply to this program report that, or return nothing', () => {
    const turn = turnOf({ ...OPTIONS, monmap: { epoch: 1, minMonRelease: RELEASE.pacific } })
    assert.deepEqual(ask(turn, 'heap', { heapcmd: 'stats' }), [
      -95,
      'could not issue heap profiler command -- not using tcmalloc!',
      '',
    ])
    assert.deepEqual(ask(turn, 'smart'), [0, '', '{\n}\n'])
    assert.deepEqual(ask(turn, 'leak_some_memory'), [0, '', ''])
    assert.deepEqual(ask(turn, 'abort'), [-1, '', ''])
    assert.match(ask(turn, 'dump_mempools')[2], /"osdmap":\{"items":0,"bytes":0\}.*"total"/)
    assert.deepEqual(orderedBy(turn), [])
  })

  it('leave disk operations to effects', () => {
    const turn = turnOf(OPTIONS)
    assert.deepEqual(ask(turn, 'compact'), [0, '', 'compacted rocksdb in 0 seconds\n'])
    for (const prefix of ['log dump', 'log reopen', 'log flush'])
      assert.deepEqual(ask(turn, prefix), [0, '', '{}'])
    assert.deepEqual(orderedBy(turn), ['CompactStore', 'DumpLog', 'ReopenLog'])
  })

  it('can abort the process when debug_asok_assert_abort allows it', () => {
    const turn = turnOf({ config: { options: testOptions({ debug_asok_assert_abort: 'true' }) } })
    assert.throws(() => ask(turn, 'abort'), /told to abort/)
  })
})

describe('connection scores', () => {
  const tracker = reportDead(newConnectionTracker(1, 43_200), 0, 43_200)
  const turnAt = (minMonRelease: number) => turnOf({ ...OPTIONS, tracker, monmap: { minMonRelease } })

  it('are in arrays from release 18 on', () => {
    const turn = turnAt(RELEASE.reef)
    assert.match(
      ask(turn, 'connection scores dump')[2],
      /"reports":\[\{"rank":1,.*"peer_scores":\[\{"peer_rank"/,
    )
    assert.match(
      ask(turn, 'connection scores dump', { format: 'xml' })[2],
      /<reports><report>.*<peer_scores><peer>/,
    )
  })

  it('are printed in Ceph’s format and cleared on command', () => {
    const turn = turnAt(RELEASE.pacific)
    assert.equal(
      ask(turn, 'connection scores dump')[2],
      '{"rank":1,"epoch":0,"version":1,"half_life":43200,"persist_interval":10,"reports":{"report":' +
        '{"rank":1,"epoch":0,"version":1,"peer_scores":' +
        '{"peer":{"peer_rank":0,"peer_score":0,"peer_alive":false}}}}}',
    )
    assert.deepEqual(ask(turn, 'connection scores reset'), [0, '', ''])
    assert.match(ask(turn, 'connection scores dump')[2], /"version":1,"peer_scores":\{\}/)
  })
})

describe('bootstrap peer hints', () => {
  const PROBING = { phase: 'probing', extraProbePeers: new Map() }

  it('are accepted with a port, without a port, or with several addresses', () => {
    const turn = turnOf(PROBING)
    const hint = (addr: string): string => ask(turn, 'add_bootstrap_peer_hint', { addr })[2]
    assert.equal(hint('1.2.3.4:5'), 'adding peer v2:1.2.3.4:5/0 to list: v2:1.2.3.4:5/0\n')
    const both = '[v2:1.2.3.4:3300/0,v1:1.2.3.4:6789/0]'
    assert.equal(hint('1.2.3.4'), `adding peer ${both} to list: v2:1.2.3.4:5/0,${both}\n`)
    assert.equal(
      hint('1.2.3.4:6789'),
      `adding peer v1:1.2.3.4:6789/0 to list: v1:1.2.3.4:6789/0,v2:1.2.3.4:5/0,${both}\n`,
    )
    const four = '[v2:1.2.3.5:5/0,v1:1.2.3.5:6/0]'
    assert.equal(
      ask(turn, 'add_bootstrap_peer_hintv', { addrv: '[v2:1.2.3.5:5,v1:1.2.3.5:6]' })[2],
      `adding peer ${four} to list: v1:1.2.3.4:6789/0,v2:1.2.3.4:5/0,${four},${both}\n`,
    )
    assert.match(ask(turn, 'add_bootstrap_peer_hintv', { addrv: 'x' })[2], /^failed to parse addrs 'x'/)
  })

  it('are ignored by a monitor in a quorum', () => {
    const turn = turnOf({ ...PROBING, phase: 'peon' })
    assert.deepEqual(ask(turn, 'add_bootstrap_peer_hint', { addr: '1.2.3.4' }), [
      0,
      '',
      'mon already active; ignoring bootstrap hint\n',
    ])
    assert.equal(turn.state.extraProbePeers.size, 0)
  })
})
