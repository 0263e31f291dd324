/**
 * Programs that were written for a release work with every later one. Each script in test/fixture/released is written for the commit
 * in its name, and is never changed. To try a new one with its release, set RELEASED_CHECKOUT to a built checkout of that commit.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { findFreePortBase } from '../../../src/launch/cluster-location.ts'
import { interfaceOf } from '../../../tools/harness/package-interface.ts'
import released from '../../fixture/released/interface.json' with { type: 'json' }

const SCRIPTS = 'test/fixture/released'
const CHECKOUT = resolve(process.env['RELEASED_CHECKOUT'] ?? '.')

describe('what earlier releases have offered', () => {
  const work = mkdtempSync(join(tmpdir(), 'released-'))
  before(() => {
    mkdirSync(join(work, 'node_modules'))
    symlinkSync(CHECKOUT, join(work, 'node_modules/monclave'))
  })
  after(() => rmSync(work, { recursive: true }))

  it('includes no subcommand, flag or export that this build lacks', async () => {
    const offered = await interfaceOf(CHECKOUT)
    const missing = Object.entries(released).flatMap(([owner, names]) =>
      names.filter((name) => offered[owner]?.includes(name) !== true).map((name) => `${owner} ${name}`),
    )
    assert.deepEqual(missing, [])
  })

  for (const name of readdirSync(SCRIPTS).filter((file) => /\.(?:sh|mjs)$/.test(file)))
    it(`still works in ${name}`, async () => {
      const cwd = mkdtempSync(join(work, 'run-'))
      copyFileSync(join(SCRIPTS, name), join(cwd, name))
      const PATH = `${CHECKOUT}/bin:${process.env['PATH']!}`
      const env = { ...process.env, PATH, PORT: String(await findFreePortBase(1)) }
      const [program, ...args] = name.endsWith('.sh') ? ['sh', '-ex'] : [process.execPath]
      const { status, stdout, stderr } = spawnSync(program, [...args, name], {
        cwd,
        env,
        encoding: 'utf8',
        timeout: 280_000,
      })
      assert.equal(status, 0, stdout + stderr)
    })
})
