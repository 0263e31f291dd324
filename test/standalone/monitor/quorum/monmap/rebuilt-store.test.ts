/** A store that `ceph-monstore-tool rebuild` has built from the OSDs: it has keys and osdmaps, and a monmap without a release. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { finishWork } from '#base/work.ts'
import { toAuthIncremental } from '#ceph/auth/auth-incremental.ts'
import { encodeAuthIncrementalsWork } from '#ceph/auth/auth-version.ts'
import { generateKey } from '#ceph/auth/crypto-key.ts'
import { capsMapOf, capsText, entryOf } from '#ceph/auth/entity-auth.ts'
import { assignGlobalId } from '#ceph/auth/global-id.ts'
import { addEntity, type RotatingByService } from '#ceph/auth/key-server-data.ts'
import { ENTITY_TYPE, type EntityName, printEntityName } from '#ceph/codec/type/entity-name.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { NEW_CIPHERS } from '#ceph/map/mon-map/cipher-policy.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { type Op, put, putU64, transactionBytes, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { firstStore } from '#tools/harness/simulated/simulated-mon.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { recreated } from '#tools/harness/simulated/store-fault.ts'
import { form } from '../admission/scenario.ts'

const KEYS: readonly (readonly [name: EntityName, given: string, expected: string])[] = [
  [{ type: ENTITY_TYPE.osd, id: '0' }, 'allow rwx', 'allow profile osd'],
  [{ type: ENTITY_TYPE.osd, id: '1' }, 'allow r', 'allow r'],
  [{ type: ENTITY_TYPE.mds, id: 'a' }, 'allow rwx', 'allow profile mds'],
  [{ type: ENTITY_TYPE.client, id: 'bootstrap-osd' }, 'allow *', 'allow profile bootstrap-osd'],
  [{ type: ENTITY_TYPE.client, id: 'bootstrap-mds' }, 'allow *', 'allow profile bootstrap-mds'],
  [{ type: ENTITY_TYPE.client, id: 'other' }, 'allow rwx', 'allow rwx'],
]

/** The tool also writes rotating keys, but no maximum of global ids. */
const authOps = (rotatingKeys: RotatingByService): readonly Op[] => {
  const key = generateKey(Buffer.alloc(32, 1), 'a key', UTIME_ZERO)
  const records = KEYS.map(([name, mon]) =>
    toAuthIncremental({
      _tag: 'Keys',
      change: addEntity({ name, auth: { key, caps: capsMapOf({ mon, osd: 'allow *' }) } }),
    }),
  )
  const rotating = toAuthIncremental({
    _tag: 'Keys',
    change: { op: 'setRotating', rotatingVersion: 1n, rotating: rotatingKeys },
  })
  return [
    put('auth', '1', finishWork(encodeAuthIncrementalsWork([...records, rotating]))),
    putU64('auth', 'first_committed', 1n),
    putU64('auth', 'last_committed', 1n),
  ]
}

const formed = (quorum: SimulatedQuorum): SimulatedQuorum => {
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
  quorum.wait(1000)
  return quorum
}

/** The rebuilt store of three monitors in a cluster of `release`; `monmap` is what the tool adds to its monmap. */
const rebuiltStore = (release: number, monmap: Partial<MonMap> = {}): StoreView => {
  const lost = formed(new SimulatedQuorum({ size: 1, seed: 1, monmap: { minMonRelease: release } }))
  const osdmaps = [...lost.mon(0).state.store.range('osdmap', '', '~')].map(([key, value]) =>
    put('osdmap', key, value),
  )
  const ops = [...osdmaps, ...authOps(lost.mon(0).state.services.auth.keys.rotating)]
  // The tool also leaves these keys as an accepted value. Source: ceph src/tools/ceph_monstore_tool.cc update_paxos.
  const accepted = [
    put('paxos', '1', transactionBytes(transactionOf(ops))),
    putU64('paxos', 'pending_v', 1n),
    putU64('paxos', 'pending_pn', 400n),
  ]
  return firstStore(['a', 'b', 'c'], monmap).apply(transactionOf([...ops, ...accepted]))
}

const rebuilt = (release: number, monmap: Partial<MonMap> = {}): SimulatedQuorum =>
  formed(new SimulatedQuorum({ size: 3, seed: 2, firstStore: rebuiltStore(release, monmap) }))

const capOf = (quorum: SimulatedQuorum, name: EntityName, service: string): string | undefined =>
  capsText(
    expectDefined(
      entryOf(quorum.mon(0).state.services.auth.keys.secrets, name)?.caps.get(service),
      'a capability',
    ),
  )

describe('monitors on a rebuilt store', () => {
  it('narrow the monitor capabilities of daemons and bootstrap keys to their profiles, and no others', () => {
    const quorum = rebuilt(RELEASE.pacific)
    for (const [name, , expected] of KEYS)
      assert.deepEqual(
        [capOf(quorum, name, 'mon'), capOf(quorum, name, 'osd')],
        [expected, 'allow *'],
        printEntityName(name),
      )
  })

  it('form a quorum with one that starts late while another is down', () => {
    const quorum = form(
      new SimulatedQuorum({ size: 3, seed: 2, firstStore: rebuiltStore(RELEASE.pacific) }),
      0,
      1,
    )
    quorum.crash(0)
    assert.equal(form(quorum, 1, 2).ask(2, { prefix: 'auth get', entity: 'osd.0' }).code, 0)
  })

  it('form a quorum with empty monitors that were created from a monmap of the lost cluster', () => {
    const quorum = new SimulatedQuorum({
      size: 3,
      seed: 2,
      firstStore: recreated(rebuilt(RELEASE.pacific).mon(0).state.monmap),
    })
    quorum.start(1, rebuiltStore(RELEASE.pacific))
    assert.equal(form(quorum, 0, 1, 2).ask(2, { prefix: 'auth get', entity: 'osd.0' }).code, 0)
  })

  it('have global ids for logins before their first tick, above all that the lost monitors can have assigned', () => {
    const { mons } = rebuilt(RELEASE.pacific)
    for (const { state } of mons)
      assert.ok((assignGlobalId(state.globalIds, mons.length, state.rank)?.id ?? 0n) > 10n ** 13n)
  })

  it('keep a capability that an operator widens afterwards', () => {
    const quorum = rebuilt(RELEASE.pacific)
    assert.equal(quorum.ask(0, { prefix: 'auth caps', entity: 'osd.0', caps: ['mon', 'allow rwx'] }).code, 0)
    for (const { index } of quorum.mons) quorum.crash(index)
    assert.equal(formed(quorum).ask(0, { prefix: 'auth get-or-create', entity: 'client.new' }).code, 0)
    assert.equal(capOf(quorum, { type: ENTITY_TYPE.osd, id: '0' }, 'mon'), 'allow rwx')
  })

  for (const [what, release, monmap, expected] of [
    ['that the osdmap requires', RELEASE.pacific, {}, RELEASE.pacific],
    ['that the osdmap requires', RELEASE.reef, {}, RELEASE.reef],
    ['that the osdmap requires', RELEASE.tentacle, { ciphers: NEW_CIPHERS }, RELEASE.tentacle],
    ['of the monmap, which is newer', RELEASE.pacific, { minMonRelease: RELEASE.reef }, RELEASE.reef],
    ['that a cipher policy needs', RELEASE.reef, { ciphers: NEW_CIPHERS }, RELEASE.squid],
  ] as const)
    it(`have the release ${what}: ${expected}`, () => {
      const releases = rebuilt(release, monmap).mons.map(({ state }) => state.monmap.minMonRelease)
      assert.deepEqual(releases, [expected, expected, expected])
    })
})
