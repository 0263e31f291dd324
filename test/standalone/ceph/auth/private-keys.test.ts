/** No profile gives one name access to another's private config keys, even if one name is a prefix of the other. */
import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { parseMonCap } from '#ceph/auth/cap/mon-cap-grammar.ts'
import { PROFILE_NAMES } from '#ceph/auth/cap/mon-cap-profile.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { ERRNO } from '#ceph/errno.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

/** As in Ceph, these are meant to manage all config keys. */
const ADMINISTRATORS = ['mgr']
const DAEMONS = ['osd', 'mds', 'mon']
const VERBS = ['get', 'exists', 'set', 'put', 'rm', 'del', 'dump']

const id = fc.stringMatching(/^[a1.*-]{1,3}$/)
/** A name, and one that extends it, that it extends, or that is unrelated. */
const names = fc
  .tuple(id, id)
  .chain(([a, b]) => fc.constantFrom([a, a + b], [a + b, a], [a, b]))
  .filter(([own, other]) => own !== other)

describe('the private config keys of a daemon', () => {
  const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
  before(() => {
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0))
  })

  /** The verbs that `client.OWN` may apply to a key of `client.OTHER`. */
  const allowedVerbs = (profile: string, own: string, other: string): readonly string[] => {
    const caps = parseMonCap(`allow profile ${profile}`)
    assert.ok(E.isRight(caps))
    const identity = expectDefined(adminPeer(1).identity, 'an identity')
    const entityName = { type: ENTITY_TYPE.client, id: own }
    const client = quorum.client(0, { identity: { ...identity, entityName, caps: caps.right } })
    const key = `daemon-private/client.${other}/key`
    const tids = VERBS.map((verb) =>
      client.command({
        prefix: `config-key ${verb}`,
        key,
        ...(['set', 'put'].includes(verb) && { val: 'v' }),
      }),
    )
    quorum.until(() => tids.every((tid) => client.replies(tid).length > 0))
    quorum.leave(client)
    return VERBS.filter((_, at) => client.replies(tids[at] ?? 0n)[0]?.result !== -ERRNO.EACCES)
  }

  for (const profile of PROFILE_NAMES.filter((name) => !ADMINISTRATORS.includes(name)))
    it(`are closed to other names with the profile ${profile}`, async () => {
      await fc.assert(
        fc.property(names, ([own, other]) => assert.deepEqual(allowedVerbs(profile, own, other), [])),
        { numRuns: 6, examples: [[['1', '10']], [['10', '1']], [['.', 'a']]] },
      )
    })

  for (const profile of DAEMONS)
    it(`are open to their owner with the profile ${profile}`, () => {
      assert.deepEqual(allowedVerbs(profile, '1', '1'), ['get', 'exists', 'set', 'put'])
    })
})
