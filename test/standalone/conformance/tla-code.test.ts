import assert from 'node:assert/strict'
import { codeOf, namedModules } from '#conformance/tlc/tla-code.ts'

describe('the code of a TLA+ module', () => {
  it('has no comments, also if they nest, and keeps the columns', () => {
    assert.equal(
      codeOf('A (* b (* c *) d *) /\\ e \\* f\n\n(* g\n h *)\n  i'),
      `A${' '.repeat(19)}/\\ e\n  i`,
    )
    assert.equal(codeOf('A (* (* b *) /\\ c \\* *)\nd'), 'A\nd')
  })

  it('includes strings that look like comments, and pragmas of the prover', () => {
    for (const text of ['"(*" = a /\\ "*)"', '"\\\\*" = a', '"\\"(*" = a', 'a (*{ suppress }*) b'])
      assert.equal(codeOf(text), text)
  })

  it('names the modules of a list that spans lines, and none in a comment', () => {
    assert.deepEqual(namedModules('EXTENDS A, \\* INSTANCE X\n  B\nC == INSTANCE D WITH e <- f'), [
      'A',
      'B',
      'D',
    ])
  })
})
