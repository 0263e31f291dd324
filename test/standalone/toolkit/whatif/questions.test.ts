/** `--each`, `--steps` and `--hold`, each compared with the plain questions that it stands for. */
import assert from 'node:assert/strict'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import { decodeSnapshot, type Snapshot } from '#toolkit/whatif/dumps.ts'
import { sumOf } from '#toolkit/whatif/health.ts'
import { holdFileText, planHold } from '#toolkit/whatif/hold.ts'
import { printWhatifResult } from '#toolkit/whatif/print.ts'
import { LINE_CHARS_MAX, parseRunbook } from '#toolkit/whatif/runbook.ts'
import { surveyFailures } from '#toolkit/whatif/survey.ts'
import { largeDumps } from '#tools/whatif/large-dumps.ts'
import {
  attempted,
  predicted,
  recorded,
  recovering,
  rehearsed,
  replicated,
  right,
  withStats,
  wrong,
} from './recorded.ts'

const ASSUMED = { settings: [], now: 1e12 }
let generated: Snapshot | undefined
/** With upmaps, and an 8+3 pool. */
const large = (): Snapshot => (generated ??= right(decodeSnapshot(largeDumps(150))))
const linesOf = (text: string): readonly string[] =>
  right(parseRunbook(text)).map(({ words }) => words.join(' '))

describe('the survey of all failures', () => {
  for (const [type, snapshotOf] of [
    ['rack', () => recorded()],
    ['osd', () => recovering('saved')],
    ['host', large],
  ] as const)
    it(`has for each ${type} the verdict and the figures of \`down then out\`, worst first`, () => {
      const snapshot = snapshotOf()
      const { failures } = right(surveyFailures(snapshot, type, ASSUMED))
      assert.doesNotMatch(
        failures.map(({ verdict }) => verdict).join(),
        /\b(?:available|cannot_tell),unavailable/,
      )
      for (const { name, verdict, inactivePgs, movedPgs, movedBytes, fullest } of [
        ...failures.slice(0, 3),
        ...failures.slice(-2),
      ]) {
        const one = predicted(`down ${name} then out ${name}`, { snapshot })
        assert.deepEqual(
          [verdict, inactivePgs, movedPgs],
          [
            one.verdict,
            sumOf(one.pools, ({ conditions: { worse } }) => worse.inactive + worse.down),
            sumOf(one.pools, ({ moved }) => moved.pgs),
          ],
        )
        assert.ok(Math.abs(movedBytes - sumOf(one.pools, ({ moved }) => moved.bytes!)) <= one.pools.length)
        assert.ok(
          Math.abs(
            fullest!.ratio -
              Math.max(...one.osds.map(({ up, usage }) => (up ? usage!.after / usage!.total : 0))),
          ) < 1e-6,
        )
      }
    })

  it('has a verdict for I/O and one for recovery, and none for a recovery that noout prevents', () => {
    const snapshot = withStats(replicated(), { bytes: 1e9 })
    const verdicts = (...lines: readonly string[]): readonly string[] =>
      right(surveyFailures(snapshot, 'host', { ...ASSUMED, steps: lines.map((line) => line.split(' ')) }))
        .failures.map(
          ({ name, verdict, ioVerdict, recoveryVerdict = '-' }) =>
            `${name} ${verdict} ${ioVerdict} ${recoveryVerdict}`,
        )
        .sort()
    assert.equal(verdicts()[0], 'host0 cannot_tell available cannot_tell')
    assert.deepEqual(verdicts('osd set-group noout host0').slice(0, 2), [
      'host0 available available -',
      'host1 cannot_tell available cannot_tell',
    ])
    assert.deepEqual(verdicts('osd set noout', 'down host0').slice(0, 2), [
      'host0 available available -',
      'host1 unavailable unavailable -',
    ])
    const strict = (size: number): string | undefined =>
      right(
        surveyFailures(
          replicated(`osd pool set replicated size ${size} then osd pool set replicated min_size ${size}`),
          'host',
          ASSUMED,
        ),
      ).failures[0]?.recoveryVerdict
    assert.deepEqual([strict(2), strict(4)], ['available', 'unavailable'])
    assert.ok(verdicts('osd pause').every((row) => row.includes('unavailable unavailable')))
    assert.deepEqual(verdicts('osd pool set none size 2'), [])
  })

  it('names the types that the cluster has', () => {
    assert.match(wrong(surveyFailures(recorded(), 'room', ASSUMED)), /choose from: .*rack/)
  })
})

describe('a runbook', () => {
  it('is read as balancers print it and people paste it', () => {
    const text = [
      '#!/bin/sh',
      'set -e # ends with \\',
      '$ sudo ceph osd set noout && ceph -s >/dev/null 2>&1\r',
      '[admin@node1 ~]# /usr/bin/ceph osd out \\',
      '  1 2  # two',
      'ceph osd pg-upmap-items 2.1 3 4 &',
      'wait; sleep 4; while ceph status | grep -q "peering\\|activating"; do sleep 2; done',
      `cephadm shell -- ceph osd pool rename 'a;$b' "c#\\"d"`,
      'down host1',
    ].join('\n')
    assert.deepEqual(linesOf(text), [
      'osd set noout',
      '-s',
      'osd out 1 2',
      'osd pg-upmap-items 2.1 3 4',
      'osd pool rename a;$b c#"d',
      'down host1',
    ])
  })

  for (const line of [
    'ceph osd out $i',
    'ceph osd out {1..3}',
    'echo "$(ceph osd pause)"',
    'echo ceph osd pause | sh',
    "ceph osd out '1",
    'docker stop osd',
    'ssh host1 reboot',
    "ssh host1 'ceph -s; ceph osd pause'",
    'while ! ceph osd safe-to-destroy 1; do sleep 1; done &',
  ])
    it(`is refused at \`${line}\``, () =>
      assert.match(wrong(parseRunbook(`ceph osd stat\n${line}`)), /^2: `/))

  it("may have root's prompt, and gets no all-clear where that may be a comment", () => {
    assert.deepEqual(linesOf('# ceph osd set noout\n# sudo ceph osd out \\\n 1\n# wait\n## remark'), [
      'osd set noout',
      'osd out 1',
      'wait',
    ])
    assert.match(wrong(parseRunbook('# ceph osd set noout\n# docker stop osd')), /^2: `docker`/)
    const verdictWith = (line: string): string => {
      const lines = linesOf(`ceph osd set noout\n${line}`)
      return predicted(lines.join(' then '), { sources: lines.map(() => ({ place: '', input: undefined })) })
        .verdict
    }
    for (const line of [
      '# ceph osd pause',
      '#ceph osd pause',
      '#\u00a0ceph\u00a0osd pause',
      '# ceph -s; ceph osd pause',
      '# down host1',
      '# systemctl stop ceph.target',
    ])
      assert.equal(verdictWith(line), 'cannot_tell', line)
    for (const line of [
      '# reboot the host',
      '## ceph osd pause',
      '# ceph osd tree',
      '# ceph -s',
      '# in the evening',
    ])
      assert.equal(verdictWith(line), 'available', line)
  })

  it("tells the step `wait` from the shell's", () => {
    assert.deepEqual(linesOf('ceph osd out 1 &\nwait\nsleep 5m\nset -euo pipefail\nwait'), [
      'osd out 1',
      'wait',
    ])
  })

  it('has lines of limited length', () => {
    const line = 'ceph osd out '.padEnd(LINE_CHARS_MAX, '1')
    assert.equal(linesOf(line).length, 1)
    assert.match(wrong(parseRunbook(`${line}1`)), /^1: the line has more than/)
  })

  it('may contain other commands, of which only reads are harmless', () => {
    const asked = { sources: [{ place: 'plan:7', input: undefined }] }
    for (const line of [
      'health detail',
      'osd df',
      'balancer off',
      'fs status',
      'osd status',
      'osd pool autoscale-status',
      'orch host ls',
      'osd metadata 1',
      'config set osd osd_max_backfills 1',
    ])
      assert.equal(predicted(line, asked).verdict, 'available')
    for (const line of [
      'auth rm osd.0',
      'config set osd a b',
      'config set osd osd_max_backfills 0',
      'orch host label add host0 _no_schedule',
      'osd reweight-by-utilization',
    ])
      assert.equal(predicted(line, asked).verdict, 'cannot_tell')
    assert.match(wrong(attempted('osd uot 1', asked)), /^plan:7: osd uot 1: no command/)
  })

  it('of a thousand upmaps takes one epoch and one screen, with the result of single steps', () => {
    const snapshot = large()
    const lines = Array.from(
      { length: 1000 },
      (_, seed) =>
        `osd pg-upmap-items 1.${seed.toString(16)} ${placementOf(snapshot.map, pgKey({ pool: 1n, seed })).up[0]!} ${(placementOf(snapshot.map, pgKey({ pool: 1n, seed })).up[0]! + 17) % 150}`,
    )
    const result = rehearsed(lines.join(' then '), { snapshot })
    assert.equal(result.prediction!.map.epoch, snapshot.map.epoch + 1)
    assert.ok(printWhatifResult(result).split('\n').length <= 40)
    const some = lines.slice(550, 650).join(' then ')
    assert.deepEqual(
      predicted(some, { snapshot }).pools,
      predicted(some, { snapshot, judgesEveryStep: true }).pools,
    )
  })

  it('gets no all-clear for large weight changes that it has not judged one by one', () => {
    const verdictVia = (weight: number): string =>
      predicted(
        [weight, 16]
          .flatMap((value) =>
            Array.from({ length: 150 }, (_, osd) => `osd crush reweight osd.${osd} ${value}`),
          )
          .join(' then '),
        { snapshot: large() },
      ).verdict
    assert.deepEqual([verdictVia(13), verdictVia(12)], ['available', 'cannot_tell'])
  })
})

describe('the commands of --hold', () => {
  for (const [line, reason] of [
    ['add host9 like host0', /exchange/],
    ['osd crush reweight-subtree host1 0.2', /exchange/],
    ['osd crush move osd.0 host=host1', /rule does not allow|exchange/],
    ['out osd.1 then osd reweight 2 0.5', /down, out|exchange/],
  ] as const)
    it(`leave exactly the listed PGs moving after \`${line}\``, () => {
      const { snapshot, prediction } = rehearsed(line)
      const hold = planHold(snapshot.map, prediction!)
      const { pools } = predicted([line, ...linesOf(holdFileText(snapshot.map, hold))].join(' then '))
      assert.ok(hold.held > 0)
      assert.equal(
        hold.held + hold.unheld.length,
        sumOf(prediction!.pools, ({ moved }) => moved.pgs),
      )
      assert.equal(
        sumOf(pools, ({ moved }) => moved.pgs),
        hold.unheld.length,
      )
      for (const pg of hold.unheld) {
        assert.match(pg.reason, reason)
        assert.ok(pools.some(({ pgs }) => pgs.some(({ pgid }) => pgid === pg.pgid)))
      }
    })

  it('are none if the monitor refuses upmaps', () => {
    const { snapshot, prediction } = rehearsed(
      'osd set-require-min-compat-client jewel then osd reweight 2 0.5',
    )
    const { commands, unheld } = planHold(snapshot.map, prediction!)
    assert.deepEqual(commands, [])
    assert.match(unheld[0]!.reason, /set-require-min-compat-client luminous/)
  })
})
