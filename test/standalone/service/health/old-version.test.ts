import assert from 'node:assert/strict'
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'
import { NEWEST_RELEASE_FIELD } from '#ceph/codec/type/mon-metadata.ts'
import { encodeStringMap } from '#ceph/codec/type/string-map.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { addMon, monInfo } from '#ceph/map/mon-map/edit.ts'
import { EMPTY_MON_MAP, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { NO_OSD, type Osd } from '#ceph/map/osd-map/osd-map.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import type { Context } from '#service/contract.ts'
import { filestoreHealth } from '#service/health/filestore.ts'
import { oldVersionHealth, UNCHECKED_VERSIONS, updateVersions } from '#service/health/old-version.ts'
import { healthService } from '#service/health/service.ts'
import { INITIAL_HEALTH_STATE } from '#service/health/state.ts'
import { INITIAL_MDSMAP_STATE } from '#service/mdsmap/state.ts'
import { INITIAL_MGR_STATE } from '#service/mgr/state.ts'
import { INITIAL_OSDMAP_STATE } from '#service/osdmap/state.ts'
import { testContext } from '#tools/harness/service/context.ts'

const WEEK_MS = 7 * 86_400_000
const UP: Osd = { ...NO_OSD, state: OSD_STATE.EXISTS | OSD_STATE.UP }
const NOW = Date.UTC(2026, 0, 2)

/** Monitors a, b, … with these versions. A `*` behind a version marks Monclave. */
const contextOf = (versions: readonly string[], now: number): Context => {
  const names = versions.map((_, i) => String.fromCharCode('a'.charCodeAt(0) + i))
  const monmap = names.reduce<MonMap>((map, name) => addMon(map, monInfo(name, [])), EMPTY_MON_MAP)
  const context = testContext({}, { monmap, now })
  const metadata = new Map(
    versions.map((version, rank) => [
      rank,
      new Map([
        ['ceph_version_short', version.replace('*', '')],
        ...(version.endsWith('*') ? [[NEWEST_RELEASE_FIELD, 'tentacle'] as const] : []),
      ]),
    ]),
  )
  return {
    ...context,
    services: {
      ...context.services,
      monmap: { ...context.services.monmap, metadata },
      osdmap: INITIAL_OSDMAP_STATE,
      mgr: INITIAL_MGR_STATE,
      mdsmap: INITIAL_MDSMAP_STATE,
    },
  }
}

/** The check when these versions have run for `ms`. */
const checkAfter = (ms: number, versions: readonly string[]): HealthCheck | undefined => {
  const first = updateVersions(contextOf(versions, NOW), UNCHECKED_VERSIONS)
  const later = contextOf(versions, NOW + ms)
  return new Map(oldVersionHealth(later, updateVersions(later, first))).get('DAEMON_OLD_VERSION')
}

describe('daemons that run different versions of Ceph', () => {
  it('are reported after a week', () => {
    assert.equal(checkAfter(WEEK_MS - 1, ['16.2.9', '16.2.15', '16.2.15']), undefined)
    const { summary, detail } = checkAfter(WEEK_MS + 1, ['16.2.9', '16.2.15', '16.2.15']) ?? {}
    assert.equal(summary, 'There is a daemon running an older version of ceph')
    assert.deepEqual(detail, ['mon.a is running an older version of ceph: 16.2.9'])
  })

  it('are reported with the remedy for the monitors of Monclave', () => {
    const { detail = [] } = checkAfter(WEEK_MS + 1, ['20.2.4*', '20.2.4', '20.2.5']) ?? {}
    assert.match(detail.at(-1) ?? '', /Monclave \(mon\.a\).*monclave_ceph_version/)
  })

  it('are not older than the point release that Monclave reports by default', () => {
    const lines = (...versions: readonly string[]) => checkAfter(WEEK_MS + 1, versions)?.detail.length ?? 0
    assert.equal(lines('19.2.7*', '19.2.3'), 0)
    assert.deepEqual(
      [lines('19.2.7*', '18.2.7'), lines('19.2.6*', '19.2.3'), lines('19.2.7*', '19.2.7', '19.2.3')],
      [1, 1, 1],
    )
  })

  it('are an error when there is more than one older version', () => {
    const { severity, summary, detail } =
      checkAfter(WEEK_MS + 1, ['16.2.15', '18.2.7', '17.2.0', '16.2.15']) ?? {}
    assert.deepEqual(
      [severity, summary],
      [HEALTH.ERR, 'There are daemons running multiple old versions of ceph'],
    )
    assert.deepEqual(detail, [
      'mon.a mon.d are running an older version of ceph: 16.2.15',
      'mon.c is running an older version of ceph: 17.2.0',
    ])
  })

  it('are found among many OSDs, one chunk at each tick', () => {
    const osds = 1200
    const ops = Array.from({ length: osds }, (_, osd) => {
      const version = osd % 100 === 0 ? '16.2.9' : '16.2.15'
      const fields = new Map([['ceph_version_short', version]])
      return put(
        'osd_metadata',
        osd.toString(),
        toBytes((w) => encodeStringMap(w, fields)),
      )
    })
    const context = contextOf(['16.2.15'], NOW)
    const map = { ...context.services.osdmap.map, osds: Array.from({ length: osds }, () => UP) }
    const large: Context = {
      ...context,
      store: StoreView.empty.apply(transactionOf(ops)),
      services: { ...context.services, osdmap: { ...context.services.osdmap, map } },
    }
    const ticks = [updateVersions(large, UNCHECKED_VERSIONS)]
    while (ticks.length < 10 && ticks.at(-1)?.scan !== undefined)
      ticks.push(updateVersions(large, ticks.at(-1) ?? UNCHECKED_VERSIONS))
    assert.equal(ticks.length, 3)
    assert.deepEqual(
      ticks.at(-1)?.older.get('16.2.9')?.toSorted(),
      Array.from({ length: 12 }, (_, i) => `osd.${i * 100}`).sort(),
    )
  })

  it('are forgotten when all run the same version again', () => {
    const mixed = updateVersions(contextOf(['16.2.9', '16.2.15'], NOW), UNCHECKED_VERSIONS)
    const same = updateVersions(contextOf(['16.2.15', '16.2.15'], NOW + WEEK_MS), mixed)
    assert.equal(same.mixedSinceMs, undefined)
  })
})

describe('OSDs that use Filestore', () => {
  it('are reported in releases 17 and 18, also while they are down', () => {
    const ops = ['filestore', 'bluestore', 'filestore'].map((kind, osd) =>
      put(
        'osd_metadata',
        `${osd}`,
        toBytes((w) => encodeStringMap(w, new Map([['osd_objectstore', kind]]))),
      ),
    )
    const summaries = [16, 17, 18, 20].map((release) => {
      const context = { ...contextOf([], NOW), release, store: StoreView.empty.apply(transactionOf(ops)) }
      return filestoreHealth(context, updateVersions(context, UNCHECKED_VERSIONS).filestores)[0]?.[1].summary
    })
    const warning = '2 osd(s) are running Filestore [Deprecated]'
    assert.deepEqual(summaries, [undefined, warning, warning, undefined])
  })

  it('are still reported by a new leader that has not read the metadata yet', () => {
    const plain = { ...contextOf([], NOW), release: 17 }
    const leaderChecks = new Map(filestoreHealth(plain, 2))
    const health = { ...INITIAL_HEALTH_STATE, leaderChecks }
    const context = { ...plain, services: { ...plain.services, health } }
    assert.equal(healthService.createPending(context).versions.filestores, 2)
  })
})
