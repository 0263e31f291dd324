import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import * as fc from 'fast-check'
import { Memo } from '#base/memo.ts'
import {
  ALLOW_ALL,
  allowedFsNames,
  decodeMonCap,
  encodeMonCap,
  isCapable,
  isFsNameCapable,
  type MonCap,
} from '#ceph/auth/cap/mon-cap.ts'
import { CACHED_CAPS_MAX, parseMonCap } from '#ceph/auth/cap/mon-cap-grammar.ts'
import { decodeWhole } from '#ceph/codec/reader.ts'
import { BLANK_ADDR, type EntityAddr, entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { type EntityName, ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { toBytes } from '#ceph/codec/writer.ts'

const OSD_123: EntityName = { type: ENTITY_TYPE.osd, id: '123' }

const cap = (text: string): MonCap => {
  const parsed = parseMonCap(text)
  assert(E.isRight(parsed), `'${text}' does not parse`)
  return parsed.right
}

interface Request {
  readonly service?: string
  readonly command?: string
  readonly args?: Readonly<Record<string, string>>
  /** Subset of `rwx`. */
  readonly bits?: string
  readonly entity?: EntityName
  readonly address?: EntityAddr
}

const can = (text: string, request: Request): boolean =>
  isCapable(cap(text), {
    service: request.service ?? '',
    command: request.command ?? '',
    args: new Map(Object.entries(request.args ?? {})),
    opR: request.bits?.includes('r') ?? true,
    opW: request.bits?.includes('w') ?? true,
    opX: request.bits?.includes('x') ?? true,
    entity: request.entity ?? OSD_123,
    address: request.address ?? BLANK_ADDR,
  })

const GOOD = [
  'allow *',
  'allow r',
  'allow rwx',
  'allow  r',
  ' allow rwx ',
  ' allow\t   rwx ',
  '\tallow\nrwx\t',
  'allow service=foo x',
  'allow service="froo" x',
  'allow profile "mds-bootstrap", allow *',
  'allow command "a b c"',
  'allow command abc with arg=foo arg2 prefix "bar bingo" arg3 prefix baz',
  'allow command abc with arg regex "^[0-9a-z.]*$"',
  'allow command abc with arg regex "(invalid regex"',
  'allow service foo w ;allow service bar x',
  'allow service foo-foo r, allow service bar_bar r',
  'allow service " foo " w, allow service bar r',
  'allow command abc.def with arg=foo arg2=bar, allow service foo r',
  'profile osd',
  'allow * network [aa:bb::1]/128',
  'allow command abc network 1.2.3.4/8',
  'profile osd network 1.2.3.4/32',
  'allow rw fsname=a',
  'allow rw network 10.0.0.0/8 fsname b',
]

const BAD = [
  'allow r foo',
  'allow*',
  'foo allow *',
  'allow profile foo rwx',
  'allow profile',
  'allow service bar',
  'allow command baz x',
  'allow r w',
  'ALLOW r',
  'allow rwx,',
  'allow rwx x',
  'allow wwx pool taco',
  "allow rwx pool 'weird name''",
  'allow command foo a prefix b',
  'allow command foo with a prefixb',
  'allow command foo with a = prefix b',
  'allow command foo with a prefix b c',
  '',
]

describe('monitor capabilities', () => {
  for (const text of GOOD) it(`${JSON.stringify(text)} parses`, () => void cap(text))
  for (const text of BAD)
    it(`${JSON.stringify(text)} does not parse`, () => {
      assert(E.isLeft(parseMonCap(text)))
    })

  it('allow every service with a plain "allow *" or "allow all"', () => {
    const request = { service: 'config-key', bits: 'rwx' }
    for (const text of ['allow *', 'allow r, allow all', ALLOW_ALL.text]) assert(can(text, request), text)
    for (const text of ['allow rwx', 'allow service mon *']) assert(!can(text, request), text)
  })

  it('of several grants add up', () => {
    assert(can('allow r, allow w', { service: 'osd', bits: 'rw' }))
    assert(!can('allow r, allow w', { service: 'osd', bits: 'rwx' }))
    assert(can('allow service osd r, allow service osd w', { service: 'osd', bits: 'rw' }))
    assert(!can('allow service osd r, allow service mon w', { service: 'osd', bits: 'rw' }))
  })

  it('give access to config-key only with "allow *" or by naming that service', () => {
    assert(!can('allow rwx', { service: 'config-key', bits: 'r' }))
    assert(can('allow *', { service: 'config-key' }))
    assert(can('allow service config-key r', { service: 'config-key', bits: 'r' }))
  })

  it('apply only to clients in their network', () => {
    const text = 'allow * network 192.168.0.0/16, allow * network 10.0.0.0/8, allow r network fd00::/64'
    const from = (ip: string, bits = 'rwx'): boolean =>
      can(text, { service: 'foo', bits, address: entityAddr('any', ip, 0) })
    assert(from('10.1.2.3'))
    assert(from('192.168.2.3'))
    assert(!from('192.167.2.3'))
    assert(from('fd00::7', 'r'))
    assert(!from('fd00:1::7', 'r'))
    assert(!can('allow * network abc/8', { address: entityAddr('any', '10.1.2.3', 0) }))
    assert(!can('allow * network 10.0.0.0', { address: entityAddr('any', '10.0.0.0', 0) }))
  })

  it("of profile osd cover the osd service and the daemon's own private keys", () => {
    const text = 'allow profile osd'
    assert(can(text, { service: 'osd' }))
    assert(can(text, { service: 'mon', bits: 'r' }))
    assert(!can(text, { service: 'mon' }))
    assert(!can(text, { service: 'mds', bits: 'r' }))
    for (const verb of ['get', 'put', 'set', 'exists', 'delete']) {
      const command = `config-key ${verb}`
      assert(can(text, { command, args: { key: 'daemon-private/osd.123/foo' } }))
      assert(!can(text, { command, args: { key: 'daemon-private/osd.12/foo' } }))
      assert(!can(text, { command }))
    }
    const set = { command: 'config set' }
    assert(can(text, { ...set, args: { name: 'osd_mclock_max_capacity_iops_ssd' } }))
    assert(!can(text, { ...set, args: { name: 'xosd_mclock_max_capacity_iops_ssd' } }))
  })

  it('restrict the arguments of commands by value, prefix and regular expression', () => {
    const text = 'allow command abc with a=1 b prefix x c regex "[0-9a-z.]*"'
    assert(can(text, { command: 'abc', args: { a: '1', b: 'xy', c: '12345abcde' } }))
    assert(!can(text, { command: 'abc', args: { a: '2', b: 'xy', c: '1' } }))
    assert(!can(text, { command: 'abc', args: { a: '1', b: 'yx', c: '1' } }))
    assert(!can(text, { command: 'abc', args: { a: '1', b: 'xy', c: '~!@' } }))
    assert(!can(text, { command: 'abc', args: { a: '1', b: 'xy' } }))
    assert(!can(text, { command: 'abcd', args: { a: '1', b: 'xy', c: '1' } }))
  })

  it('with an invalid expression allow nothing', () => {
    for (const expression of ['[*', '(a', '?a', '(?:a)', 'a{'])
      assert(!can(`allow command abc with arg regex "${expression}"`, { command: 'abc', args: { arg: '' } }))
  })

  it('support the character classes and bracket expressions of POSIX', () => {
    const matches = (expression: string, arg: string): boolean =>
      can(`allow command abc with arg regex "${expression}"`, { command: 'abc', args: { arg } })
    assert(matches('[[:digit:]]+[[:alpha:]_]', '12_'))
    assert(!matches('[[:digit:]]+', '12a'))
    assert(matches('[]a]+', 'a]a'))
    assert(matches('[^]a]+', 'b'))
    assert(matches('[\\d]', '\\'))
    assert(matches('a|b', 'b'))
    assert(!matches('a|b', 'ab'))
    assert(!matches('[[:nonsense:]]', 'n'))
  })

  describe('of a bootstrap profile limit the capabilities of new keys for every service', () => {
    const GRANTS = {
      mds: { entity: 'mds.a', caps_mon: 'allow profile mds', caps_osd: 'allow rwx', caps_mds: 'allow' },
      rgw: { entity: 'client.rgw.a', caps_mon: 'allow rw', caps_osd: 'allow rwx' },
      rbd: { entity: 'client.a', caps_mon: 'profile rbd', caps_osd: 'profile rbd pool=x' },
      'rbd-mirror': { entity: 'client.a', caps_mon: 'profile rbd-mirror', caps_osd: 'profile rbd' },
    }
    for (const [profile, args] of Object.entries(GRANTS))
      it(profile, () => {
        const create = (more: Readonly<Record<string, string>> = {}): boolean =>
          can(`profile bootstrap-${profile}`, { command: 'auth get-or-create', args: { ...args, ...more } })
        assert(create())
        for (const service of ['mon', 'osd', 'mds', 'mgr', 'another'])
          assert(!create({ [`caps_${service}`]: 'allow *' }), service)
        assert.equal(create({ caps_mgr: 'profile rbd pool=x' }), profile.startsWith('rbd'))
      })

    it('except for mgr, whose keys may have any capability for other services', () => {
      const args = {
        entity: 'mgr.x',
        caps_mon: 'allow profile mgr',
        caps_osd: 'allow *',
        caps_mds: 'allow *',
      }
      assert(can('profile bootstrap-mgr', { command: 'auth get-or-create', args }))
    })
  })

  it('of profile bootstrap-rbd allow the creation of rbd keys only', () => {
    const create = (monCaps: string, osdCaps: string, profile = 'bootstrap-rbd'): boolean =>
      can(`profile ${profile}`, {
        command: 'auth get-or-create',
        args: { entity: 'client.rbd', caps_mon: monCaps, caps_osd: osdCaps },
      })
    // A pool name ends where the OSD's grammar ends it; the text after it is a separate grant.
    for (const osdCaps of [
      'profile rbd pool=a;allow *',
      'profile rbd pool=a; allow *',
      'profile rbd pool=a allow *',
    ])
      assert(!create('profile rbd', osdCaps), osdCaps)
    assert(create('profile rbd', 'profile rbd pool="a b" namespace=c; profile rbd-read-only'))
    assert(create('profile rbd', 'profile rbd pool=foo, profile rbd-read-only'))
    assert(!create('allow *', 'profile rbd'))
    assert(!create('profile rbd', 'profile rbd pool=foo, allow *, profile rbd-read-only'))
    assert(create('profile rbd-mirror', 'profile rbd', 'bootstrap-rbd-mirror'))
    assert(!create('profile rbd', 'profile rbd', 'bootstrap-rbd-mirror'))
  })

  it('of profile rbd-mirror allow reading mirror peers, those of profile rbd do not', () => {
    const request = {
      service: 'config-key',
      command: 'config-key get',
      args: { key: 'rbd/mirror/peer/1/1' },
      bits: 'r',
    }
    assert(can('profile rbd-mirror', request))
    assert(!can('profile rbd', request))
  })

  it('of any profile whose name begins with rbd allow blocklisting one client, but not a host', () => {
    const request = (addr: string): Request => ({
      command: 'osd blocklist',
      args: { blocklistop: 'add', addr },
    })
    const names = ['rbd-anything', 'simple-rados-client-with-blocklist']
    for (const name of names) {
      const profile = `profile ${name}`
      assert(can(profile, request('1.2.3.4:0/12')))
      for (const addr of ['1.2.3.4', '1.2.3.4:0/0', '1.2.3.4:0/000'])
        assert(!can(profile, request(addr)), addr)
      const { args } = request('1.2.3.4:0/12')
      assert(can(profile, { command: 'osd blocklist', args: { ...args, expire: '60' } }))
      assert(!can(profile, { command: 'osd blocklist', args: { ...args, range: 'range' } }))
    }
  })

  it('restrict access to the file systems that they name', () => {
    assert.deepEqual(allowedFsNames(cap('allow r fsname=a, allow rw fsname=b')), ['a', 'b'])
    assert.deepEqual(allowedFsNames(cap('allow r fsname=a, allow r')), [])
    const read = 1
    assert(isFsNameCapable(cap('allow r fsname=a'), OSD_123, 'a', read))
    assert(!isFsNameCapable(cap('allow r fsname=a'), OSD_123, 'b', read))
    assert(isFsNameCapable(cap('profile fs-client'), OSD_123, 'b', read))
    assert(!isFsNameCapable(cap('profile osd'), OSD_123, 'b', read))
  })

  it('are encoded as their text', () => {
    const allow = cap('allow service foo x')
    const bytes = toBytes((w) => encodeMonCap(w, allow))
    assert.equal(bytes.toString('hex'), '04041700000013000000616c6c6f77207365727669636520666f6f2078')
    assert.deepEqual(decodeWhole(decodeMonCap, bytes), E.right(allow))
  })

  it('never throw, whatever the text', async () => {
    const pieces = fc.constantFrom(
      'allow',
      ' ',
      'r',
      '*',
      'profile',
      'osd',
      'command',
      '"',
      "'",
      '=',
      ',',
      'with',
      'regex',
      '[',
      '(',
      '\\',
      'network',
      '/',
    )
    await fc.assert(
      fc.property(fc.array(pieces, { maxLength: 20 }), fc.string(), (parts, arg) => {
        const parsed = parseMonCap(parts.join(''))
        if (E.isRight(parsed))
          isCapable(parsed.right, {
            service: 'mon',
            command: 'osd',
            args: new Map([['osd', arg]]),
            opX: true,
            entity: OSD_123,
            address: BLANK_ADDR,
          })
      }),
      { numRuns: 5000 },
    )
  })
})

describe('the profiles for all services', () => {
  for (const [profile, allowed] of Object.entries({ 'read-only': ['r'], 'read-write': ['r', 'w'] }))
    it(`${profile} allows ${allowed.join(' and ')}, and no more`, () => {
      assert.deepEqual(
        ['r', 'w', 'x'].filter((bits) => can(`profile ${profile}`, { service: 'osd', bits })),
        allowed,
      )
    })
})

describe('the cache of parsed capabilities', () => {
  const ofLength = (chars: number): string => 'profile '.padEnd(chars, 'x')

  it('keeps a text up to its limit of length', () => {
    const { chars } = CACHED_CAPS_MAX
    assert.equal(cap(ofLength(chars)), cap(ofLength(chars)))
    assert.notEqual(cap(ofLength(chars + 1)), cap(ofLength(chars + 1)))
  })

  it('keeps texts up to its limit of number', () => {
    Memo.clear()
    const first = cap('profile p0')
    for (let i = 1; i < CACHED_CAPS_MAX.count; i++) cap(`profile p${i}`)
    assert.equal(cap('profile p0'), first)
    cap('profile another')
    assert.notEqual(cap('profile p0'), first)
  })
})
