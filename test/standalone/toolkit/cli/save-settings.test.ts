/** `monclave run --set` changes a ceph.conf that its user may have edited, restricted or linked. */
import assert from 'node:assert/strict'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { saveSettings } from '#toolkit/launch/setting/settings.ts'

describe('saving a setting in ceph.conf', () => {
  let directory: string
  let conf: string

  beforeEach(() => {
    directory = fs.mkdtempSync(join(tmpdir(), 'monclave-settings-'))
    conf = join(directory, 'ceph.conf')
    fs.writeFileSync(conf, '[global]\nmon_lease = 5\n')
  })

  afterEach(() => fs.rmSync(directory, { recursive: true }))

  const save = (path = conf): void =>
    assert.deepEqual(saveSettings(path, [['mon_lease', '7']]), E.right(undefined))

  for (const mode of [0o600, 0o666])
    it(`keeps mode ${mode.toString(8)}, and the files beside it`, () => {
      fs.chmodSync(conf, mode)
      fs.writeFileSync(`${conf}.new`, 'a draft', { mode: 0o644 })
      save()
      assert.equal(fs.statSync(conf).mode & 0o777, mode)
      assert.deepEqual(fs.readdirSync(directory), ['ceph.conf', 'ceph.conf.new'])
    })

  it('keeps the owner', () => {
    if (process.geteuid?.() === 0) fs.chownSync(conf, 1, 2)
    const before = fs.statSync(conf)
    save()
    const after = fs.statSync(conf)
    assert.deepEqual([after.uid, after.gid], [before.uid, before.gid])
  })

  it('changes the target of a symbolic link', () => {
    const link = join(directory, 'link.conf')
    fs.symlinkSync('ceph.conf', link)
    save(link)
    assert.equal(fs.readlinkSync(link), 'ceph.conf')
    assert.equal(fs.readFileSync(conf, 'utf8'), '[global]\nmon_lease = 7\n')
  })

  for (const [title, before, after] of [
    ['a comment after [global]', '[global] # all\nmon_lease = 5\n', '[global] # all\nmon_lease = 7\n'],
    ['spaces in [ global ]', '[ global ]\n', '[ global ]\nmon_lease = 7\n'],
    ['no [global]', '[mon]\nmon_lease = 5\n', '[global]\nmon_lease = 7\n[mon]\n'],
  ] as const)
    it(`works in a file with ${title}`, () => {
      fs.writeFileSync(conf, before)
      save()
      assert.equal(fs.readFileSync(conf, 'utf8'), after)
    })
})
