import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'

describe('a numeric option with which nothing would be tested', () => {
  for (const [program, option, value] of [
    ['sim', 'minutes', 'ten'],
    ['mutant', 'jobs', '0'],
  ] as const)
    it(`is refused by tools/${program}/main.ts`, () => {
      const { status, stderr } = spawnSync(process.execPath, [
        `tools/${program}/main.ts`,
        `--${option}`,
        value,
      ])
      assert.equal(status, 1)
      assert.ok(stderr.includes(`--${option} ${value}: give a whole number from 1 on`), stderr.toString())
    })
})
