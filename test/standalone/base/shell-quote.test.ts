import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { shellQuote } from '#base/shell-quote.ts'

describe('an argument that is quoted for a shell', () => {
  it('reaches the program unchanged', () => {
    const words = [
      '',
      'a b',
      "it's",
      '"',
      '$HOME',
      '*',
      '~',
      '#',
      'a\nb',
      'ü',
      '[v2:1.2.3.4:5]',
      '\\',
      '(a)&',
    ]
    const printed = execFileSync('/bin/sh', ['-c', `printf '%s|' ${words.map(shellQuote).join(' ')}`])
    assert.equal(printed.toString(), `${words.join('|')}|`)
  })

  it('has no quotes where none are needed', () => {
    for (const word of ['/var/lib/ceph-a.b_c', '--size=1', 'a,b:c']) assert.equal(shellQuote(word), word)
  })
})
