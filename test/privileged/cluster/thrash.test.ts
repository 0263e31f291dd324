/** One round of `make thrash`. The nightly workflow runs it for an hour. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { unmetNeed } from '#tools/thrash/needs.ts'

const TIMEOUT_MS = 900_000

const thrash = (layout: string, ...faults: readonly string[]): string => {
  const args = ['--minutes', '0', '--seed', '1', '--layouts', layout, '--only', ...faults]
  const { status, stdout, stderr } = spawnSync(process.execPath, ['tools/thrash/main.ts', ...args], {
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
  })
  assert.equal(status, 0, `${/FAILED.*/.exec(stdout)?.[0] ?? ''}\n${stdout}${stderr}`)
  return stdout
}

describe("librados, CephFS and Linux's rbd client", function () {
  this.timeout(TIMEOUT_MS)

  before(function () {
    const need = unmetNeed('20')
    if (need === undefined) return
    console.log(`      needs ${need}`)
    this.skip()
  })

  it('go on, and read what they wrote, while a stretch cluster with a slow monitor loses a site', () => {
    assert.match(
      thrash('stretch', 'slow-mon', 'kill-site', 'pg-num', 'pg-temp'),
      /slow-mon and kill-site[^]*passed/,
    )
  })

  it('do so on an erasure-coded pool while an OSD is away until its maps are trimmed @nightly', () => {
    assert.match(
      thrash('local', 'kill-mon', 'trim', 'upmaps', 'pg-temp'),
      /its last osdmap is trimmed[^]*passed/,
    )
  })
})
