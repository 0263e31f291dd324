/**
 * Compares a million placements with those of Ceph's own tools. `crushtool --test` maps every kind of bucket under every
 * profile of tunables, with devices that are partly in. `osdmaptool --test-map-pgs-dump-all` maps whole osdmaps with
 * weight sets, upmaps, affinities and temporary overrides. The maps are random, from fixed seeds.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pgKey, printPgKey } from '#ceph/codec/type/pg-key.ts'
import { crushMapBytes } from '#ceph/map/crush/codec.ts'
import { type CrushMap, TUNABLES_JEWEL, WEIGHT_ONE } from '#ceph/map/crush/crush-map.ts'
import { doRule } from '#ceph/map/crush/do-rule.ts'
import { TUNABLES_PROFILES } from '#ceph/map/crush/requirement.ts'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import { randomCrushMap, RULE_COUNT } from '#test/standalone/ceph/map/crush/random-map.ts'
import { placementLines } from '#test/standalone/ceph/map/osd-map/placement-map.ts'
import { randomOsdMap } from '#test/standalone/ceph/map/osd-map/random-map.ts'
import { Random } from '#tools/harness/random.ts'

const ALGS = ['uniform', 'list', 'tree', 'straw', 'straw2'] as const
const INPUTS = 5000
const OSDMAPS = 12
const OUTPUT_BYTES_MAX = 1 << 28

describe('placements that match those of Ceph', () => {
  let directory = ''
  let count = 0

  before(() => {
    directory = mkdtempSync(join(tmpdir(), 'placement-'))
  })
  after(() => {
    rmSync(directory, { recursive: true })
  })

  const askTool = (tool: string, bytes: Buffer, args: (path: string) => readonly string[]): string => {
    const path = join(directory, 'map')
    writeFileSync(path, bytes)
    return execFileSync(tool, args(path), {
      encoding: 'utf8',
      maxBuffer: OUTPUT_BYTES_MAX,
      stdio: ['ignore', 'pipe', 'ignore'],
    })
  }

  // On failure, shows only the first line that differs instead of a million lines.
  const sameLines = (ours: readonly string[], theirs: readonly string[]): void => {
    assert.equal(ours.length, theirs.length)
    const odd = ours.findIndex((line, i) => line !== theirs[i])
    assert.equal(ours[odd], theirs[odd])
    count += ours.length
  }

  const compareCrush = (map: CrushMap, random: Random): void => {
    const copies = 2 + random.below(3)
    const weights = Array.from({ length: map.maxDevices }, () =>
      random.chance(0.2) ? random.below(16) * (WEIGHT_ONE / 16) : WEIGHT_ONE,
    )
    const reweights = weights.flatMap((weight, device) =>
      weight === WEIGHT_ONE ? [] : ['--weight', String(device), String(weight / WEIGHT_ONE)],
    )
    const range = ['--min-x', '0', '--max-x', String(INPUTS - 1), '--num-rep', String(copies)]
    const theirs = askTool('crushtool', crushMapBytes(map), (path) => [
      ...['-i', path, '--test', '--show-mappings'],
      ...range,
      ...reweights,
    ])
    const args = map.chooseArgs.get(-1n)
    const ours = Array.from({ length: RULE_COUNT * INPUTS }, (_, i) => {
      const [rule, x] = [Math.floor(i / INPUTS), i % INPUTS]
      return `CRUSH rule ${rule} x ${x} [${doRule(map, rule, x, copies, weights, args).join(',')}]`
    })
    sameLines(ours, theirs.trimEnd().split('\n'))
  }

  const notRun = new Set<() => void>()
  const comparison = (title: string, compare: () => void): void => {
    notRun.add(compare)
    it(title, () => {
      notRun.delete(compare)
      compare()
    })
  }

  for (const [i, alg] of ALGS.entries())
    for (const [profile, tunables] of TUNABLES_PROFILES)
      comparison(`from ${alg} buckets with the tunables of ${profile}`, () => {
        const random = new Random(100 * i + profile.length)
        const strawCalcVersion = random.below(2)
        const map = randomCrushMap(
          random,
          alg,
          { ...TUNABLES_JEWEL, ...tunables, strawCalcVersion },
          alg === 'straw2',
        )
        compareCrush(map, random)
      })

  for (let seed = 0; seed < OSDMAPS; seed++)
    comparison(`in random osdmap ${seed + 1}`, () => {
      const random = new Random(seed)
      const crush = randomCrushMap(
        random,
        random.pick(ALGS.slice(seed % 2 === 0 ? 4 : 0)),
        TUNABLES_JEWEL,
        true,
      )
      const map = randomOsdMap(random, crush)
      const theirs = askTool('osdmaptool', osdMapBytes(map), (path) => [path, '--test-map-pgs-dump-all'])
      const set = (osds: readonly number[], primary: number): string => `([${osds.join(',')}], p${primary})`
      const ours = [...map.pools].flatMap(([pool, { pgNum }]) =>
        Array.from({ length: pgNum }, (_, pg) => {
          const key = pgKey({ pool, seed: pg })
          const { up, upPrimary, acting, actingPrimary } = placementOf(map, key)
          return `${printPgKey(key)} up ${set(up, upPrimary)} acting ${set(acting, actingPrimary)}`
        }),
      )
      sameLines(ours, placementLines(theirs))
    })

  it('number at least a million in total', () => {
    for (const compare of notRun) compare()
    assert.ok(count >= 1_000_000, `${count} placements were compared`)
  })
})
