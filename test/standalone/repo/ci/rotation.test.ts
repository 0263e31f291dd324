/** The shares of the nightly tests that CI runs in rotation. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { globSync, readdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'

const list = (share: string) =>
  spawnSync('tools/ci/rotation', ['--list'], { env: { ...process.env, SHARE: share }, encoding: 'utf8' })

describe('the rotation of CI', () => {
  it('has each file with a nightly test in exactly one share', () => {
    const tagged = readdirSync('test', { recursive: true, encoding: 'utf8' })
      .map((name) => join('test', name))
      .filter(
        (path) =>
          path.endsWith('.ts') &&
          resolve(path) !== import.meta.filename &&
          /@nightly|nightlyIf/.test(readFileSync(path, 'utf8')),
      )
    const listed = ['1', '2', '3', '4', '5', '6', '7', '8'].flatMap(
      (share) => list(share).stdout.match(/.+/g) ?? [],
    )
    assert.deepEqual(listed.toSorted(), tagged.toSorted())
  })

  it('divides files between odd and even shares, and runs all of them nightly', () => {
    const half = (env: Readonly<Record<string, string>>): readonly string[] =>
      spawnSync('bash', ['-c', "source tools/ci/steps.bash; half 'test.ts$' test/ceph"], {
        env: { ...process.env, TIER: '', ...env },
        encoding: 'utf8',
      }).stdout.match(/.+/g) ?? []
    const all = globSync('test/ceph/**/*.test.ts').sort()
    const [odd, even] = [half({ SHARE: '3' }), half({ SHARE: '8' })]
    assert.deepEqual([...odd, ...even].sort(), all)
    assert.ok(Math.abs(odd.length - even.length) <= 1)
    assert.deepEqual(half({ TIER: 'nightly' }).toSorted(), all)
  })

  it('refuses a share that does not exist', () => {
    const { status, stderr } = list('9')
    assert.deepEqual([status, stderr], [2, "SHARE is '9': use a number from 1 to 8\n"])
  })
})
