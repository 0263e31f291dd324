/** Corrupts each field of each kind of line in a real trace: three monitors from a checkpoint on, with a kill and a partition. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import * as E from 'fp-ts/lib/Either.js'
import { sweep } from '#conformance/trace/effect/sweep.ts'
import type { Entry } from '#conformance/trace/entry.ts'
import { EXPLANATIONS } from './sweep-explanations.ts'

describe('a trace with one corrupted field @nightly', function () {
  this.timeout(0) // Bounded by states, however busy the machine is.

  it('is refused by TLC, or conforms for a known reason', async () => {
    const text = gunzipSync(readFileSync('test/fixture/late-trace.ndjson.gz')).toString()
    const entries = text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Entry)
    const result = await sweep(
      new Map(['a', 'b', 'c'].map((name) => [name, entries.filter(({ node }) => node === name)])),
    )
    if (E.isLeft(result)) assert.fail(result.left)
    const conforming = [...result.right].flatMap(([name, conforms]) => (conforms ? [name] : []))
    assert.deepEqual(
      conforming.filter((name) => !EXPLANATIONS.some(([pattern]) => pattern.test(name))),
      [],
      'not explained',
    )
    assert.deepEqual(
      EXPLANATIONS.filter(([pattern]) => !conforming.some((name) => pattern.test(name))),
      [],
      'not needed',
    )
  })
})
