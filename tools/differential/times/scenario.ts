/** What `--times` lets happen in both clusters. Besides the steps of side.ts there are those of observed.ts. */
import { OSD_STEPS } from '../generate.ts'
import type { Step } from '../step.ts'

export interface Scenario {
  readonly name: string
  /** Lines of ceph.conf, besides SHORT_TIMEOUTS. */
  readonly settings?: readonly string[]
  readonly steps: readonly Step[]
}

export const TICK_S = 1
const FAILURE_S = 3
const OUT_S = 7
const BEACON_S = 6

export const SHORT_TIMEOUTS = [
  `mon tick interval = ${TICK_S}`,
  `osd heartbeat grace = ${FAILURE_S}`,
  `mon osd down out interval = ${OUT_S}`,
  `mon osd destroyed out interval = ${OUT_S}`,
]

const wait = (seconds: number, more: Partial<Step> = {}): Step => ({ prefix: 'wait', seconds, ...more })
const down = (...ids: readonly number[]): Step => ({ prefix: 'osd down', ids: ids.map(String) })
const boot = (id: number): Step => ({ prefix: 'boot', id })
const reports = (target: number, reporters: readonly number[]): readonly Step[] =>
  reporters.map((id) => ({ prefix: 'osd-report', id, what: 'failure', target, flags: 1, seconds: 0 }))

/** Each covers osd.0. */
const SCOPES = { cluster: undefined, osd: 'osd.0', host: 'h0', class: 'ssd' }

const flagStep = (verb: 'set' | 'unset', flag: string, who: string | undefined): Step =>
  who === undefined
    ? { prefix: `osd ${verb}`, key: flag }
    : { prefix: `osd ${verb}-group`, flags: flag, who: [who] }

/** An OSD fails under the flag, its reporters restart, and it tries to return. After the flag, it fails and returns again. */
const aroundFlag = (flag: string, who: string | undefined): readonly Step[] => [
  { prefix: 'osd crush set-device-class', class: 'ssd', ids: ['0'] },
  flagStep('set', flag, who),
  ...reports(0, [1, 2]),
  wait(FAILURE_S + OUT_S + 3),
  ...[down(1, 2), boot(1), boot(2), ...(flag === 'noout' ? [] : [boot(0)])],
  wait(2),
  flagStep('unset', flag, who),
  wait(3),
  ...reports(0, [3, 4]),
  wait(OUT_S + 2),
  boot(0),
]

const FLAGS: readonly Scenario[] = ['noout', 'nodown', 'noin', 'noup'].flatMap((flag) =>
  Object.entries(SCOPES).map(([scope, who]) => ({ name: `${flag}/${scope}`, steps: aroundFlag(flag, who) })),
)

const LIMITS: readonly Scenario[] = [
  { name: 'ratio/in', steps: [down(0, 1, 2), wait(OUT_S + 3), boot(0), wait(OUT_S + 2)] },
  {
    name: 'ratio/up',
    settings: ['mon osd min up ratio = 0.7', 'mon osd down out interval = 0'],
    steps: [down(4, 5), ...reports(0, [1, 2]), wait(FAILURE_S + 2), down(1, 2), wait(2)].concat(
      [1, 2, 4, 5].map(boot),
      [wait(3), ...reports(0, [3, 4]), wait(FAILURE_S + 2)],
    ),
  },
  {
    name: 'subtree',
    settings: ['mon osd down out subtree limit = datacenter', 'mon osd min in ratio = 0.1'],
    steps: [down(0, 2, 4), wait(OUT_S + 3), boot(2), wait(OUT_S + 2)],
  },
  {
    name: 'destroyed',
    steps: [
      ...[
        flagStep('set', 'noout', 'h0'),
        down(0),
        { prefix: 'osd destroy-actual', id: 0, yes_i_really_mean_it: true },
      ],
      ...[wait(OUT_S + 2), flagStep('unset', 'noout', 'h0'), wait(OUT_S + 3)],
    ],
  },
  {
    name: 'expiry',
    steps: [
      { prefix: 'osd blocklist', blocklistop: 'add', addr: '198.51.100.1:0/1', expire: 4.5 },
      { prefix: 'health mute', code: 'OSD_FULL', ttl: '6s', sticky: true },
      wait(9),
    ],
  },
]

const mds = (id: number, more: Partial<Step> = {}): Step => ({ prefix: 'beacon', id, ...more })
const STANDBY = mds(1, { state: -5 })
const freeze = (val: string): Step => ({ prefix: 'mds freeze', role_or_gid: 'm0', val })
const manager = (name: string): Step => ({ prefix: 'mgr-beacon', name, available: false })

const BEACONS: readonly Scenario[] = [
  {
    name: 'mds/frozen',
    settings: [`mds beacon grace = ${BEACON_S}`, 'mds beacon interval = 1', 'mds beacon mon down grace = 0'],
    steps: [
      ...['meta', 'data'].map((pool) => ({ prefix: 'osd pool create', pool })),
      { prefix: 'fs new', fs_name: 'f', metadata: 'meta', data: 'data' },
      ...[mds(0), wait(2), mds(0), mds(1), freeze('true'), STANDBY],
      ...[
        wait(BEACON_S + 3, { isRepeating: true }),
        freeze('false'),
        STANDBY,
        wait(3, { isRepeating: true }),
      ],
    ],
  },
  {
    name: 'mgr/silent',
    settings: [`mon mgr beacon grace = ${BEACON_S}`, 'mgr tick period = 1'],
    steps: [manager('a'), manager('b'), wait(BEACON_S + 3, { isRepeating: true }), wait(BEACON_S + 3)],
  },
]

/** What a daemon misses while its rights are gone is intended (key-change.ts), so the clusters are compared only afterwards. */
const withoutRights = (name: string, loss: Step): Scenario => ({
  name: `key/${name}`,
  steps: [
    { prefix: 'resident start' },
    wait(2),
    { ...loss, entity: 'osd.0' },
    wait(2, { isObserved: false }),
    { prefix: 'resident alive' },
    { prefix: 'config set', who: 'osd', name: 'debug_ms', value: '3' },
    { prefix: 'config-key set', key: 'resident/k', val: 'v' },
    wait(2, { isObserved: false }),
    { prefix: 'resident restore' },
    wait(4),
  ],
})

const KEYS: readonly Scenario[] = [
  withoutRights('removed', { prefix: 'auth rm' }),
  withoutRights('no-mon-cap', { prefix: 'auth caps', caps: ['osd', 'allow *'] }),
  withoutRights('read-only', { prefix: 'auth caps', caps: ['mon', 'allow r'] }),
]

export const SCENARIOS: readonly Scenario[] = [...FLAGS, ...LIMITS, ...BEACONS, ...KEYS].map((scenario) => ({
  ...scenario,
  steps: [...OSD_STEPS, ...scenario.steps],
}))
