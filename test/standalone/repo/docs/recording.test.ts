import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { TerminalScreen } from '#tools/docs/recording/screen.ts'
import { recordingSvg } from '#tools/docs/recording/svg.ts'

const screenOf = (...pieces: readonly (readonly [at: number, text: string])[]): TerminalScreen => {
  const screen = new TerminalScreen(10)
  for (const [at, text] of pieces) screen.write({ at, text })
  return screen
}

describe('a recorded terminal', () => {
  it('records when each text appeared and when it was overwritten', () => {
    const screen = screenOf([1, '5 s'], [2, '\r6 s'], [3, '\r   \rdone\r\n$ '])
    assert.deepEqual(screen.shown(), [
      { row: 0, text: '5 s', from: 1, until: 2 },
      { row: 0, text: '6 s', from: 2, until: 3 },
      { row: 0, text: 'done', from: 3, until: undefined },
      { row: 1, text: '$', from: 3, until: undefined },
    ])
  })

  it('wraps long lines, and scrolls', () => {
    const screen = screenOf([1, '0123456789ab'], [2, '\r\n\u001b[1mx\u001b[0m'])
    assert.deepEqual(
      screen.shown().map(({ text }) => text),
      ['0123456789', 'ab', 'x'],
    )
    assert.deepEqual(screen.scrolls(1), [1, 2])
  })
})

describe('the picture of a recording', () => {
  it('contains the recorded text, escaped for XML', () => {
    const svg = recordingSvg('a & b', [{ title: 'x', height: 1, pieces: [{ at: 0, text: '<p>\r\nq' }] }])
    assert.match(svg, /<title>a &amp; b<\/title>/)
    assert.match(svg, />&lt;p&gt;<\/text>/)
  })

  it('in the README loads nothing, and shows a healthy cluster', () => {
    const svg = readFileSync('docs/terminal.svg', 'utf8')
    assert.doesNotMatch(svg, /<script|<image|<use|@import|url\(|href=/)
    assert.match(svg, /HEALTH_OK/)
  })
})
