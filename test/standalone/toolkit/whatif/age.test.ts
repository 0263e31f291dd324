/** Inputs that are older than the osdmap. They come from a recovering cluster, and are edited to say that all PGs are clean. */
import assert from 'node:assert/strict'
import { gunzipSync } from 'node:zlib'
import { fixture } from '#test/fixture/fixture.ts'
import { withDefaultOptions } from '#toolkit/whatif/dumps.ts'
import { decodeInputs } from '#toolkit/whatif/input/snapshot.ts'
import { predicted, right } from './recorded.ts'

type Edit = readonly [RegExp, string]

const edited = (name: string, ...edits: readonly Edit[]): string =>
  edits.reduce(
    (text, [pattern, replacement]) => {
      assert.match(text, pattern)
      return text.replace(pattern, replacement)
    },
    gunzipSync(fixture(`whatif/recovering/${name}.json.gz`)).toString(),
  )

const CLEAN: Edit = [/active\+recovering\+degraded/g, 'active+clean']
const report = (...edits: readonly Edit[]): string => edited('report', CLEAN, ...edits)
const dump = (...edits: readonly Edit[]): string => edited('pg-dump', CLEAN, ...edits)

const answer = (...texts: readonly string[]): string => {
  const snapshot = right(
    decodeInputs(texts.map((text, i) => ({ name: `file${i}`, bytes: Buffer.from(text) }))),
  )
  const { verdict, caveats } = predicted('down host1', {
    snapshot: withDefaultOptions(snapshot),
    now: Date.parse('2027-01-02'),
  })
  return [verdict, ...caveats].join('\n')
}

describe('the age of statistics', () => {
  it('is named, and is no obstacle if they fit the osdmap', () => {
    for (const files of [[report()], [report(), dump()]])
      assert.match(answer(...files), /^available[^]*The statistics are from 2027-01-01 06:43 UTC/)
  })

  for (const [why, filesOf] of [
    ['no manager was active', () => [report([/MGR_MODULE_ERROR/, 'MGR_DOWN'])]],
    ['before the last start of osd.0', () => [report([/240518168592/, String(36 * 2 ** 32 + 9)])]],
    ['before the last change of osd.1', () => [report([/"num_acting_pg": ?11/, '"num_acting_pg":0'])]],
    [
      'since the last start of osd.[04]',
      () => [report(), dump([/"reported_epoch": ?58/g, '"reported_epoch":50'])],
    ],
    [
      'since the last start of osd.5',
      () => [report(), dump([/"osd": ?5,\s*"up_from": ?38/, '"osd":5,"up_from":20'])],
    ],
    ['before an OSD was last marked', () => [report(), dump([/06:43:24\.953163/, '06:43:08.000000'])]],
    ['a later report shows more PGs', () => [edited('report'), dump()]],
    ['the report shows more data', () => [report([/8579516937/g, '7579516937']), dump()]],
  ] as const)
    it(`prevents an all-clear: ${why}`, () =>
      assert.match(answer(...filesOf()), new RegExp(`^cannot_tell[^]*outdated.*${why}`)))

  it('leaves the quorum unknown if the files disagree', () => {
    const files = [report([/"quorum": ?\[\s*0\s*\]/, '"quorum":[]']), report()]
    assert.equal(
      right(decodeInputs(files.map((text) => ({ name: '', bytes: Buffer.from(text) })))).quorum,
      undefined,
    )
  })
})
