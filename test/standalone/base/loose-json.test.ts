import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { readJson, strictJson } from '#base/loose-json.ts'

describe('JSON as Ceph reads it', () => {
  it('may have surplus commas after an element, and text after the value', () => {
    assert.deepEqual(readJson('{"a":[1,2,,],,"b":{"c":null},} }{'), E.right({ a: [1, 2], b: { c: null } }))
    assert.deepEqual(readJson('{"a":1}{"a":2}'), E.right({ a: 1 }))
  })

  it('has the last value of a name that occurs twice', () => {
    assert.deepEqual(readJson('{"a":1,"a":2,}'), E.right({ a: 2 }))
  })

  it('may have line breaks in strings, other escapes, and other spellings of numbers', () => {
    assert.deepEqual(readJson('["a\nb","\\x41\\u0042\\q"]'), E.right(['a\nb', 'AB']))
    assert.deepEqual(readJson('[+5,.5,5.,007,-.5e1]'), E.right([5, 0.5, 5, 7, -5]))
  })

  it('keeps the spelling of valid numbers in its strict form', () => {
    assert.deepEqual(strictJson('{"a":1.0,"b":10,"c":+2.50,}'), E.right('{"a":1.0,"b":10,"c":2.50}'))
  })

  it('is refused with the position of the error', () => {
    const faults: readonly (readonly [text: string, line: number, column: number, what: string])[] = [
      ['', 1, 1, 'a value is expected'],
      ['{,}', 1, 2, 'a name in double quotes is expected'],
      ['{"a":1\n "b":2}', 2, 2, "',' or '}' is expected"],
      ['{"a" 1}', 1, 6, "':' is expected"],
      ['{"a":\n"b', 2, 1, 'a value is expected'],
      ['{"a":NaN}', 1, 6, 'a value is expected'],
      ['[1 2]', 1, 4, "',' or ']' is expected"],
    ]
    for (const [text, line, column, what] of faults)
      assert.deepEqual(readJson(text), E.left({ line, column, what }), text)
  })
})
