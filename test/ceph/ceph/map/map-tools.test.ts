/**
 * Tests that Ceph's own tools read the maps that we write. The tools must be installed: monmaptool, osdmaptool,
 * crushtool.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { formatJson } from '#base/json.ts'
import { finishWork } from '#base/work.ts'
import { parseAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { crushMapBytes } from '#ceph/map/crush/codec.ts'
import { defaultCrushMap } from '#ceph/map/crush/default-map.ts'
import { initialMonMap, monInfo } from '#ceph/map/mon-map/edit.ts'
import { monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { printMonMap } from '#ceph/map/mon-map/print.ts'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { osdMapDump } from '#ceph/map/osd-map/dump.ts'
import { printOsdMap } from '#ceph/map/osd-map/dump-plain.ts'
import { initialOsdMap } from '#ceph/map/osd-map/initial.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { placementMap } from '#test/standalone/ceph/map/osd-map/placement-map.ts'

const FSID = '11111111-2222-3333-4444-555555555555'
const NOW = utimeOfMs(1_700_000_000_123)

describe("Ceph's tools read our maps", () => {
  let dir = ''
  before(() => {
    dir = mkdtempSync(join(tmpdir(), 'maps-'))
  })
  after(() => {
    rmSync(dir, { recursive: true })
  })

  const written = (name: string, bytes: Buffer): string => {
    const path = join(dir, name)
    writeFileSync(path, bytes)
    return path
  }
  const run = (tool: string, ...args: readonly string[]): string =>
    execFileSync(tool, args, {
      env: { ...process.env, TZ: 'UTC' },
      stdio: ['ignore', 'pipe', 'ignore'],
    }).toString()

  it('monmaptool prints a MonMap as we do', () => {
    const mons = ['a', 'b', 'c'].map((name, i) =>
      monInfo(name, parseAddrvec(`[v2:10.0.0.${i + 1}:3300,v1:10.0.0.${i + 1}:6789]`)!),
    )
    const map = initialMonMap(FSID, mons, NOW)
    const printed = run('monmaptool', '--print', written('monmap', monMapBytes(map)))
    assert.equal(printed.split('\n').slice(1).join('\n'), printMonMap(map))
  })

  const MAPS: Readonly<Record<string, () => OsdMap>> = {
    'of a new cluster': () => initialOsdMap(FSID, NOW),
    'with OSDs, pools and overrides': placementMap,
  }
  for (const [name, build] of Object.entries(MAPS))
    it(`osdmaptool prints an OSDMap ${name} as we do`, () => {
      const map = build()
      const path = written('osdmap', osdMapBytes(map))
      assert.equal(run('osdmaptool', '--print', path), finishWork(printOsdMap(map)))
      assert.equal(run('osdmaptool', '--dump', 'json', path).trim(), formatJson(finishWork(osdMapDump(map))))
    })

  it('crushtool decompiles the default CRUSH map', () => {
    const path = written('crush', crushMapBytes(defaultCrushMap()))
    const text = run('crushtool', '-d', path)
    assert.match(text, /root default \{[^}]*id -1/)
    assert.match(text, /rule replicated_rule \{[^}]*step chooseleaf firstn 0 type host/)
    assert.match(text, /type 11 root/)
  })
})
