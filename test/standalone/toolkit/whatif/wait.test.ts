/** The step `wait`, and the two runbooks that need it: a rolling reboot, and the removal of a host. */
import assert from 'node:assert/strict'
import { PG_STATES } from '#toolkit/whatif/statistics.ts'
import { CLEAR, judged, predicted, recovering, replicated, withStats } from './recorded.ts'

const HOSTS = ['host0', 'host1', 'host2', 'host3']
const rolling = (stop: string, start: string): string =>
  HOSTS.map((host) => `${stop} ${host} then ${start} ${host} then wait`).join(' then ')
const REBOOT = `osd set noout then osd set norebalance then ${rolling('down', 'up')} then osd unset noout`
const REMOVAL = 'out host0 then wait then down host0 then osd purge 0 then osd purge 4 then wait'

describe('a wait', () => {
  for (const [line, expected] of [
    [REBOOT, CLEAR],
    [rolling('orch host maintenance enter', 'orch host maintenance exit'), CLEAR],
    [REMOVAL, CLEAR],
    [REBOOT.replaceAll(' then wait', ''), /^cannot_tell.*ok-to-stop/],
    [REMOVAL.replace(' then wait', ''), /^cannot_tell.*safe-to-destroy/],
    ['down host0 then wait then down host1', CLEAR],
    ['out host0 then wait then in host0 then down host1', CLEAR],
    [`osd pool set replicated min_size 3 then ${REBOOT}`, /^unavailable; \d+ PGs fall below min_size/],
    [`osd pool set replicated size 4 then wait then ${REMOVAL}`, /^cannot_tell.*32 PGs get too few OSDs/],
    [`osd set norecover then ${REBOOT}`, /^cannot_tell.*cannot finish: \d+ PGs are held back by norecover/],
    [`osd set nobackfill then ${REMOVAL}`, /^cannot_tell.*held back by nobackfill/],
    [`osd set norebalance then ${REMOVAL}`, /^cannot_tell.*held back by norebalance/],
    ['osd set noout then down host0 then wait', /^cannot_tell.*does not mark out/],
    ['orch host maintenance enter host0 then wait then down host1', /^unavailable.*does not mark out/],
  ] as const)
    it(`leads to ${expected.source} in \`${line.slice(0, 70)}\``, () =>
      judged(line, expected, { snapshot: replicated() }))

  it('does not end without space, without statistics, or with inconsistent PGs', () => {
    const snapshot = replicated()
    judged(REMOVAL, /pass the backfillfull ratio/, { snapshot: withStats(snapshot, { bytes: 1e9 }) })
    judged('wait', /^cannot_tell.*unknown state/, { snapshot: { ...snapshot, statistics: undefined } })
    judged('wait', /^cannot_tell.*inconsistent/, {
      snapshot: withStats(snapshot, { state: PG_STATES.active | PG_STATES.damaged }),
    })
  })

  it('finishes a recovery that is under way', () => {
    const snapshot = recovering('saved')
    judged('wait then down host1', /^unavailable.*norecover/, { snapshot })
    judged('osd unset norecover then wait then down host1', CLEAR, { snapshot })
  })

  it('leaves the data on the OSDs that have received it', () => {
    const snapshot = replicated()
    const once = predicted('out host0', { snapshot })
    const back = predicted('out host0 then wait then in host0', { snapshot })
    assert.equal(back.pool('replicated').moved.bytes, 2 * once.pool('replicated').moved.bytes!)
    assert.deepEqual(predicted('out host0 then wait', { snapshot }).osds, once.osds)
    assert.deepEqual(
      back.osds.map(({ usage }) => usage!.after),
      back.osds.map(({ usage }) => usage!.before),
    )
  })

  it('may have happened between any two steps', () => {
    const snapshot = replicated(
      'osd crush rule create-replicated near rack0 host then osd crush rule create-replicated far rack1 host then osd pool set replicated size 2 then osd pool set replicated crush_rule near',
    )
    const move = (rule: string): string => `osd pool set replicated crush_rule ${rule}`
    judged(`${move('far')} then ${move('near')} then down rack1`, /^cannot_tell.*if their data has moved/, {
      snapshot,
    })
    judged(`${move('far')} then wait then ${move('near')} then down rack1`, /^unavailable/, { snapshot })
    judged(`${move('far')} then wait then ${move('near')} then wait then down rack1`, CLEAR, { snapshot })
  })
})

describe('an option of --set', () => {
  for (const [name, value, expected] of [
    ['mon_max_pg_per_osd', '400', CLEAR],
    ['osd_max_object_size', '128', /^cannot_tell.*osd_max_object_size is not modelled/],
    ['osd_failsafe_full_ratio', '0.96', CLEAR],
    ['osd_failsafe_full_ratio', '0.1', /^unavailable; pool replicated is full/],
  ] as const)
    it(`gives ${expected.source} as ${name}=${value}`, () =>
      judged('osd set noout', expected, { snapshot: replicated(), settings: [[name, value]] }))
})
