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
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createCluster, findCluster, settleCluster } from '../../../src/launch/local-cluster.ts'

describe('a new cluster in a folder', () => {
  const parent = mkdtempSync(join(tmpdir(), 'cluster-'))
  after(() => {
    rmSync(parent, { recursive: true })
  })

  const modeOf = (...names: readonly string[]): number => statSync(join(parent, ...names)).mode & 0o777

  it('is inaccessible to other users, as is its keyring', () => {
    assert.ok(E.isRight(createCluster(join(parent, 'new', 'cluster'), 1, 3300)))
    assert.deepEqual([modeOf('new', 'cluster'), modeOf('new', 'cluster', 'keyring')], [0o700, 0o600])
  })

  it('keeps the mode of a folder that already exists', () => {
    mkdirSync(join(parent, 'made'))
    chmodSync(join(parent, 'made'), 0o750)
    assert.ok(E.isRight(createCluster(join(parent, 'made'), 1, 3300)))
    assert.deepEqual([modeOf('made'), modeOf('made', 'keyring')], [0o750, 0o600])
  })

  it('leaves no files behind when it cannot be written completely', () => {
    const folder = join(parent, 'half')
    mkdirSync(join(folder, 'monmap'), { recursive: true })
    assert.ok(E.isLeft(createCluster(folder, 1, 3300)))
    assert.deepEqual(readdirSync(folder), ['monmap'])
  })

  it('uses the data in its new place after it was moved', () => {
    const [former, folder] = [join(parent, 'former'), join(parent, 'moved')]
    assert.ok(E.isRight(createCluster(former, 1, 3300)))
    renameSync(former, folder)
    const cluster = findCluster(folder)
    assert.ok(E.isRight(cluster) && cluster.right !== undefined)
    assert.deepEqual(settleCluster(cluster.right), E.right(former))
    const conf = readFileSync(join(folder, 'ceph.conf'), 'utf8')
    assert.equal(conf.includes(former), false)
    assert.match(conf, /^mon data = \S+\/moved\/mon\.\$id$/m)
    assert.deepEqual(settleCluster(cluster.right), E.right(undefined))
  })
})
