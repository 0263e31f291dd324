/** Replies of Ceph 16.2.15, 18.2.7 and 20.2.4, which `make differential ARGS=--wide` compares. */
import assert from 'node:assert/strict'
import { jsonFloat, printGeneral } from '#base/json.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { OPTION_RULES } from '#ceph/config/option-rule.ts'
import { printHitSetParams } from '#ceph/map/osd-map/hit-set-params.ts'
import { printReadBalance } from '#ceph/map/osd-map/read-balance.ts'
import { erase } from '#ceph/store/transaction.ts'
import { auditFinishedLine, auditSubject } from '#monitor/operator/log/audit.ts'
import { structured } from '#service/command/reply.ts'
import type { Request } from '#service/contract.ts'
import { goodCommand } from '#tools/harness/service/command-of.ts'
import { FSID, testSession } from '#tools/harness/service/context.ts'
import { withOsdsUp } from '#tools/harness/service/osds.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { SmallMonitor } from './small-monitor.ts'
import { monMapOf } from './small-monmap.ts'

const alone = (minMonRelease: number): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 1, seed: 1, monmap: { minMonRelease } })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0))
  return quorum
}

describe('as in Ceph,', () => {
  it('`osd map` prints a missing shard as NONE', () => {
    const harness = withOsdsUp(1)
    harness.command({ prefix: 'osd pool create', pool: 'e', pool_type: 'erasure', pg_num: 1 })
    const { data } = harness.command({ prefix: 'osd map', pool: 'e', object: 'a' })
    assert.match(data.toString(), /up \(\[(0,)?NONE,.* acting \(\[(0,)?NONE,/)
  })

  it('a new OSD is `created_osd` in XML', () => {
    const { data } = freshOsdmap().command({ prefix: 'osd create', format: 'xml' })
    assert.equal(data.toString(), '<created_osd><osdid>0</osdid></created_osd>')
  })

  it('an allowed cipher of the monmap is `key_type` in XML', () => {
    const { command } = goodCommand({ prefix: 'mon dump', format: 'xml' })
    assert.equal(
      structured(command, { auth_allowed_ciphers: [{ value: 1 }] }),
      '<monmap><auth_allowed_ciphers><key_type><value>1</value></key_type></auth_allowed_ciphers></monmap>',
    )
  })

  it('a rule of another pool type is named from release 18 on', () => {
    const texts = [RELEASE.pacific, RELEASE.reef].map((release) => {
      const harness = freshOsdmap()
      harness.context = { ...harness.context, release, monmap: { ...monMapOf(FSID), minMonRelease: release } }
      const fields = {
        pool: 'e',
        pool_type: 'erasure',
        erasure_code_profile: 'default',
        rule: 'replicated_rule',
      }
      return harness.command({ prefix: 'osd pool create', pg_num: 1, ...fields }).text
    })
    assert.deepEqual(texts, ['(22) Invalid argument', 'crush rule 0 type does not match pool'])
  })

  it('the list of config-key ends with one line break in every format', () => {
    const monitor = new SmallMonitor('kv', FSID)
    for (const format of ['plain', 'json', 'json-pretty', 'xml', 'xml-pretty', 'html-pretty'])
      assert.match(monitor.command({ prefix: 'config-key ls', format }).data.toString(), /[^\n]\n$/, format)
  })

  it('audit lines of release 20 have brackets only when the command has finished', () => {
    const { command } = goodCommand({ prefix: 'osd set', key: 'noout' })
    const request: Request = { session: testSession(), message: { _tag: 'MMonGetMap' }, tid: 1n, command }
    assert.match(auditSubject(request, RELEASE.tentacle), / cmd=\{.*\} $/)
    assert.match(auditFinishedLine(request, 21), / cmd='\{.*\} ': finished$/)
    assert.match(auditFinishedLine(request, 20), / cmd='\[\{.*\}\]': finished$/)
  })

  it('`config set` refuses an empty address', () => {
    const monitor = new SmallMonitor('config', FSID)
    const set = (name: string, value: string): number =>
      monitor.command({ prefix: 'config set', who: 'osd', name, value }).code
    assert.deepEqual(
      [set('public_addr', ''), set('public_addrv', ''), set('public_addr', '-')],
      [-22, -22, 0],
    )
  })

  for (const [name, value, expected, forced] of [
    ['rbd_default_features', 'layering, fast-diff', '17', '17'],
    ['rbd_default_features', '', '61', '61'],
    ['rbd_default_features', '255', '255', '255'],
    ['rbd_default_features', '256', undefined, '0'],
    ['rbd_default_features', 'dirty-cache', '0', '2048'],
    ['rbd_default_features', 'layering,x', undefined, '1'],
    ['rbd_default_pool', 'a/b', 'rbd', 'rbd'],
    ['rbd_default_data_pool', 'a@b', '', ''],
    ['rbd_discard_granularity_bytes', '8192', '8192', '8192'],
    ['rbd_discard_granularity_bytes', '8K', undefined, '8K'],
  ] as const)
    it(`${name} = '${value}' is ${expected === undefined ? 'refused' : `'${expected}'`}, and '${forced}' by force`, () => {
      const monitor = new SmallMonitor('config', FSID)
      const stored = (force: boolean): string | undefined =>
        monitor.command({ prefix: 'config set', who: 'client', name, value, force }).code === 0
          ? monitor.command({ prefix: 'config get', who: 'client.a', key: name }).data.toString().trimEnd()
          : undefined
      assert.deepEqual([stored(false), stored(true)], [expected, forced])
    })

  for (const [prefix, value, xml] of [
    ['fs lsflags', {}, '<flags_state></flags_state>'],
    [
      'fs get',
      { qdb_cluster: [8] },
      '<filesystem><qdb_cluster><member>8</member></qdb_cluster></filesystem>',
    ],
    ['auth caps', [{}], '<auth><auth_entities></auth_entities></auth>'],
    ['auth rotate', [], '<auth></auth>'],
    ['auth get-or-create-pending', [], '<auth></auth>'],
    ['mds last-seen', {}, '<mds_last-seen></mds_last-seen>'],
    [
      'osd dump',
      { primary_temp: ['2.0', 6] },
      '<osdmap><primary_temp><pgid>2.0</pgid><osd>6</osd></primary_temp></osdmap>',
    ],
  ] as const)
    it(`\`${prefix}\` has the XML form ${xml}`, () => {
      const { command } = goodCommand({ prefix: 'mon dump', format: 'xml' })
      assert.equal(structured({ ...command, prefix }, value), xml)
    })

  it('an OSD that is up without metadata has an unknown version', () => {
    const harness = withOsdsUp(1)
    harness.commit([erase('osd_metadata', '0')])
    assert.equal(
      harness.command({ prefix: 'osd versions', format: 'json' }).data.toString().trim(),
      '{"unknown":1}',
    )
  })

  it('a number that is exactly halfway is rounded to an even digit', () => {
    assert.equal(jsonFloat(479_354.5 / 65_536).text, '7.3143692016601562')
    assert.deepEqual(
      [100_000.5, 100_001.5, -1.015_625, 1_000_005, 1.000_005_000_1].map((value) => printGeneral(value)),
      ['100000', '100002', '-1.01562', '1e+06', '1.00001'],
    )
  })

  it('the refusal of upmap items begins with the remarks on earlier pairs', () => {
    const harness = withOsdsUp(1)
    harness.command({ prefix: 'osd set-require-min-compat-client', version: 'luminous' })
    harness.command({ prefix: 'osd pool create', pool: 'p', pg_num: 1 })
    const { text } = harness.command({ prefix: 'osd pg-upmap-items', pgid: '1.0', id: [0, 0, 0, 7] })
    assert.equal(text, 'from osd.0 == to osd.0, osd.7 does not exist')
  })

  it('an explicit hit set is printed with empty parameters', () => {
    assert.equal(printHitSetParams({ type: 'explicit_hash' }), 'explicit_hash{}')
  })

  it('`status` repeats the counts of each file system', () => {
    const quorum = alone(RELEASE.pacific)
    for (const name of ['a', 'b']) {
      const [metadata, data] = [`${name}m`, `${name}d`]
      for (const pool of [metadata, data]) quorum.ask(0, { prefix: 'osd pool create', pool, pg_num: 1 })
      assert.equal(quorum.ask(0, { prefix: 'fs new', fs_name: name, metadata, data }).code, 0)
    }
    const status = (format: string): string => quorum.ask(0, { prefix: 'status', format }).data
    assert.match(status('json'), /"id":1,"up":0,"in":0,"max":1,"id":2,"up":0,/)
    assert.match(status('xml'), /<id>1<\/id>.*<max>1<\/max><id>2<\/id>/)
  })

  it('structured `health` ends with a line break from release 18 on', () => {
    const ends = [RELEASE.pacific, RELEASE.reef].map((release) =>
      alone(release).ask(0, { prefix: 'health', format: 'json' }).data.slice(-2),
    )
    assert.deepEqual(ends, [']}', '}\n'])
  })

  it('the cluster log reports how long an OSD was down before `osd out`', () => {
    const quorum = alone(RELEASE.pacific)
    quorum.ask(0, { prefix: 'osd create' })
    quorum.wait(2000)
    quorum.ask(0, { prefix: 'osd out', ids: ['0'] })
    quorum.wait(2000)
    assert.match(
      quorum.ask(0, { prefix: 'log last' }).data,
      /marked osd.0 out, after it was down for 2 seconds\n/,
    )
  })

  it('the cluster log has no line when the default erasure code profile is recreated', () => {
    const harness = freshOsdmap()
    harness.command({ prefix: 'osd erasure-code-profile rm', name: 'default' })
    assert.equal(harness.command({ prefix: 'osd crush rule create-erasure', name: 'r' }).code, 0)
    assert.deepEqual(harness.clusterLog, [])
  })

  it('a refused `osd crush set-device-class` keeps its remarks on earlier OSDs', () => {
    const harness = withOsdsUp(2)
    const set = (name: string, id: string): string =>
      harness.command({ prefix: 'osd crush set-device-class', class: name, ids: [id] }).text
    set('hdd', '0')
    set('ssd', '1')
    assert.match(set('hdd', 'all'), /^osd.0 already set to class hdd. osd.1 has already bound to class 'ssd'/)
  })

  it('`osd pool get all` ends with the variables of its release, in their order', () => {
    const ending = (release: number): readonly string[] | null => {
      const quorum = alone(release)
      quorum.ask(0, { prefix: 'osd pool create', pool: 'p', pg_num: 1, pg_num_max: 2 })
      return quorum
        .ask(0, { prefix: 'osd pool get', pool: 'p', var: 'all' })
        .data.match(/^(?:pg_num_max|eio|bulk)/gm)
    }
    assert.deepEqual(ending(RELEASE.pacific), ['pg_num_max', 'bulk'])
    assert.deepEqual(ending(RELEASE.reef), ['eio', 'bulk', 'pg_num_max'])
  })

  it('a read balance score of negative zero keeps its sign', () => {
    const score = { _tag: 'Scored', type: 'Fair distribution', stable: 0, details: {}, warning: '' } as const
    assert.equal(printReadBalance({ ...score, acting: -0 }), ' read_balance_score -0.00')
  })

  it('the XML root of `osd pool stretch show` is `pool`', () => {
    const { command } = goodCommand({ prefix: 'mon dump', format: 'xml' })
    assert.equal(structured({ ...command, prefix: 'osd pool stretch show' }, {}), '<pool></pool>')
  })

  it('liber8tion is the only technique of its family that accepts any packet size', () => {
    const code = (technique: string): number =>
      freshOsdmap().command({
        prefix: 'osd erasure-code-profile set',
        name: 'e',
        profile: ['plugin=jerasure', 'packetsize=6', `technique=${technique}`],
      }).code
    assert.deepEqual(['liberation', 'blaum_roth', 'liber8tion'].map(code), [-22, -22, 0])
  })
})

describe('unlike in Ceph,', () => {
  it('a cauchy profile with more chunks than its word size allows is refused', () => {
    const code = (words: string): number =>
      freshOsdmap().command({
        prefix: 'osd erasure-code-profile set',
        name: 'e',
        profile: `plugin=jerasure m=2 w=2 technique=${words}`.split(' '),
      }).code
    const profiles = ['cauchy_orig k=2', 'cauchy_orig k=3', 'cauchy_good k=3', 'cauchy_good k=4']
    assert.deepEqual(profiles.map(code), [0, -22, 0, -22])
  })

  it('a repeated name of an RBD feature counts once', () => {
    assert.deepEqual(OPTION_RULES.get('rbd_default_features')?.('layering,layering'), { text: '1' })
  })
})
