/** The shares of the nightly tests that CI runs in rotation. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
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
    const listed = ['1', '2', '3', '4'].flatMap((share) => list(share).stdout.match(/.+/g) ?? [])
    assert.deepEqual(listed.toSorted(), tagged.toSorted())
  })

  it('refuses a share that does not exist', () => {
    const { status, stderr } = list('5')
    assert.deepEqual([status, stderr], [2, "SHARE is '5': use a number from 1 to 4\n"])
  })
})
