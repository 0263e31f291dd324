import assert from 'node:assert/strict'
import { entityAddr, type EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { Options } from '#ceph/config/options.ts'
import { initialMonMap, monInfo } from '#ceph/map/mon-map/edit.ts'
import { cutOff } from '#daemon/net/cut-off.ts'

const addrs = [entityAddr('msgr2', '127.0.0.1', 3301)]
const fsid = '00000000-0000-4000-8000-000000000001'
const monmap = initialMonMap(fsid, [monInfo('b', addrs)], UTIME_ZERO)
const options = Options.of({ type: 'mon', id: 'a', cluster: 'ceph', host: 'h', pid: 1, home: '/' })

describe('monclave cut off', () => {
  const askedFor = (allowed: string, peers: unknown): readonly [string, readonly EntityAddrvec[]] => {
    const cut: EntityAddrvec[] = []
    const set = options.withAll('file', [['monclave_allow_cut_off', allowed]]).options
    const reply = cutOff(set, monmap, new Map([['peers', peers]]), (found) => cut.push(...found))
    return [reply.text, cut]
  }

  it('is refused unless monclave_allow_cut_off is set', () => {
    const [text, cut] = askedFor('false', ['b'])
    assert.match(text, /monclave_allow_cut_off/)
    assert.deepEqual(cut, [])
  })

  it('takes a list of monitor names, and refuses unknown ones', () => {
    assert.deepEqual(askedFor('true', ['b']), ['', [addrs]])
    assert.deepEqual(askedFor('true', ['x']), ['there is no monitor x', []])
    assert.deepEqual(askedFor('true', 'b'), ['peers must be a list of names', []])
  })
})
