/** The logs that temporary clusters leave after a failure. */
import assert from 'node:assert/strict'
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { createTemporaryDirectory, KEPT_LOGS_MAX } from '#toolkit/launch/temporary-directory.ts'

for (const [kind, name] of Object.entries({ usual: 'tmp', 'too long for a socket': 'x'.repeat(110) }))
  describe(`kept logs in a TMPDIR that is ${kind}`, () => {
    it('are those of the last failures, and a running cluster is left alone', () => {
      const [outer, former] = [mkdtempSync(join(tmpdir(), 'kept-')), tmpdir()]
      const parent = join(outer, name)
      mkdirSync(parent)
      process.env['TMPDIR'] = parent
      const [running, ...failed] = Array.from({ length: KEPT_LOGS_MAX + 2 }, () => {
        const created = createTemporaryDirectory()
        assert.ok(E.isRight(created))
        for (const file of ['mon.a.log', 'keyring']) writeFileSync(join(created.right.path, file), '')
        return created.right
      })
      process.env['TMPDIR'] = former
      try {
        for (const [i, { path, keepLogs }] of failed.entries()) {
          keepLogs()
          assert.deepEqual(readdirSync(path).sort(), ['kept-after-failure', 'mon.a.log'])
          utimesSync(join(path, 'kept-after-failure'), i, i)
        }
        const [oldest, ...newer] = failed.map(({ path }) => path)
        assert.deepEqual(
          readdirSync(parent).sort(),
          [running!.path, ...newer].map((path) => basename(path)).sort(),
        )
        assert.equal(lstatSync(oldest!, { throwIfNoEntry: false }), undefined)
        assert.ok(existsSync(join(running!.path, 'keyring')))
      } finally {
        for (const { remove } of [running!, ...failed]) remove()
        rmSync(outer, { recursive: true })
      }
    })
  })
