import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { Options } from '#ceph/config/options.ts'
import type { TellTurn } from '#monitor/operator/tell/tell-command.ts'
import { ask, type Said, turnOf } from './ask.ts'

// These commands read only the monitor's options and release.
const newTurn = (release: number = RELEASE.pacific): TellTurn =>
  turnOf({
    monmap: { epoch: 1, minMonRelease: release },
    config: {
      options: Options.of({ type: 'mon', id: 'a', cluster: 'ceph', host: 'h', pid: 1, home: '/' }),
    },
  })

// All replies are those of ceph-mon 16.2.15.
describe('config set on one monitor', () => {
  it('changes an option and reports the change, and `config unset` restores the default', () => {
    const turn = newTurn()
    assert.deepEqual(ask(turn, 'config set', { var: 'mon_lease', val: ['7'] }), [
      0,
      '',
      `{"success":"mon_lease = '7.000000' "}`,
    ])
    assert.deepEqual(ask(turn, 'config get', { var: 'mon_lease' }), [0, '', '{"mon_lease":"7.000000"}'])
    assert.deepEqual(ask(turn, 'config unset', { var: 'mon_lease' }), [0, "mon_lease = '5.000000' ", '{}'])
    assert.deepEqual(ask(turn, 'config unset', { var: 'mon_lease' }), [0, '', '{}'])
    assert.deepEqual(ask(turn, 'config get', { var: 'mon_lease' }), [0, '', '{"mon_lease":"5.000000"}'])
  })

  it('does not report debug levels, or a value that was already set', () => {
    const turn = newTurn()
    assert.deepEqual(ask(turn, 'config set', { var: 'debug_mon', val: ['5'] }), [0, '', '{"success":""}'])
    assert.deepEqual(ask(turn, 'config set', { var: 'mon_lease', val: ['5'] }), [
      0,
      '',
      `{"success":"mon_lease = '5.000000' "}`,
    ])
    assert.deepEqual(ask(turn, 'config set', { var: 'mon_lease', val: ['5'] }), [0, '', '{"success":""}'])
  })

  it('is refused for an unknown option, an invalid value, or an option that cannot be changed', () => {
    const turn = newTurn()
    assert.deepEqual(ask(turn, 'config set', { var: 'nope', val: ['x'] }), [
      -2,
      "error setting 'nope' to 'x': (2) No such file or directory",
      '',
    ])
    assert.deepEqual(ask(turn, 'config set', { var: 'mon_lease', val: ['x'] }), [
      -22,
      "error setting 'mon_lease' to 'x': (22) Invalid argument",
      '',
    ])
    assert.deepEqual(ask(turn, 'config set', { var: 'mon_data', val: ['/x'] }), [
      -1,
      "error setting 'mon_data' to '/x': (1) Operation not permitted",
      '',
    ])
    assert.deepEqual(ask(turn, 'config unset', { var: 'nope' }), [
      -22,
      "error unsetting 'nope': (22) Invalid argument",
      '',
    ])
  })
})

describe('injectargs', () => {
  const inject = (turn: TellTurn, ...texts: readonly string[]): Said =>
    ask(turn, 'injectargs', { injected_args: texts })

  it('accepts several options in one string or in several, with or without an equals sign', () => {
    const turn = newTurn()
    assert.deepEqual(inject(turn, '--mon_lease=8 --mon-allow-pool-delete', '--mon_tick_interval 6'), [
      0,
      "mon_allow_pool_delete = 'true' mon_lease = '8.000000' " +
        "mon_tick_interval = '6' (not observed, change may require restart) ",
      '{}',
    ])
    assert.equal(turn.state.config.options.bool('mon_allow_pool_delete'), true)
  })

  it('reads options as the command line does', () => {
    const turn = newTurn()
    inject(turn, '--mon-allow-pool-delete 1 --default-mon_lease=6', '--no-mon-warn-on-pool-no-app')
    const { options } = turn.state.config
    assert.deepEqual(
      [options.bool('mon_allow_pool_delete'), options.float('mon_lease'), options.levelOf('mon_lease')],
      [true, 6, 'default'],
    )
    assert.equal(options.bool('mon_warn_on_pool_no_app'), false)
  })

  it('changes nothing when any part is invalid', () => {
    const turn = newTurn()
    const before = turn.state.config.options
    assert.deepEqual(inject(turn, '--mon_lease 7 --nope 3'), [
      -22,
      ' failed to parse arguments: --nope,3\n',
      '',
    ])
    assert.deepEqual(inject(turn, '--mon_lease'), [
      -22,
      "Parse error setting mon_lease to '' using injectargs (Option --mon_lease requires an argument.\n).\n",
      '',
    ])
    assert.deepEqual(inject(turn, '--mon_lease', 'x'), [
      -22,
      "Parse error setting mon_lease to 'x' using injectargs (strict_strtod: expected double, got: 'x').\n",
      '',
    ])
    assert.deepEqual(inject(turn, '--mon_data /x'), [
      -1,
      "Parse error setting mon_data to '/x' using injectargs " +
        "(Configuration option 'mon_data' may not be modified at runtime).\n",
      '',
    ])
    assert.equal(turn.state.config.options, before)
  })
})

describe('as in Ceph 18.2.7 and 20.2.4, one monitor', () => {
  const valueOf = (release: number, name: string): unknown =>
    (JSON.parse(ask(newTurn(release), 'config get', { var: name })[2]) as Record<string, unknown>)[name]

  it('has the defaults of its release, and the name of its machine', () => {
    const names = ['host', 'rgw_ops_log_file_path', 'osd_mclock_scheduler_client_lim']
    assert.deepEqual(
      [RELEASE.pacific, RELEASE.reef].map((release) => names.map((name) => valueOf(release, name))),
      [
        ['', '', '999999'],
        ['h', '/var/log/ceph/ops-log-ceph-mon.a.log', '0.000000'],
      ],
    )
    assert.match(ask(newTurn(RELEASE.reef), 'config diff')[2], /"host":\{"default":"","override":"h",/)
  })

  it('accepts the values that an option has in its release', () => {
    const set = { var: 'osd_mclock_scheduler_client_lim', val: ['0.5'] }
    const codes = [RELEASE.pacific, RELEASE.reef].map(
      (release) => ask(newTurn(release), 'config set', set)[0],
    )
    assert.deepEqual(codes, [-22, 0])
  })

  it('accepts only the default of its release for an option that is read at the start', () => {
    const set = (value: string): number =>
      ask(newTurn(RELEASE.reef), 'config set', { var: 'osd_op_queue', val: [value] })[0]
    assert.deepEqual([set('wpq'), set('mclock_scheduler')], [-1, 0])
  })

  it('shows an infinite value as null in JSON', () => {
    const turn = newTurn(RELEASE.reef)
    ask(turn, 'config set', { var: 'osd_recovery_sleep', val: ['inf'] })
    assert.match(ask(turn, 'config diff')[2], /"osd_recovery_sleep":\{"default":0,"override":null,/)
  })

  it('quotes an injected flag as it was typed, and reports stray arguments after an error', () => {
    const inject = (text: string): Said => ask(newTurn(), 'injectargs', { injected_args: [text] })
    assert.match(inject('--mon-lease')[1], /setting mon_lease .*Option --mon-lease requires/)
    const [code, text] = inject('--mon_data a b')
    assert.equal(code, -22)
    assert.match(text, /modified at runtime\)\.\n failed to parse arguments: b\n$/)
  })
})
