/** crushtool judges how `monclave whatif` reads the text and JSON of CRUSH maps. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { crushMapBytes, decodeCrushMap } from '#ceph/map/crush/codec.ts'
import type { CrushMap } from '#ceph/map/crush/crush-map.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { predicted, rehearsed, right } from '#test/standalone/toolkit/whatif/recorded.ts'
import { crushOfJson } from '#toolkit/whatif/input/crush-json.ts'
import { compileCrushText } from '#toolkit/whatif/input/crush-text.ts'
import { decoded } from '#tools/harness/decoded.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const CLASSES =
  'osd crush rm-device-class 1 2 then osd crush set-device-class nvme 1 2 then osd crush rule create-replicated fast default host nvme then osd crush reweight osd.3 3.63869'
const WEIGHT_SETS = `${CLASSES} then osd crush weight-set create-compat then osd crush weight-set reweight-compat osd.1 0.777 then osd crush weight-set create replicated positional`

const crushAfter = (line: string): Buffer => crushMapBytes(rehearsed(line).prediction!.map.crush)

/** Without the unused slots at the end of the bucket array. */
const comparable = (crush: CrushMap) => ({
  ...crush,
  buckets: crush.buckets.filter((bucket) => bucket !== undefined),
})

describe("whatif's input beside Ceph's tools", () => {
  let directory = ''
  const crushtool = (input: Buffer | string, args: string): Buffer => {
    writeFileSync(join(directory, 'in'), input)
    const printed = execFileSync('crushtool', args.split(' '), { cwd: directory, stdio: 'pipe' })
    return args.endsWith(' out') ? readFileSync(join(directory, 'out')) : printed
  }
  const compare = (text: string): void =>
    assert.deepEqual(
      comparable(right(compileCrushText(text, false))),
      comparable(decoded(decodeCrushMap, crushtool(text, '-c in -o out'))),
    )

  before(function () {
    if (!haveCeph()) this.skip()
    directory = mkdtempSync(join(tmpdir(), 'crush-'))
  })
  after(() => directory !== '' && rmSync(directory, { recursive: true }))

  for (const [name, bytesOf] of [
    ...['straw2', 'straw', 'legacy-straw', 'list', 'tree', 'uniform', 'vary-straw2'].map(
      (kind) => [`${kind} buckets`, () => fixture(`map/crush/${kind}.bin`)] as const,
    ),
    ['device classes', () => crushAfter(CLASSES)],
    ['weight sets', () => crushAfter(WEIGHT_SETS)],
  ] as const)
    it(`is the same CRUSH map with ${name}`, () => {
      compare(String(crushtool(bytesOf(), '-d in -o out')))
      const [real, ours] = [
        decoded(decodeCrushMap, bytesOf()),
        right(crushOfJson(JSON.parse(String(crushtool(bytesOf(), '-i in --dump'))))),
      ].map(comparable)
      for (const part of ['buckets', 'rules', 'tunables', 'chooseArgs'] as const)
        assert.deepEqual(ours![part], real![part])
    })

  it('gives the same ids and weights to what an editor has added without them', () => {
    const text = String(crushtool(crushAfter(CLASSES), '-d in -o out'))
    compare(
      text
        .replace('# types', 'device 9 osd.9 class tape\ndevice 10 osd.10')
        .replace(
          '# rules',
          'host new { alg straw2 item osd.9 item osd.10 weight 2.5 pos 0 }\nroot top { alg straw2 item new }',
        ),
    )
    assert.deepEqual(
      predicted('osd setcrushmap', { input: Buffer.from(text) }).pools,
      predicted('osd setcrushmap', { input: crushtool(text, '-c in -o out') }).pools,
    )
  })
})
