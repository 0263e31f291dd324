/** A quorum of Monclave monitors moves to a newer release only when it is told to. */
import assert from 'node:assert/strict'
import { CRC_SEED, crc32c } from '#ceph/codec/crc32c.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { fsMapBytes } from '#ceph/map/fs-map/fs-map.ts'
import { UPGRADED_CIPHERS } from '#ceph/map/mon-map/cipher-policy.ts'
import { EMPTY_MON_MAP, type MonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import type { StoreWork } from '#ceph/store/long-range.ts'
import { type Op, put, putU64, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { extractMonMap } from '#daemon/start/monmap-file.ts'
import { SERVICES } from '#service/registry.ts'
import { firstStore } from '#tools/harness/simulated/simulated-mon.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

/** The length of a struct follows its two versions; a longer one has a field more. */
const withField = (known: Buffer): Buffer => {
  const longer = Buffer.concat([known, Buffer.alloc(1)])
  longer.writeUInt32LE(known.readUInt32LE(2) + 1, 2)
  return longer
}

/** An incremental osdmap with a field more in its first section, and its new checksum. */
const withClientField = (known: Buffer): Buffer => {
  const end = 12 + known.readUInt32LE(8)
  const longer = Buffer.concat([known.subarray(0, 6), withField(known.subarray(6, end)), known.subarray(end)])
  longer.writeUInt32LE(longer.length - 6, 2)
  longer.writeUInt32LE(
    crc32c(crc32c(CRC_SEED, longer.subarray(0, -8)), longer.subarray(-4)),
    longer.length - 8,
  )
  return longer
}

describe('the release of a quorum', () => {
  const raise = (quorum: SimulatedQuorum, release: string, sure = true): ReturnType<typeof quorum.ask> =>
    quorum.ask(0, { prefix: 'mon set-min-release', release, yes_i_really_mean_it: sure })

  const formed = (seed: number, monmap: Partial<MonMap> = {}): SimulatedQuorum => {
    const quorum = new SimulatedQuorum({ size: 3, seed, monmap })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
    return quorum
  }

  const releasesOf = (quorum: SimulatedQuorum): readonly number[] =>
    quorum.mons.map(({ state }) => state.monmap.minMonRelease)

  it('stays the same until a command raises it, and the command requires confirmation', () => {
    const quorum = formed(61)
    quorum.wait(60_000)
    assert.deepEqual(releasesOf(quorum), [16, 16, 16])
    const warned = raise(quorum, 'tentacle', false)
    assert.match(warned.text, /There is no way back/)
    assert.equal(warned.code, -1)
  })

  it('is not raised to an unknown release, which librados does not check', () => {
    const quorum = formed(62)
    for (const name of ['tentakel', 'vampire']) {
      const { code, text } = raise(quorum, name)
      assert.deepEqual(
        [code, text],
        [-22, `unknown release '${name}': choose quincy, reef, squid, tentacle or umbrella`],
      )
    }
  })

  for (const [release, monFeatures] of [
    [RELEASE.quincy, 0x1ffn],
    [RELEASE.squid, 0x7ffn],
    [RELEASE.tentacle, 0x1_8000_0fffn],
  ] as const)
    it(`stays ${release}, with the features of ${release}, in a cluster of that release`, () => {
      const quorum = formed(64 + release, { minMonRelease: release })
      quorum.wait(8_000)
      for (const { index } of quorum.mons) quorum.crash(index)
      quorum.startAll()
      quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
      quorum.wait(8_000)
      for (const { state } of quorum.mons) {
        assert.equal(state.monmap.minMonRelease, release)
        assert.equal(state.monmap.persistentFeatures, monFeatures)
        assert.equal(state.quorum.minRelease, release)
      }
    })

  it('keeps the features of 20.2.3, whose monitors could not rejoin otherwise', () => {
    const quorum = formed(65, { minMonRelease: RELEASE.tentacle, epoch: 7, persistentFeatures: 0xfffn })
    assert.equal(quorum.mon(0).state.quorum.monFeatures, 0xfffn)
  })

  it('keeps a monmap without a cipher policy until `mon feature set` adds one', () => {
    const quorum = formed(66, { minMonRelease: RELEASE.squid })
    const cipher = { prefix: 'mon set', name: 'auth_preferred_cipher', value: 'aes256k' }
    const refused = quorum.ask(0, cipher)
    assert.deepEqual(
      [refused.code, refused.text.split('; see ')[0]],
      [-95, 'all monitors must support FEATURE_CEPHX_AUTH_AES256K to use AES256KRB5'],
    )
    const feature = { prefix: 'mon feature set', feature_name: 'cephx_auth_aes256k' }
    assert.equal(quorum.ask(0, { ...feature, yes_i_really_mean_it: true }).code, 0)
    const hasPolicy = (): boolean => quorum.mons.every(({ state }) => state.monmap.ciphers !== undefined)
    quorum.until(() => hasPolicy() && quorum.isQuorum(...quorum.mons.keys()))
    assert.equal(quorum.ask(0, cipher).code, 0)
    quorum.wait(8_000)
    for (const { state } of quorum.mons) {
      assert.equal(state.monmap.minMonRelease, RELEASE.squid)
      assert.equal(state.monmap.persistentFeatures, 0x8000_07ffn)
      assert.equal(state.monmap.ciphers?.preferred, CRYPTO_TYPE.aes256k)
    }
  })

  it('can be raised to 18 and then to 20 without a restart, and cannot be lowered', () => {
    const quorum = formed(62)
    for (const [name, release] of [
      ['reef', RELEASE.reef],
      ['tentacle', RELEASE.tentacle],
    ] as const) {
      assert.equal(raise(quorum, name).code, 0)
      quorum.until(() => releasesOf(quorum).every((one) => one === release))
      quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
      assert.equal(quorum.mon(0).state.quorum.minRelease, release)
      assert.equal(quorum.ask(0, { prefix: 'config-key set', key: 'k', val: name }).code, 0)
    }
    assert.deepEqual(quorum.mon(2).state.monmap.ciphers, UPGRADED_CIPHERS)
    assert.match(raise(quorum, 'reef').text, /cannot go back to reef/)
  })

  it('is learned from a refusal by a monitor whose first monmap names no release', () => {
    const quorum = formed(67, { minMonRelease: RELEASE.reef })
    quorum.crash(2)
    quorum.start(2, firstStore(['a', 'b', 'c']))
    assert.equal(quorum.mon(2).state.monmap.minMonRelease, RELEASE.unknown)
    quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
    assert.deepEqual(releasesOf(quorum), [18, 18, 18])
  })

  it('can be 21, unless its maps have unknown fields', () => {
    const quorum = formed(68, { minMonRelease: RELEASE.umbrella })
    assert.equal(quorum.mon(2).state.monmap.persistentFeatures, 0x1_8000_1fffn)
    quorum.crash(2)
    const { state } = quorum.mon(2)
    const { lastCommitted, map } = state.services.mdsmap
    const longer = withField(fsMapBytes(map))
    const { store } = quorum.mon(0).state
    quorum.start(2, store.apply(transactionOf([put('mdsmap', lastCommitted.toString(), longer)])))
    assert.match(
      quorum.mon(2).exited ?? '',
      /release 21 has a field of the fsmap that this monitor does not know/,
    )
  })

  for (const [service, name, command, extend] of [
    ['mdsmap', 'fsmap', { prefix: 'fs flag set', flag_name: 'enable_multiple', val: 'false' }, withField],
    ['osdmap', 'osdmap', { prefix: 'osd set', key: 'noout' }, withClientField],
  ] as const)
    it(`of an invented release 22 is left at the commit that adds a field to the ${name}`, () => {
      const quorum = formed(69, { minMonRelease: RELEASE.umbrella })
      quorum.wait(5000)
      for (const mon of quorum.mons)
        mon.state = { ...mon.state, monmap: { ...mon.state.monmap, minMonRelease: RELEASE.umbrella + 1 } }
      const { encodePending } = SERVICES[service]
      const version = quorum.mon(0).state.services[service].lastCommitted + 1n
      // The leader writes as one of that release would.
      function* encodeNewer(...args: never[]): StoreWork<readonly Op[]> {
        const encoded = (encodePending as (...rest: never[]) => readonly Op[] | StoreWork<readonly Op[]>)(
          ...args,
        )
        const ops = 'next' in encoded ? yield* encoded : encoded
        return ops.map((op) =>
          op.type === 'put' && op.key === String(version) ? { ...op, value: extend(op.value) } : op,
        )
      }
      Object.assign(SERVICES[service], { encodePending: encodeNewer })
      try {
        quorum.client(0, adminPeer(1)).command(command)
        quorum.until(() => quorum.mons.every(({ exited }) => exited !== undefined), 1500)
      } finally {
        Object.assign(SERVICES[service], { encodePending })
      }
      for (const { exited = '' } of quorum.mons)
        assert.match(
          exited,
          new RegExp(`release 22 has a field of the ${name} that this monitor does not know`),
        )
    })

  it('of 21 keeps a monmap with unknown fields from being extracted without them', () => {
    const longer = withField(monMapBytes({ ...EMPTY_MON_MAP, epoch: 1, minMonRelease: RELEASE.umbrella }))
    const store = StoreView.empty.apply(
      transactionOf([put('monmap', '1', longer), putU64('monmap', 'last_committed', 1n)]),
    )
    assert.match(JSON.stringify(extractMonMap(store, '/nonexistent/monmap')), /use a ceph-mon of release 21/)
  })

  it('is not raised while a monitor is unreachable, because that monitor could not rejoin', () => {
    const quorum = formed(63)
    quorum.crash(2)
    quorum.until(() => quorum.isQuorum(0, 1))
    assert.match(raise(quorum, 'tentacle').text, /not in quorum: mon\.c/)
  })
})
