/** What `whatif` has not read or does not model gets no all-clear. OSD n of the recorded cluster is in the bucket of host n % 4. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { gunzipSync } from 'node:zlib'
import { packAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { osdConfigFile, type Snapshot, withDefaultOptions } from '#toolkit/whatif/dumps.ts'
import { CONTAINERS_MAX, parseCephJson, VALUES_MAX } from '#toolkit/whatif/input/json-text.ts'
import { addrsOfJson } from '#toolkit/whatif/input/osdmap-json.ts'
import { decodeInputs } from '#toolkit/whatif/input/snapshot.ts'
import { PGS_MAX } from '#toolkit/whatif/pg-limit.ts'
import { parseRunbook } from '#toolkit/whatif/runbook.ts'
import { PG_STATES } from '#toolkit/whatif/statistics.ts'
import {
  type Asked,
  attempted,
  CLEAR,
  judged,
  predicted,
  recorded,
  replicated,
  right,
  settled,
  withMonitors,
  withStats,
  wrong,
} from './recorded.ts'

const OSDS = [...Array(8).keys()]
const RESTART = 'down osd.1 then up osd.1'

const hostnamesOf = (nameOf: (host: number) => string) =>
  new Map(OSDS.map((osd) => [`osd.${osd}`, nameOf(osd % 4)]))

/** Four machines with their own addresses, default options, and monitors elsewhere. */
const production = (): Snapshot => {
  const snapshot = replicated()
  const osds = snapshot.map.osds.map((osd, id) => {
    const addrs = packAddrs(addrsOfJson(undefined, `198.51.100.${id % 4}:6800/1`))
    return { ...osd, clientAddrs: addrs, clusterAddrs: addrs }
  })
  const hostnames = hostnamesOf((host) => `host${host}.example.com`)
  return withMonitors({ ...snapshot, map: { ...snapshot.map, osds }, settings: [], hostnames }, [
    'a',
    'b',
    'c',
  ])
}

const runbook = (text: string, snapshot: Snapshot): Asked => {
  const steps = right(parseRunbook(text)).map(({ words }) => words)
  return { snapshot, steps, sources: steps.map(() => ({ place: '', input: undefined })) }
}

describe('removing a part of the input', () => {
  const PARTS = [
    'monmap',
    'quorum',
    'statistics',
    'settings',
    'osdSettings',
    'fileSystems',
    'fsDump',
    'hostnames',
  ] as const

  const withFileSystem = (snapshot: Snapshot): Snapshot => {
    const tagged = settled('osd pool application enable replicated cephfs --yes-i-really-mean-it', {
      snapshot,
    })
    const info = { 1: { name: 'x', rank: 0, state: 'up:active', addr: '198.51.100.0:6801/1' } }
    const fsDump = { filesystems: [{ mdsmap: { metadata_pool: 2, data_pools: [2], info } }] }
    return { ...tagged, fsDump, fileSystems: [{ metadata_pool_id: 2, data_pool_ids: [2] }] }
  }

  const HAZARDS: readonly (readonly [what: string, line: string, (snapshot: Snapshot) => Snapshot])[] = [
    [
      'two monitors on a host',
      'down host0',
      (one) => withMonitors(one, ['host0', 'host0.example.com', 'host2']),
    ],
    [
      'a monitor outside the quorum',
      'down host0',
      (one) => ({ ...withMonitors(one, ['host0', 'host1', 'host2']), quorum: ['host0', 'host1'] }),
    ],
    ['inactive PGs', 'down osd.1', (one) => withStats(one, { state: PG_STATES.down })],
    ['full disks', 'out host1', (one) => withStats(one, { bytes: 1e9 })],
    [
      "the monitors' options",
      'down host0',
      (one) => ({ ...one, settings: [['mon_osd_min_up_ratio', '0.99']] }),
    ],
    [
      "the OSDs' options",
      'out host1',
      (one) => ({ ...one, osdSettings: { common: [['mon_max_pg_per_osd', '5']], specific: [] } }),
    ],
    ['an MDS without a standby', 'down host0', withFileSystem],
    [
      'two buckets on a machine',
      'down host0',
      (one) => ({ ...one, hostnames: hostnamesOf((host) => `host${host >> 1}`) }),
    ],
    [
      'an OSD in the bucket of another host',
      RESTART,
      (one) => ({ ...one, hostnames: hostnamesOf((host) => `n${host}`) }),
    ],
  ]

  for (const [what, line, withHazard] of HAZARDS)
    it(`gives no all-clear for \`${line}\` with ${what}`, () => {
      const harmless = production()
      judged(line, CLEAR, { snapshot: harmless })
      const whole = withHazard(harmless)
      const pairs = PARTS.flatMap((one, at) => PARTS.slice(at).map((other) => [one, other]))
      const cleared = [[], ...pairs, PARTS].filter((parts) => {
        const snapshot = { ...whole, ...Object.fromEntries(parts.map((part) => [part, undefined])) }
        return predicted(line, { snapshot }).verdict === 'available'
      })
      assert.deepEqual(cleared, [])
    })

  it('leaves steps that depend on no option clear, and the user may vouch for the options', () => {
    const snapshot = { ...production(), settings: undefined, osdSettings: undefined }
    judged('osd set noout then osd set noscrub', CLEAR, { snapshot })
    judged('out osd.1', /^cannot_tell; the options of the monitors are unknown$/, { snapshot })
    judged('out osd.1', CLEAR, { snapshot: withDefaultOptions(snapshot) })
  })
})

describe('an OSD that starts', () => {
  const MOVES = /^cannot_tell; an OSD that starts moves itself.*elsewhere: osd.1$/

  it("gets no all-clear outside the bucket with its host's name, unless it does not move", () => {
    const snapshot = production()
    const settings = [['osd_crush_update_on_start', 'false']] as const
    const dump = Buffer.from('[{"section":"osd","name":"osd_crush_update_on_start","value":"false"}]')
    const { osdSettings } = recorded({ 'osd-config.json': osdConfigFile(dump, undefined) })
    for (const change of [
      'osd crush rename-bucket host1 other',
      'osd crush set osd.1 1 root=fast host=host1-ssd then wait',
    ]) {
      judged(`${change} then ${RESTART}`, MOVES, { snapshot })
      judged(`${change} then ${RESTART}`, CLEAR, { snapshot, settings })
      judged(`${change} then ${RESTART}`, CLEAR, { snapshot: { ...snapshot, osdSettings } })
    }
  })

  it('gets no all-clear without a class, if a rule depends on classes', () => {
    const line = `osd crush rm-device-class 1 then ${RESTART}`
    judged(line, CLEAR, { snapshot: production() })
    judged(
      `osd crush rule create-replicated slow default host hdd then ${line}`,
      /^cannot_tell.*without a device class/,
      { snapshot: production() },
    )
  })
})

describe('a line of a runbook', () => {
  const verdictsOf = (lines: readonly string[], expected: string): void => {
    const snapshot = recorded({}, 20)
    assert.deepEqual(
      lines.filter((line) => predicted('', runbook(line, snapshot)).verdict !== expected),
      [],
    )
  }

  it('that stops no request is passed over', () =>
    verdictsOf(
      [
        'ceph osd pool set noautoscale',
        'ceph osd pool unset noautoscale',
        'ceph osd pool set threshold 2.0',
        'ceph osd pool get threshold',
        'ceph balancer mode upmap',
        'ceph pg repair 2.1',
        'ceph osd deep-scrub 1',
        'ceph fs snap-schedule status /',
        'ceph smb cluster ls',
        'ceph config set osd osd_mclock_profile high_client_ops',
        'ceph config rm osd osd_mclock_profile',
        'ceph config set osd debug_bluestore 5/5',
        "ceph tell 'osd.*' injectargs '--osd-max-backfills 2 --osd_recovery_sleep_hdd=0'",
        'ceph tell osd.1 config set osd_max_backfills 2',
        'smartctl -a /dev/sdb',
        'systemctl restart ceph-mgr.target',
      ],
      'available',
    ))

  it('that is not understood or not modelled gets "cannot tell"', () =>
    verdictsOf(
      [
        'set nodown',
        'set pause',
        'wait until the cluster is healthy',
        'vi /etc/ceph/ceph.conf',
        'smartctl -t long /dev/sdb',
        'pveceph osd destroy 1',
        'systemctl stop ceph-radosgw.target',
        'ceph balancer execute plan',
        'ceph balancer mode read',
        'ceph orch device replace host1 /dev/sdb',
        'ceph smb share rm a b',
        'ceph pg 2.1 mark_unfound_lost delete',
        'ceph config set osd osd_mclock_profile custom',
        "ceph tell 'osd.*' injectargs '--osd-max-backfills 2 --ms-inject-socket-failures 1'",
      ],
      'cannot_tell',
    ))
})

describe('the limits of whatif', () => {
  const saved = (name: string): string => gunzipSync(fixture(`whatif/recovering/${name}.json.gz`)).toString()
  const withPools = (count: number): string => {
    const dump = JSON.parse(saved('osd-dump')) as { pools: readonly object[] }
    const sizes = { pg_num: 65_536, pg_placement_num: 65_536, pg_num_target: 65_536 }
    const pools = Array.from({ length: count }, (_, i) => ({
      ...dump.pools[0],
      ...sizes,
      pool: i + 1,
      pool_name: `p${i}`,
    }))
    return JSON.stringify({ ...dump, pools, pool_max: count })
  }
  const listOf = (item: string, count: number): string => `[${`${item},`.repeat(count - 1)}${item}]`

  it('admit the largest cluster, and no step that enlarges it', () => {
    const decode = (count: number) =>
      decodeInputs(
        [withPools(count), saved('crush-dump')].map((text) => ({ name: 'dump', bytes: Buffer.from(text) })),
      )
    const snapshot = right(decode(PGS_MAX / 65_536))
    assert.match(wrong(decode(PGS_MAX / 65_536 + 1)), /^dump is too large: the pools have 2162688 PGs/)
    const settings = [['mon_max_pg_per_osd', '100000000']] as const
    assert.match(wrong(attempted('osd pool create new 1', { snapshot, settings })), /have 2097153 PGs in all/)
  })

  it('count the values of JSON before they are parsed', () => {
    assert.match(
      wrong(parseCephJson(Buffer.from(`{"a":${listOf('0', VALUES_MAX + 1)}}`))),
      /or over 30000000 values/,
    )
  })

  for (const [what, input, said] of [
    ['13 million PGs', () => withPools(200), /the pools have 13107200 PGs in all/],
    ['90 MB of empty objects', () => listOf('{}', 5 * CONTAINERS_MAX), /over 6000000 objects/],
    [
      'a million invalid PGs',
      () => `{"pg_stats":${listOf('{}', 1e6)}}`,
      /its field pg_stats\.0\.\w+ is missing/,
    ],
  ] as const)
    it(`refuse ${what} with a heap of 256 MiB`, () => {
      const from = ['--from', '-', '--from', 'test/fixture/whatif/recovering/crush-dump.json.gz']
      const args = ['--max-old-space-size=256', 'bin/monclave', 'whatif', ...from, 'osd', 'out', '1']
      const { status, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', input: input() })
      assert.match(stderr, said)
      assert.equal(status, 3)
    })
})
