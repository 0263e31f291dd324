/** What a quorum of release 20 does differently from Ceph 16.2.7. Source: ceph 20.2.4 src/mon/Monitor.cc, MonmapMonitor.cc. */
import assert from 'node:assert/strict'
import { contextOf } from '#monitor/core/context.ts'
import { printClusterStatus } from '#monitor/operator/status/cluster-status.ts'
import { monmapService } from '#service/monmap/service.ts'
import { ask, orderedBy, turnOf } from '#test/standalone/monitor/operator/tell/ask.ts'
import { testSession, Harness } from '#tools/harness/service/context.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('a quorum of release 20', () => {
  let quorum: SimulatedQuorum

  before(() => {
    quorum = new SimulatedQuorum({ size: 3, seed: 1, options: { monclave_release: 'tentacle' } })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.wait(10_000)
  })

  const run = (prefix: string, fields: Record<string, unknown> = {}): string => {
    const { code, data, text } = quorum.ask(0, { prefix, ...fields })
    assert.equal(code, 0, text)
    return data + text
  }

  const leaderTurn = () => turnOf(quorum.mon(0).state, quorum.stampOf(quorum.mon(0)))

  it('names its leader in `status`', () => {
    assert.match(run('status'), /quorum a,b,c \(age \w+\) \[leader: a\]\n/)
  })

  it('shows its uptime and the features of its release in `mon_status`', () => {
    const [, , json] = ask(leaderTurn(), 'mon_status')
    assert.match(json, /"uptime":\d{5},/)
    assert.match(json, /"required_con":"2451647607914708996"/)
  })

  it('shows stretch mode in `status`, and then keeps its election strategy', () => {
    const context = contextOf(leaderTurn())
    const monmap = { ...context.monmap, stretchModeEnabled: true }
    assert.match(
      printClusterStatus(quorum.mon(0).state, { ...context, monmap }, testSession()),
      /\n {4}stretch_mode: ENABLED\n/,
    )
    const reply = new Harness(monmapService, { ...context, monmap }).command({
      prefix: 'mon set election_strategy',
      strategy: 'disallow',
    })
    assert.match(reply.text, /^Stretch mode is enabled, so you cannot change/)
  })

  it('records the layouts of all its releases in the store', () => {
    const features = quorum.mon(1).state.store.get('monitor', 'feature_set')?.toString('latin1') ?? ''
    assert.match(features, /quincy ondisk.*reef ondisk.*squid ondisk.*tentacle ondisk.*aes256k/s)
  })

  it('prints the entity after `auth caps`', () => {
    run('auth add', { entity: 'client.x' })
    assert.match(
      run('auth caps', { entity: 'client.x', caps: ['mon', 'allow r'] }),
      /^\[client.x\]\n.*caps mon = "allow r"\nupdated/s,
    )
  })

  it('names unknown monitors in `mon ok-to-stop`', () => {
    assert.equal(run('mon ok-to-stop', { ids: ['a', 'z'] }), 'invalid mon(s) specified: [z]')
  })

  it('omits the types of daemon that it lacks from `versions`', () => {
    assert.deepEqual(run('versions').match(/(?<=")\w+(?=": \{)/g), ['mon', 'overall'])
  })

  it('accepts both confirmations of `sync_force`', () => {
    for (const args of [{ yes_i_really_mean_it: true }, { validate: '--yes-i-really-mean-it' }]) {
      const turn = leaderTurn()
      assert.equal(ask(turn, 'sync_force', args)[0], 0)
      assert.ok(orderedBy(turn).includes('Write'))
    }
    assert.equal(ask(leaderTurn(), 'sync_force', { validate: 'no' })[0], -1)
  })

  it('refuses to mute a check for an invalid duration', () => {
    for (const ttl of ['0s', 'soon']) {
      const { code, text } = quorum.ask(0, { prefix: 'health mute', code: 'OSD_DOWN', ttl, sticky: true })
      assert.deepEqual([code, text.split(' (')[0]], [-22, `invalid duration: ${ttl}`])
    }
  })

  it('commits no health version while nothing changes', () => {
    const { lastCommitted } = quorum.mon(0).state.services.health
    quorum.wait(11_000)
    assert.equal(quorum.mon(0).state.services.health.lastCommitted, lastCommitted)
  })

  it('logs neither failures nor updates of a muted check', () => {
    run('osd set', { key: 'noout' })
    run('health mute', { code: 'OSDMAP_FLAGS', sticky: true })
    run('osd set', { key: 'noin' })
    quorum.wait(11_000)
    for (const key of ['noin', 'noout']) run('osd unset', { key })
    run('osd set', { key: 'noout' })
    quorum.wait(3000)
    const lines = run('log last', { num: 100 }).match(/Health check \w+(?=.*OSDMAP_FLAGS)/g)
    assert.deepEqual(lines, ['Health check failed', 'Health check cleared'])
  })

  it('creates no monmap for a setting that it has already', () => {
    const { epoch } = quorum.mon(0).state.monmap
    assert.match(
      run('mon feature set', { feature_name: 'kraken', yes_i_really_mean_it: true }),
      / feature '\[kraken\]' already set on monmap$/,
    )
    assert.match(run('mon set election_strategy', { strategy: 'classic' }), /^You are already in classic/)
    assert.equal(run('mon set', { name: 'auth_service_cipher', value: 'aes256k' }), 'already set')
    assert.equal(quorum.mon(0).state.monmap.epoch, epoch)
  })

  it('lists a removed rank only in the monmap that removes it', () => {
    run('mon rm', { name: 'c' })
    assert.match(run('mon stat'), / removed_ranks: \{2\} disallowed_leaders: \{\}/)
    run('mon set-weight', { name: 'a', weight: 1 })
    assert.match(run('mon stat'), / removed_ranks: \{\} /)
  })
})
