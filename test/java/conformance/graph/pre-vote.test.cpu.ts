/** Needs Java. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { firstDifference } from '#conformance/graph/first-difference.ts'
import { PRE_VOTE_MODELS, preVoteCode, preVoteGraph } from '#conformance/graph/pre-vote/graph.ts'
import type { PreVoteBounds } from '#conformance/graph/pre-vote/state.ts'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'

const { BROKEN, CHANGING, HUNG } = PRE_VOTE_MODELS

const differenceOf = async (spec: PreVoteBounds, code = spec): Promise<string | undefined> => {
  const graph = await preVoteGraph(spec)
  if (E.isLeft(graph)) assert.fail(graph.left)
  return firstDifference(preVoteCode(code), graph.right)
}

describe("the pre-vote's state graph", function () {
  this.timeout(0) // Bounded by states or steps, however busy the machine is.

  before(async function () {
    if (E.isLeft(await tla2toolsJar())) this.skip()
  })

  for (const [title, bounds] of Object.entries({
    'broken links': BROKEN,
    'hung disks': HUNG,
    'disks that hang and recover @nightly': { ...HUNG, disallowed: [2], maxChanges: 2 },
    'broken links that change, and a disallowed leader': CHANGING,
    'two sites and a tiebreaker': { ...BROKEN, disallowed: [2], sites: [[0], [1]] },
    'two sites, a tiebreaker, broken links and hung disks @nightly': {
      ...BROKEN,
      disallowed: [2],
      sites: [[0], [1]],
      faults: ['link', 'disk'],
    },
    'elections that overtake reports @nightly': { ...BROKEN, overlap: true },
  }))
    it(`equals TLC's with ${title}`, async () => {
      assert.equal(await differenceOf(bounds), undefined)
    })

  it("differs from TLC's if one monitor makes no offers", async () => {
    const difference = await differenceOf(BROKEN, { ...BROKEN, disallowed: [2] })
    assert.match(
      difference ?? '',
      /^Report has different results:\n +mon\[2\]\.offer is - in the code, and \{/,
    )
  })
})
