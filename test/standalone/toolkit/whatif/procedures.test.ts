/** The procedures of Ceph's manual for OSDs and hosts, done right and done wrong. host3 has osd.3 and osd.7. */
import assert from 'node:assert/strict'
import { itemIdOfName } from '#ceph/map/crush/location.ts'
import { osdExists, osdIsDestroyed } from '#ceph/map/osd-map/osd-map.ts'
import type { Snapshot } from '#toolkit/whatif/dumps.ts'
import { printWhatifResult } from '#toolkit/whatif/print.ts'
import { parseRunbook } from '#toolkit/whatif/runbook.ts'
import {
  type Asked,
  attempted,
  CLEAR,
  judged,
  predicted,
  rehearsed,
  replicated,
  right,
  withMonitors,
  withStats,
  wrong,
} from './recorded.ts'

const untilSafe = (osds: string): string => `while ! ceph osd safe-to-destroy ${osds} ; do sleep 10 ; done`
const DRAIN = `ceph osd out 3; ${untilSafe('osd.3')}; sudo systemctl stop ceph-osd@3`
const REMOVE = 'ceph osd crush remove osd.3; ceph auth del osd.3; ceph osd rm 3'
const DESTROY = 'ceph osd destroy 3 --yes-i-really-mean-it'
const ZAP = 'ceph-volume lvm zap /dev/sdb'
const ADD = [
  'ceph osd create',
  'ssh host3',
  'mkdir /var/lib/ceph/osd/ceph-8',
  'mkfs -t xfs /dev/sdb',
  'mount /dev/sdb /var/lib/ceph/osd/ceph-8',
  'ceph-osd -i 8 --mkfs --mkkey',
  "ceph auth add osd.8 osd 'allow *' mon 'allow rwx'",
  'ceph osd crush add osd.8 1 host=host3',
  'systemctl start ceph-osd@8',
].join('\n')

describe('a procedure', () => {
  let snapshot: Snapshot
  before(() => {
    snapshot = replicated()
  })

  const runbook = (text: string, more: Asked = {}): Asked => {
    const steps = right(parseRunbook(text)).map(({ words }) => words)
    return { snapshot, steps, sources: steps.map(() => ({ place: '', input: undefined })), ...more }
  }

  for (const [name, text, withPgs] of [
    ['removes an OSD by hand', `${DRAIN}; ${REMOVE}`, '0124567'],
    [
      'replaces an OSD by hand',
      `${DRAIN}; ${ZAP}; ${DESTROY}; ceph-volume lvm create --osd-id 3 --data /dev/sdb`,
      '01234567',
    ],
    [
      'replaces a failed OSD',
      `down osd.3; ${untilSafe('3')}; ${DESTROY}; ${ZAP}; ceph-volume lvm prepare --osd-id 3 --data /dev/sdb; ceph-volume lvm activate 3 FSID`,
      '01234567',
    ],
    ['adds an OSD by hand', ADD, '012345678'],
    ['adds an OSD with ceph-volume', "ssh root@host3 'ceph-volume lvm create --data /dev/sdb'", '012345678'],
    [
      'removes a host by hand',
      `ceph osd out 3 7; ${untilSafe('$(ceph osd ls-tree host3)')}; ssh host3; systemctl kill ceph-osd.target; exit; ceph osd purge 3; ceph osd purge 7; ceph osd crush rm host3`,
      '012456',
    ],
    ['removes an OSD with cephadm', 'ceph orch osd rm 3 --zap; ceph orch osd rm status', '0124567'],
    ['removes a failed OSD with cephadm', 'down osd.3; ceph orch osd rm 3 --force', '0124567'],
    ['stops a removal', 'ceph orch osd rm 3; ceph orch osd rm stop 3', '01234567'],
    [
      'replaces an OSD with cephadm',
      'ceph orch osd rm 3 --replace; ceph orch device zap host3 /dev/sdb --force; ceph orch daemon add osd host3:/dev/sdb',
      '01234567',
    ],
    [
      'adds a host with cephadm',
      'ssh-copy-id -i ceph.pub root@n9; ceph orch host add n9 192.0.2.9 --labels _admin; ceph orch daemon add osd n9:/dev/sdb,/dev/sdc',
      '0123456789',
    ],
    [
      'removes a host with cephadm',
      'ceph orch host drain host3; ceph orch ps host3; ceph orch host rm host3 --rm-crush-entry',
      '012456',
    ],
    ['removes a dead host', 'down host3; wait; ceph orch host rm host3 --offline --force', '012456'],
  ] as const)
    it(`that ${name} gets an all-clear`, () => {
      const { findings, osds } = predicted('', runbook(text))
      assert.deepEqual(findings, [])
      assert.equal(osds.flatMap(({ id, up, pgs_after: pgs }) => (up && pgs > 0 ? id : [])).join(''), withPgs)
    })

  for (const [text, expected] of [
    [`ceph osd out 3; systemctl stop ceph-osd@3; ${REMOVE}`, /^cannot_tell.*safe-to-destroy/],
    [`ceph osd out 2; ${DRAIN}; down osd.2; ceph osd purge 2`, /^cannot_tell.*safe-to-destroy/],
    [untilSafe('3'), /^cannot_tell.*never succeeds/],
    ['ceph auth del osd.3', /^cannot_tell.*loses its key while it runs/],
    ['osd set noout; down host3; ceph auth rm osd.3; up host3; wait; down host0', /^unavailable/],
    [`systemctl stop ceph-osd@3; ${ZAP}`, /^cannot_tell.*may have the data of osd.3/],
    ['ceph-volume lvm zap --osd-id 3', /^cannot_tell.*may have the data of osd.3/],
    ['ssh host0 systemctl stop ceph-osd.target; ssh host1 systemctl stop ceph.target', /^unavailable/],
    ['ssh host0; exit; systemctl stop ceph-osd.target', /^cannot_tell.*on which host/],
    ['systemctl stop network', /^cannot_tell.*cannot be rehearsed/],
    ['ceph orch osd rm 3 7; down host3; down host0', /^unavailable/],
    ['ceph orch osd rm 3 7; wait; down host3; down host0', CLEAR],
    ['osd set nobackfill; ceph orch osd rm 3', /^cannot_tell.*nobackfill/],
    ['ceph orch host drain host2; ceph orch host drain host3', /^cannot_tell.*too few OSDs/],
    ['ceph orch host rm host3 --offline --force', /^cannot_tell.*safe-to-destroy/],
    ['ceph orch host rm host3 --offline --force; ceph orch host rm host2 --offline --force', /^unavailable/],
    ['ceph orch apply osd --all-available-devices', /^cannot_tell.*which OSDs/],
    ['ceph orch apply osd --all-available-devices --dry-run', CLEAR],
    ['ceph orch osd rm 99', /^cannot_tell; there is no osd.99/],
    ['ceph orch osd rm 3 --unknown', /^cannot_tell.*cannot be rehearsed/],
    ['wait for HEALTH_OK, then run ceph osd pause', /^cannot_tell.*is no known command/],
    ['set the flag with ceph osd pause', /^cannot_tell.*is no known command/],
  ] as const)
    it(`leads to ${expected.source} in \`${text.slice(0, 70)}\``, () => judged('', expected, runbook(text)))

  const FSID = '11111111-2222-3333-4444-555555555555'
  const onHosts = (line: string, ...hosts: readonly number[]): string =>
    hosts.map((host) => `ssh host${host} systemctl ${line}`).join('; ')
  const OTHER_UNITS = `ceph-mgr.target ceph-mgr@x ceph-crash cephfs-mirror.target ceph-${FSID}@mgr.a.b`
  for (const [text, monitors, expected] of [
    [onHosts('restart ceph-mon.target', 0, 1, 2), 'host0 host1 host2', CLEAR],
    [onHosts('stop ceph-mon.target', 0, 1), 'host0 host1 host2', /^unavailable.*quorum/],
    [onHosts("stop 'ceph-mon@*'", 0, 1), 'host0 host1 host2', /^unavailable.*quorum/],
    [onHosts('stop ceph-mon.target', 0, 1), 'a b c', /^cannot_tell.*unknown location/],
    [onHosts('stop ceph-mds.target', 0, 1), 'a b c', CLEAR],
    [onHosts(`stop ceph-${FSID}.target`, 0, 1), 'host0 host1 host2', /^unavailable/],
    [`systemctl stop ${OTHER_UNITS}`, 'host0 host1 host2', CLEAR],
  ] as const)
    it(`leads to ${expected.source} in \`${text.slice(0, 50)}\`, with the monitors ${monitors}`, () =>
      judged('', expected, runbook(text, { snapshot: withMonitors(snapshot, monitors.split(' ')) })))

  it('of cephadm leaves the map as cephadm does, also on the command line', () => {
    const mapAfter = (line: string) => rehearsed(line, { snapshot }).prediction!.map
    assert.equal(osdExists(mapAfter('orch osd rm 3'), 3), false)
    assert.equal(osdIsDestroyed(mapAfter('orch osd rm 3 --replace'), 3), true)
    assert.equal(itemIdOfName(mapAfter('orch host rm host3 --offline --force').crush, 'host3'), undefined)
    assert.match(rehearsed('orch host rm host3', { snapshot }).replies[0]!.reply.text, /still runs OSDs/)
    assert.match(wrong(attempted('orch host drain rack0', { snapshot })), /there is no host rack0/)
  })

  it('needs room for the data, and the size of a new disk', () => {
    judged('orch osd rm 3', /backfillfull/, { snapshot: withStats(snapshot, { bytes: 1e9 }) })
    judged('orch daemon add osd host3:/dev/sdb', /^cannot_tell.*size and class/, {
      snapshot: replicated('osd crush reweight osd.7 2'),
    })
    const { osds } = predicted(
      'orch osd rm 3 then wait then osd create then osd crush add 3 0.5 host=host3 then up 3',
      { snapshot },
    )
    assert.equal(osds[3]!.usage!.total, osds[7]!.usage!.total / 2)
  })

  it('that drains a host removes its monitor for good', () =>
    judged('orch host drain host3 then wait then up host3 then down host0', /^unavailable.*quorum/, {
      snapshot: withMonitors(snapshot, ['host0', 'host1', 'host3']),
    }))
})

describe('the summary of several steps', () => {
  const printed = (line: string, asked?: Asked): string => printWhatifResult(rehearsed(line, asked))

  it('counts the PGs that are degraded or inactive only in between', () => {
    const line = 'down host0 host1 then up host0 host1 then wait'
    const worse = predicted('down host0 host1').pool('replicated').conditions.worse
    assert.ok(worse.inactive > 0)
    assert.deepEqual(predicted(line).pool('replicated').conditions.worst, worse)
    assert.match(
      printed(line),
      new RegExp(`^replicated .* ${worse.degraded} +${worse.inactive}$[^]*After the last, 0 PGs`, 'm'),
    )
  })

  it('names data that moves and OSDs that fill only in between', () => {
    assert.match(
      printed('out host0 then in host0'),
      /Data moves only between the steps.*\nBefore the last step, osd.\d is up to/,
    )
    assert.doesNotMatch(printed('out host0'), /the last/)
  })
})

describe('the place of a monitor', () => {
  const DRAINED = 'orch osd rm 3 7 then wait then osd crush rm host3'
  for (const [line, expected] of [
    ['osd crush rename-bucket host3 n3 then down n3', /quorum/],
    ['osd crush swap-bucket host3 host0 --yes-i-really-mean-it then wait then down host3', /quorum/],
    ['osd crush swap-bucket host3 host0 --yes-i-really-mean-it then wait then down host0', CLEAR],
    ['osd crush move osd.3 host=fast3 rack=rack1 then wait then down fast3', /quorum/],
    [`${DRAINED} then down host3`, /quorum/],
    [`${DRAINED} then down rack1`, /quorum/],
    [`${DRAINED} then add n9 like host0 then wait then down n9`, CLEAR],
  ] as const)
    it(`leads to ${expected.source} after \`${line.slice(-70)}\``, () => {
      const snapshot = replicated()
      judged(line, expected, {
        snapshot: withMonitors(snapshot, ['a']),
        monitorPlaces: new Map([['a', 'host3']]),
      })
      judged(line, expected, { snapshot: withMonitors(snapshot, ['host3']) })
    })
})
