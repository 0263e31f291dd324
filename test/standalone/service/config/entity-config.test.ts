import assert from 'node:assert/strict'
import { parseEntityName } from '#ceph/codec/type/entity-name.ts'
import type { CrushBucket, CrushMap } from '#ceph/map/crush/crush-map.ts'
import { defaultCrushMap } from '#ceph/map/crush/default-map.ts'
import { emptyOsdMap } from '#ceph/map/osd-map/osd-map.ts'
import {
  configKey,
  buildConfigMap,
  parseTarget,
  splitConfigKey,
  type ConfigMap,
} from '#service/config/config-map.ts'
import { entityConfig, entityLocationOf } from '#service/config/entity-config.ts'
import { INITIAL_CONFIG_STATE } from '#service/config/state.ts'
import { subscribeConfig } from '#service/config/subscribe.ts'
import { INITIAL_OSDMAP_STATE } from '#service/osdmap/state.ts'
import { testContext, testSession, loggedIn } from '#tools/harness/service/context.ts'

const bucket = (id: number, type: number, items: readonly number[]): CrushBucket => ({
  id,
  type,
  hash: 0,
  weight: 0,
  items,
  alg: 'straw2',
  itemWeights: items.map(() => 0x10000),
})

// root default { rack r1 { host h1 { osd.0, ssd } }, host h2 { osd.1 } }
const CRUSH: CrushMap = {
  ...defaultCrushMap(),
  maxDevices: 2,
  buckets: [bucket(-1, 11, [-2, -4]), bucket(-2, 3, [-3]), bucket(-3, 1, [0]), bucket(-4, 1, [1])],
  itemNames: new Map([
    [-1, 'default'],
    [-2, 'r1'],
    [-3, 'h1'],
    [-4, 'h2'],
    [0, 'osd.0'],
    [1, 'osd.1'],
  ]),
  deviceClasses: new Map([[0, 0]]),
  classNames: new Map([[0, 'ssd']]),
}

const configOf = (entries: Readonly<Record<string, string>>): ConfigMap =>
  buildConfigMap(
    Object.entries(entries)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, value]) => {
        const [who, name] = splitConfigKey(key)
        const target = parseTarget(who)
        assert.ok(target !== undefined)
        return [target.section, { key, name, value, mask: target.mask }] as const
      }),
  )

const valuesFor = (map: ConfigMap, who: string): Readonly<Record<string, string>> => {
  const name = parseEntityName(who)
  assert.ok(name !== undefined)
  const place = entityLocationOf(CRUSH, who, who.startsWith('osd.') ? Number(who.slice(4)) : undefined)
  const values = entityConfig(map, CRUSH, name, place)
  return Object.fromEntries(
    [...values].map(([option, { value, section }]) => [option, `${value} ${section}`]),
  )
}

describe('options of an entity', () => {
  // What ceph-mon 16.2.15 had in its store, and what `config get` said then.
  const map = configOf({
    'global/class:ssd/debug_ms': '3/3',
    'global/debug_ms': '1/1',
    'global/host:h1/debug_ms': '4/4',
    'global/osd_heartbeat_grace': '30',
    'global/rack:r1/debug_ms': '2/2',
    'global/rack:r1/osd_heartbeat_interval': '5',
    'global/rack:r1/xio_trace_mempool': 'true',
    'global/rack:r1/zzz': '1',
    'global/rbd_cache': 'false',
    'osd.0/osd_recovery_max_active': '6',
    'osd/bogus:x/osd_heartbeat_grace': '31',
    'osd/class:ssd/osd_max_backfills': '2',
    'osd/host:h1/class:hdd/osd_max_backfills': '4',
    'osd/host:h2/osd_recovery_max_active': '7',
    'osd/osd_heartbeat_interval': '6',
    'osd/osd_max_backfills': '1',
    'osd/rack:r1/osd_max_backfills': '3',
    'osd/rack:r1/osd_recovery_max_active': '5',
    'osd/zzz': '2',
  })

  it('come from the most specific section and mask that match the entity', () => {
    assert.deepEqual(valuesFor(map, 'osd.0'), {
      debug_ms: '4/4 global',
      osd_heartbeat_grace: '30 global',
      osd_heartbeat_interval: '6 osd',
      osd_max_backfills: '3 osd',
      osd_recovery_max_active: '6 osd.0',
      rbd_cache: 'false global',
      xio_trace_mempool: 'true global',
      zzz: '2 osd',
    })
  })

  it('ignore masks of other racks, hosts and device classes', () => {
    assert.deepEqual(valuesFor(map, 'osd.1'), {
      debug_ms: '1/1 global',
      osd_heartbeat_grace: '30 global',
      osd_heartbeat_interval: '6 osd',
      osd_max_backfills: '1 osd',
      osd_recovery_max_active: '7 osd',
      rbd_cache: 'false global',
      zzz: '2 osd',
    })
  })

  it('with dots in its name come from the sections of all prefixes of the name', () => {
    const clients = configOf({
      'client.a.b/debug_ms': '2/2',
      'client.a/debug_ms': '1/1',
      'client.a/rbd_cache': 'true',
      'client.abc/rbd_cache': 'no',
    })
    assert.deepEqual(valuesFor(clients, 'client.a.b.c'), {
      debug_ms: '2/2 client.a.b',
      rbd_cache: 'true client.a',
    })
  })
})

describe('keys of the configuration database', () => {
  const keyOf = (who: string, name: string): string | undefined => {
    const target = parseTarget(who)
    return target === undefined ? undefined : configKey(target, name)
  }

  it('consist of the section, the masks in a fixed order, and the option', () => {
    assert.equal(keyOf('osd/class:hdd/rack:r1', 'x'), 'osd/rack:r1/class:hdd/x')
    assert.equal(keyOf('host:a', 'x'), 'global/host:a/x')
    assert.equal(keyOf('global', 'x'), 'global/x')
    assert.equal(keyOf('mds.a.b', 'x'), 'mds.a.b/x')
  })

  it('are refused for parts that name neither an entity nor a mask', () => {
    for (const who of ['', 'bogus', 'osd/', 'osd/foo', 'bogus.1']) assert.equal(keyOf(who, 'x'), undefined)
  })

  it('keep the slashes of a module’s option', () => {
    assert.deepEqual(splitConfigKey('mgr.x/mgr/dashboard/x/port'), ['mgr.x', 'mgr/dashboard/x/port'])
    assert.deepEqual(splitConfigKey('osd/class:ssd/a'), ['osd/class:ssd', 'a'])
    assert.deepEqual(splitConfigKey('a'), ['', 'a'])
  })
})

describe('an entity whose name has thousands of parts', () => {
  const PARTS = 5000
  const middle = `client${'.x'.repeat(PARTS / 2)}`
  const whole = `client${'.x'.repeat(PARTS)}`
  const map = configOf({
    'client.x/short': 'start',
    'client.x/last': 'start',
    'client.y/other': 'other',
    [`${middle}/middle`]: 'middle',
    [`${middle}/last`]: 'middle',
    [`${middle}./inside`]: 'ends inside a part',
    [`${whole}/last`]: 'whole',
    [`${whole}.x/longer`]: 'longer',
  })
  const valuesIn = (config: ConfigMap): readonly (readonly string[])[] => {
    const name = parseEntityName(whole)
    assert.ok(name !== undefined)
    return [...entityConfig(config, CRUSH, name, entityLocationOf(CRUSH, ''))].map(([option, { value }]) => [
      option,
      value,
    ])
  }

  it('gets the sections that end where one of its parts does, and the longest wins', () => {
    assert.deepEqual(valuesIn(map), [
      ['last', 'whole'],
      ['middle', 'middle'],
      ['short', 'start'],
    ])
  })

  it('is not looked up once for each part', () => {
    let lookups = 0
    const byId = new Map(map.byId)
    byId.get = (section) => {
      lookups++
      return map.byId.get(section)
    }
    valuesIn({ ...map, byId })
    assert.ok(lookups <= byId.size, `${lookups} lookups`)
  })
})

it('an OSD subscribes to the options of its CRUSH host, whatever host name it reports', () => {
  const config = {
    ...INITIAL_CONFIG_STATE,
    lastCommitted: 1n,
    map: configOf({ 'osd/host:h1/osd_max_backfills': '4' }),
  }
  const context = testContext({ config, osdmap: { ...INITIAL_OSDMAP_STATE, map: emptyOsdMap(CRUSH) } })
  const session = testSession({ ...loggedIn('osd', '0'), hostname: 'container' })
  assert.deepEqual(
    subscribeConfig(context, session, { what: 'config', start: 0n, onetime: false })?.messages,
    [{ _tag: 'MConfig', config: new Map([['osd_max_backfills', '4']]) }],
  )
})
