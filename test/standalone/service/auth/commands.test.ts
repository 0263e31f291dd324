import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { parseCryptoKey } from '#ceph/auth/crypto-key.ts'
import { capsMapOf, keyMapOf } from '#ceph/auth/entity-auth.ts'
import { entityNameKey, parseEntityName } from '#ceph/codec/type/entity-name.ts'
import { INITIAL_FS_MAP } from '#ceph/map/fs-map/fs-map.ts'
import { EMPTY_MDS_MAP } from '#ceph/map/fs-map/mds-map.ts'
import { authService } from '#service/auth/service.ts'
import { INITIAL_MDSMAP_STATE } from '#service/mdsmap/state.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { Harness } from '#tools/harness/service/context.ts'

interface Recorded {
  readonly command: Readonly<Record<string, unknown>>
  readonly input: string
  readonly code: number
  readonly data: string
  readonly text: string
}

const transcript = (name: string): readonly Recorded[] =>
  JSON.parse(fixture(`auth/${name}.json`).toString()) as readonly Recorded[]

const GIVEN = ['AQBNkgNr1NgxNBAA8utvm3oz719xHkFgaDzKuw==', 'AQBNkgNrqrm/LhAAjYb/EL9PbGG+crugbTw1lA==']
const KEY = /AQ[A-Za-z0-9+/]{36}==/g

// Keys that a monitor generated are not compared.
const withoutDrawnKeys = (text: string): string =>
  text.replace(KEY, (key) => (GIVEN.includes(key) ? key : 'DRAWN'))

// A real monitor repeats the text that it cannot read in a keyring, which may be a key.
const REPEATS = / type=nonsense val=x|(?<=type=key) val=x|(?<=in keyring): foo\.x/
const NAMES_LINE = /: expected a key or caps setting| \(line \d\)/g

const replay = (harness: Harness<'auth'>, name: string): void => {
  for (const [index, { command, input, code, data, text }] of transcript(name).entries())
    it(`${index + 1}: ${JSON.stringify(command)} gets the same reply as from a real monitor`, () => {
      const reply = harness.command(command, input)
      assert.deepEqual(
        {
          code: reply.code,
          data: withoutDrawnKeys(reply.data.toString('latin1')),
          text: withoutDrawnKeys(reply.text).replace(NAMES_LINE, ''),
        },
        { code, data: withoutDrawnKeys(data), text: withoutDrawnKeys(text).replace(REPEATS, '') },
      )
    })
}

const MON = {
  name: expectDefined(parseEntityName('mon.'), 'a name'),
  auth: {
    key: expectDefined(parseCryptoKey('AQDVlwNrcUmoFxAAXOaWD5Zar27LsdlFLsNJSA=='), 'a key'),
    caps: capsMapOf({ mon: 'allow *' }),
  },
}

describe('auth commands', () => {
  const harness = Harness.created(authService, { monKeyring: keyMapOf([MON]) })
  replay(harness, 'commands')

  it('generate a different key for each entity', () => {
    const keys = [...harness.state.keys.secrets.values()].map(({ auth }) => auth.key.secret.toString('hex'))
    const added = ['client.p', 'client.q'].map(
      (entity) => harness.command({ prefix: 'auth get-or-create', entity }).data,
    )
    assert(!added[0]?.equals(added[1] ?? Buffer.alloc(0)))
    assert.equal(new Set(keys).size, keys.length - 1)
    assert(
      harness.state.keys.secrets.has(entityNameKey(expectDefined(parseEntityName('client.q'), 'a name'))),
    )
  })

  it('report success for the import of an empty keyring', () => {
    assert.equal(harness.command({ prefix: 'auth import' }, '# nothing\n').text, 'imported keyring')
  })
})

describe('fs authorize', () => {
  const mdsMap = { ...EMPTY_MDS_MAP, fsName: 'home' }
  const mirrorInfo = undefined as never
  const map = { ...INITIAL_FS_MAP, filesystems: new Map([[1, { fscid: 1, mdsMap, mirrorInfo }]]) }
  replay(Harness.created(authService, {}, { mdsmap: { ...INITIAL_MDSMAP_STATE, map } }), 'fs-authorize')
})
