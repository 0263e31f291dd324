/** Compares our monitor with each installed release of Ceph's: cases that random commands rarely reach, and one seeded random sequence. */
import assert from 'node:assert/strict'
import { SINCE } from '#ceph/map/release-rule.ts'
import { OSD_STEPS, OUTAGE, STRETCH_STEPS } from '#tools/differential/generate.ts'
import { DIFFERENCES, REFUSALS, REWORDINGS } from '#tools/differential/intended.ts'
import { BEACON_TIMEOUTS, OSD_TIMEOUTS, rareSequences } from '#tools/differential/rare.ts'
import { type Finding, runSeed, runSteps } from '#tools/differential/sequence.ts'
import type { Model, Step } from '#tools/differential/step.ts'
import { runScenario } from '#tools/differential/times/compare.ts'
import { SCENARIOS } from '#tools/differential/times/scenario.ts'
import { NOTES } from '#tools/docs/divergence-page.ts'
import { nightlyIf } from '#tools/harness/nightly.ts'
import { cephReleases } from '#tools/harness/real/ceph-release.ts'
import { firstPort } from '../support/ports.ts'

const port = firstPort(import.meta.filename)
const SEED_STEPS = 600
const WIDE_SEED = 1
const WIDE_STEPS = 150

const texts = (findings: readonly Finding[]): readonly string[] =>
  findings.map(({ kind, detail, steps }) => `${kind}: ${detail} ${JSON.stringify(steps.at(-1))}`)

describe('the differential tester', () => {
  it('tolerates only differences that have a note in docs/reference/divergence.md', () => {
    const unlisted = [...REFUSALS, ...REWORDINGS, ...DIFFERENCES].filter(
      ({ file }) => !NOTES.some((note) => note.file === file),
    )
    assert.deepEqual(unlisted, [])
  })

  it('excuses a difference only under the circumstance that causes it', () => {
    const cases = [
      [`tell config unset: text: ours "a = '1' ", Ceph "a = '' "`, ', release 20', ', release 16'],
      [
        'log of ours: [INF] MDS health message cleared (mds.): a',
        ', with an election since an MDS warning',
        '',
      ],
    ] as const
    const isExcused = (text: string): boolean => DIFFERENCES.some(({ pattern }) => pattern.test(text))
    for (const [difference, cause, other] of cases)
      assert.deepEqual(
        [isExcused(difference + cause), isExcused(difference + other)],
        [true, false],
        difference,
      )
  })
})

const releases = cephReleases()

for (const ceph of releases)
  describe(`the same commands for ours and a monitor of ${ceph.version}${nightlyIf(ceph !== releases.at(-1))}`, () => {
    const setting = { ceph, port, isStretched: false }
    const release = Number.parseInt(ceph.version, 10)

    it('give the same results in rare cases', async () => {
      for (const rare of rareSequences(release)) {
        const steps = [...OSD_STEPS, ...rare]
        let count = 0
        assert.deepEqual(texts(await runSteps(setting, steps, () => count++)), [])
        assert.equal(count, steps.length)
      }
    })

    it('send a manager its messages in the same order after a restart', async () => {
      const steps = [
        ...['a', 'b'].map((key) => ({
          prefix: 'config-key set',
          key: `mgr/${key}`,
          val: 'x'.repeat(60_000),
        })),
        { prefix: 'mon restart' },
        { prefix: 'osd set', key: 'noout' },
      ]
      assert.deepEqual(texts(await runSteps(setting, steps, () => undefined)), [])
    })

    it('give the same results for a random sequence', async () => {
      assert.deepEqual(texts(await runSeed(setting, release, SEED_STEPS)), [])
    })

    /** What `summary` says after each timeout, if the clusters do not differ. */
    const afterTimeouts = async (
      steps: readonly Step[],
      summary: (model: Model) => readonly string[],
    ): Promise<readonly string[]> => {
      const seen: string[] = []
      const findings = await runSteps(
        { ...setting, hasTicks: true },
        [...OSD_STEPS, ...steps],
        ({ prefix }, _, model) => {
          if (prefix === 'timeout') seen.push(summary(model).join(' '))
        },
      )
      assert.deepEqual(texts(findings), [])
      return seen
    }

    it('mark the same OSDs down and out after timeouts @nightly', async () => {
      const seen = await afterTimeouts(OSD_TIMEOUTS, ({ osdmap }) =>
        osdmap.osds
          .filter(({ up }) => up === 0)
          .map(({ osd, state }) => `${osd}:${state.includes('autoout') ? 'out' : 'down'}`),
      )
      assert.deepEqual(seen, ['5:down', '5:out', '4:down 5:out', '4:down 5:out'])
    })

    it('replace an MDS and a manager whose beacons stop @nightly', async () => {
      const [holder] = await afterTimeouts(BEACON_TIMEOUTS, ({ fsmap }) =>
        fsmap.filesystems.flatMap(({ mdsmap }) => Object.values(mdsmap.info).map(({ name }) => name)),
      )
      assert.equal(holder, 'm3')
    })

    if (ceph === releases.at(-1))
      it("mark an OSD out at the same time after its host's `noout`, and serve it again after `auth rm` @nightly", async () => {
        const scenarios = SCENARIOS.filter(({ name }) => ['noout/host', 'key/removed'].includes(name))
        assert.equal(scenarios.length, 2)
        for (const scenario of scenarios)
          assert.deepEqual((await runScenario(ceph, port, scenario)).differences, [])
      })

    if (ceph === releases.at(-1))
      it('give the same texts, formats and logs for a short random sequence', async () => {
        assert.deepEqual(texts(await runSeed({ ...setting, isWide: true }, WIDE_SEED, WIDE_STEPS)), [])
      })

    if (release >= SINCE.stretchWeightDelta)
      it('enable stretch mode for sites of similar weights, and follow an outage @nightly', async () => {
        const reweigh = (weight: number): Step => ({ prefix: 'osd crush reweight', name: 'osd.0', weight })
        const steps = [...OSD_STEPS, reweigh(1.1), ...STRETCH_STEPS, reweigh(1.31), ...OUTAGE.flat()]
        const findings = await runSteps({ ...setting, isStretched: true }, steps, (_, { code, intended }) =>
          assert.deepEqual([code, intended.filter((file) => file.includes('stretch'))], [0, []]),
        )
        assert.deepEqual(texts(findings), [])
      })
  })
