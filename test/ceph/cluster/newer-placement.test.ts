/**
 * Compares our results for random maps with those of the newest Ceph's own tools: where multi-step retry (MSR) rules place a PG, and how
 * evenly the reads of pools are spread over their OSDs.
 */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { formatJson } from '#base/json.ts'
import { finishWork } from '#base/work.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { crushMapBytes } from '#ceph/map/crush/codec.ts'
import {
  type CrushMap,
  MSR_RULE_TYPE,
  RULE_OP,
  TUNABLES_JEWEL,
  WEIGHT_ONE,
} from '#ceph/map/crush/crush-map.ts'
import { doRule } from '#ceph/map/crush/do-rule.ts'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { osdMapDump } from '#ceph/map/osd-map/dump.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { poolOptionKey } from '#ceph/map/osd-map/pool-option.ts'
import { randomCrushMap } from '#test/standalone/ceph/map/crush/random-map.ts'
import { randomOsdMap } from '#test/standalone/ceph/map/osd-map/random-map.ts'
import { Random } from '#tools/harness/random.ts'
import { type CephRelease, cephReleases, runProgram } from '#tools/harness/real/ceph-release.ts'
import { haveCeph } from '../support/real-mon.ts'

const INPUTS = 500
const MAPS = 6
const PG_COUNT = 64
/** So many placement groups that each OSD has some. */
const PG_COUNT_MANY = 1024
const HOST = 1
const RACK = 3

/** Each choice is a list of steps: how many items of which bucket type. */
const CHOICES: readonly (readonly (readonly [count: number, type: number])[])[] = [
  [
    [3, HOST],
    [2, 0],
  ],
  [
    [2, RACK],
    [2, HOST],
    [1, 0],
  ],
  [
    [0, HOST],
    [1, 0],
  ],
]

/** `map` with only MSR rules: one for each choice with copies, then one for each choice with erasure-coded chunks. */
const withMsrRules = (map: CrushMap): CrushMap => {
  const root = map.rules[0]?.steps[0]
  assert.ok(root !== undefined)
  const rules = [MSR_RULE_TYPE.firstn, MSR_RULE_TYPE.indep].flatMap((type) =>
    CHOICES.map((choices) => ({
      type,
      minSize: 1,
      maxSize: 100,
      steps: [
        root,
        ...choices.map(([count, of]) => ({ op: RULE_OP.choose_msr, arg1: count, arg2: of })),
        { op: RULE_OP.emit, arg1: 0, arg2: 0 },
      ],
    })),
  )
  return {
    ...map,
    rules: rules.map((rule, ruleset) => ({ ...rule, ruleset })),
    ruleNames: new Map(rules.map((_, id) => [id, `msr${id}`])),
  }
}

const withEqualWeights = (map: CrushMap): CrushMap => ({
  ...map,
  buckets: map.buckets.map((bucket) =>
    bucket?.alg === 'straw2' ? { ...bucket, itemWeights: bucket.items.map(() => WEIGHT_ONE) } : bucket,
  ),
})

/** A random osdmap with pools of a realistic size, some of which have a read ratio. */
const smallOsdMap = (random: Random): OsdMap => {
  const crush = randomCrushMap(random, 'straw2', TUNABLES_JEWEL)
  const isWhole = random.chance(0.5)
  const map = randomOsdMap(random, isWhole ? withEqualWeights(crush) : crush)
  const ratio = poolOptionKey('read_ratio') ?? 0
  const nothing = { pgUpmap: new Map(), pgUpmapItems: new Map(), pgTemp: new Map(), primaryTemp: new Map() }
  const pools = [...map.pools].map(([id, pool], i) => {
    const options = new Map(i === 1 && isWhole ? [[ratio, { type: 'int', value: 70n } as const]] : [])
    const pgNum = i === 1 ? PG_COUNT_MANY : PG_COUNT
    const counts = { pgNum, pgpNum: pgNum, pgNumTarget: pgNum, pgpNumTarget: pgNum, pgNumPending: pgNum }
    return [id, { ...pool, ...counts, size: Math.max(2, pool.size), options }] as const
  })
  // Ceph's tool crashes when it should say why there is no score. So all OSDs exist, with a primary affinity of at least
  // one half.
  const osds = map.osds.map((osd) => ({
    ...osd,
    state: OSD_STATE.EXISTS | OSD_STATE.UP,
    weight: WEIGHT_ONE,
    primaryAffinity:
      isWhole || random.chance(0.5) ? WEIGHT_ONE : WEIGHT_ONE / 2 + random.below(WEIGHT_ONE / 2),
  }))
  return { ...map, ...nothing, osds, pools: new Map(pools) }
}

const balancesOf = (dump: string): readonly unknown[] =>
  (JSON.parse(dump) as { readonly pools: readonly { readonly read_balance?: unknown }[] }).pools.map(
    (pool) => pool.read_balance,
  )

const newer = ({ version, programs }: CephRelease): void =>
  void describe(`placements equal those that the tools of ${version} compute`, () => {
    let directory = ''
    before(() => {
      directory = mkdtempSync(join(tmpdir(), 'placement-'))
    })
    after(() => {
      rmSync(directory, { recursive: true })
    })

    const written = (bytes: Buffer): string => {
      const path = join(directory, 'map')
      writeFileSync(path, bytes)
      return path
    }

    it('for multi-step retry (MSR) rules', () => {
      for (let seed = 0; seed < MAPS; seed++) {
        const random = new Random(seed)
        const map = withMsrRules(randomCrushMap(random, 'straw2', TUNABLES_JEWEL))
        const size = 3 + random.below(4)
        const weights = Array.from({ length: map.maxDevices }, () =>
          random.chance(0.2) ? random.below(4) * (WEIGHT_ONE / 4) : WEIGHT_ONE,
        )
        const reweights = weights.flatMap((weight, device) => [
          '--weight',
          `${device}`,
          `${weight / WEIGHT_ONE}`,
        ])
        const theirs = runProgram(programs, 'crushtool', [
          ...['-i', written(crushMapBytes(map)), '--test', '--show-mappings', '--num-rep', String(size)],
          ...['--min-x', '0', '--max-x', String(INPUTS - 1), ...reweights],
        ])
        const ours = map.rules.flatMap((_, rule) =>
          Array.from(
            { length: INPUTS },
            (__, x) => `CRUSH rule ${rule} x ${x} [${doRule(map, rule, x, size, weights).join(',')}]`,
          ),
        )
        assert.deepEqual(theirs.trimEnd().split('\n'), ours)
      }
    })

    it('in the read balance of each pool', () => {
      const found = Array.from({ length: 2 * MAPS }, (_, seed) => {
        const map = smallOsdMap(new Random(seed))
        const theirs = runProgram(programs, 'osdmaptool', [written(osdMapBytes(map)), '--dump', 'json'])
        const balances = balancesOf(theirs.slice(theirs.indexOf('{')))
        assert.deepEqual(balancesOf(formatJson(finishWork(osdMapDump(map, RELEASE.tentacle)))), balances)
        return balances
      })
      const text = JSON.stringify(found)
      for (const kind of ['Fair distribution', 'OSD size aware']) assert.ok(text.includes(kind), kind)
    })
  })

const newest = haveCeph() ? cephReleases().at(-1) : undefined
if (newest !== undefined && Number.parseInt(newest.version, 10) >= 20) newer(newest)
