import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loadOptions } from '#daemon/conf/load-options.ts'
import { storeRemedy } from '#toolkit/launch/daemon/create-daemons.ts'
import { createCluster, findCluster, relocateCluster, socketProblem } from '#toolkit/launch/local-cluster.ts'
import { saveSettings } from '#toolkit/launch/setting/settings.ts'

describe('a new cluster in a directory', () => {
  const parent = mkdtempSync(join(tmpdir(), 'cluster-'))
  after(() => {
    rmSync(parent, { recursive: true })
  })

  const modeOf = (...names: readonly string[]): number => statSync(join(parent, ...names)).mode & 0o777

  it('is inaccessible to other users, as is its keyring', () => {
    assert.ok(E.isRight(createCluster(join(parent, 'new', 'cluster'), 1, 3300)))
    assert.deepEqual([modeOf('new', 'cluster'), modeOf('new', 'cluster', 'keyring')], [0o700, 0o600])
  })

  it('keeps other users out of a directory that already exists, but not its group', () => {
    mkdirSync(join(parent, 'made'))
    chmodSync(join(parent, 'made'), 0o755)
    assert.ok(E.isRight(createCluster(join(parent, 'made'), 1, 3300)))
    assert.deepEqual([modeOf('made'), modeOf('made', 'keyring')], [0o750, 0o600])
  })

  it('leaves no files behind when it cannot be written completely', () => {
    const directory = join(parent, 'half')
    mkdirSync(join(directory, 'monmap'), { recursive: true })
    assert.ok(E.isLeft(createCluster(directory, 1, 3300)))
    assert.deepEqual(readdirSync(directory), ['monmap'])
  })

  it('quotes non-ASCII values in ceph.conf: when it is new, moved, changed, or written by an earlier release', () => {
    const [former, directory] = [join(parent, 'jürgen x'), join(parent, 'ø')]
    const conf = join(directory, 'ceph.conf')
    const unquoted = (path: string) => readFileSync(path, 'utf8').match(/^[^"\n]*\P{ASCII}.*/gmu)
    assert.ok(E.isRight(createCluster(former, 1, 3300)))
    assert.equal(unquoted(join(former, 'ceph.conf')), null)
    renameSync(former, directory)
    const cluster = findCluster(directory)
    assert.ok(E.isRight(cluster) && cluster.right !== undefined)
    assert.deepEqual(relocateCluster(cluster.right), E.right(former))
    assert.equal(unquoted(conf), null)
    const text = readFileSync(conf, 'utf8')
    writeFileSync(conf, text.replaceAll('"', ''))
    assert.deepEqual(relocateCluster(cluster.right), E.right(undefined))
    assert.equal(readFileSync(conf, 'utf8'), text)
    assert.ok(E.isRight(saveSettings(conf, [['crash_dir', '/"é" #1']])))
    assert.match(readFileSync(conf, 'utf8'), /^crash_dir = ".*"$/m)
    const loaded = loadOptions({ conf, id: 'a', settings: [], problems: [] }, {}, 'mon')
    assert.ok(E.isRight(loaded))
    const { options } = loaded.right
    assert.deepEqual(
      [options.string('mon_data'), options.string('crash_dir')],
      [join(directory, 'mon.a'), '/"é" #1'],
    )
  })

  it('has socket paths within the system’s length limit', () => {
    const made = createCluster(join(parent, 'sockets'), 1, 3300)
    assert.ok(E.isRight(made))
    for (const [platform, bytes] of [
      ['linux', 107],
      ['darwin', 103],
    ] as const) {
      const problem = (length: number): string | undefined => {
        const monitors = [{ ...made.right.monitors[0]!, adminSocket: `ü${'x'.repeat(length - 2)}` }]
        return socketProblem({ ...made.right, monitors }, platform)
      }
      assert.equal(problem(bytes), undefined)
      assert.match(problem(bytes + 1) ?? '', new RegExp(`may have ${bytes} bytes`))
    }
  })

  it('blames the file system for a failed OSD only if the OSD is a BlueStore of sufficient size', () => {
    assert.match(
      storeRemedy({ kind: 'bluestore', bytes: 1n << 30n }).join(),
      /^Its directory must be on a file system/,
    )
    assert.match(
      storeRemedy({ kind: 'bluestore', bytes: (1n << 30n) - 1n }).join(),
      /too small .* --osd-size 1G/,
    )
    assert.deepEqual(storeRemedy({ kind: 'memstore', bytes: 1n }), [])
  })

  it('uses the data in its new location after it was moved', () => {
    const [former, directory] = [join(parent, 'former'), join(parent, 'moved')]
    assert.ok(E.isRight(createCluster(former, 1, 3300)))
    renameSync(former, directory)
    const cluster = findCluster(directory)
    assert.ok(E.isRight(cluster) && cluster.right !== undefined)
    assert.deepEqual(relocateCluster(cluster.right), E.right(former))
    const conf = readFileSync(join(directory, 'ceph.conf'), 'utf8')
    assert.equal(conf.includes(former), false)
    assert.match(conf, /^mon data = \S+\/moved\/mon\.\$id$/m)
    assert.deepEqual(relocateCluster(cluster.right), E.right(undefined))
  })
})
