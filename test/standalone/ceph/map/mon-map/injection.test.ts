import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { parseAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { NEW_CIPHERS, UPGRADED_CIPHERS } from '#ceph/map/mon-map/cipher-policy.ts'
import { initialMonMap, monInfo } from '#ceph/map/mon-map/edit.ts'
import { describeInjection, mergeInjected } from '#ceph/map/mon-map/injection.ts'
import { MON_FEATURE } from '#ceph/map/mon-map/mon-feature.ts'
import { ELECTION_STRATEGY, type MonInfo, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { planInjection } from '#daemon/start/monmap-file.ts'
import { identityOps } from '#daemon/store/new-store.ts'
import { newMonMapOps } from '#monitor/quorum/monmap/injected-monmap.ts'

const FSID = '11111111-2222-4333-8444-555555555555'

const mon = (name: string, addrs: string): MonInfo => monInfo(name, parseAddrvec(addrs) ?? assert.fail(addrs))
const [A, B] = [mon('a', '[v2:192.0.2.1:3300,v1:192.0.2.1:6789]'), mon('b', 'v2:192.0.2.2:3300')]

/** As `monmaptool --create` of 20.2.4 writes it. */
const created = (...mons: readonly MonInfo[]): MonMap => ({
  ...initialMonMap(FSID, mons, UTIME_ZERO),
  minMonRelease: RELEASE.tentacle,
  ciphers: NEW_CIPHERS,
})

const REEF: MonMap = {
  ...initialMonMap(
    FSID,
    [{ ...A, priority: 3, weight: 7, crushLoc: new Map([['zone', 'east']]) }, B],
    UTIME_ZERO,
  ),
  epoch: 5,
  minMonRelease: RELEASE.reef,
  persistentFeatures: MON_FEATURE.nautilus,
  strategy: ELECTION_STRATEGY.connectivity,
  stretchModeEnabled: true,
  tiebreakerMon: 'b',
  disallowedLeaders: new Set(['b']),
}
const TENTACLE: MonMap = {
  ...REEF,
  minMonRelease: RELEASE.tentacle,
  persistentFeatures: MON_FEATURE.nautilus | MON_FEATURE.cephxAes256k,
  ciphers: { ...UPGRADED_CIPHERS, authEpoch: 2 },
}

const linesOf = (file: MonMap, own: MonMap): readonly string[] =>
  describeInjection(file, own, mergeInjected(file, own))
const changesOf = (file: MonMap, own: MonMap): readonly string[] =>
  linesOf(file, own).filter((line) => line.startsWith('changed'))

describe('an injected monmap', () => {
  for (const [cluster, own] of [
    ['18', REEF],
    ['20', TENTACLE],
  ] as const)
    for (const [tool, file] of [
      ['20.2.4', created(A, B)],
      ['16', { ...initialMonMap(FSID, [A, B], UTIME_ZERO), minMonRelease: RELEASE.octopus }],
    ] as const)
      it(`that monmaptool ${tool} has created changes no setting of a cluster of release ${cluster}`, () => {
        assert.deepEqual(mergeInjected(file, own), { ...own, epoch: 0, ranks: file.ranks })
      })

  it('is described by each setting that is kept, with the way to change it', () => {
    const lines = linesOf(created(A, B), TENTACLE)
    assert.ok(
      lines.includes('kept auth_allowed_ciphers at aes,aes256k; the file has aes256k'),
      lines.join('\n'),
    )
    assert.ok(lines.includes('kept election_strategy at connectivity; the file has classic'))
    assert.match(lines.at(-2) ?? '', /--extract-monmap/)
    assert.deepEqual(linesOf(TENTACLE, TENTACLE), [])
  })

  it('changes what the operator has chosen for a new file', () => {
    const allowed = new Set([CRYPTO_TYPE.aes])
    const file = {
      ...created(mon('a', 'v2:192.0.2.9:3300')),
      strategy: ELECTION_STRATEGY.disallow,
      ciphers: { ...NEW_CIPHERS, allowed },
    }
    assert.deepEqual(
      changesOf(file, TENTACLE).map((line) => line.replace(/ from .* to/, ':')),
      [
        'changed election_strategy: disallow',
        'changed disallowed_leaders: none',
        'changed auth_allowed_ciphers: aes',
        'changed mon.a: v2:192.0.2.9:3300/0',
        'changed mon.b: none',
      ],
    )
  })

  it('keeps msgr2 for a monitor that `monmaptool --create --add` has given only a v1 address', () => {
    const merged = mergeInjected(created(mon('a', 'v1:192.0.2.1:6789'), B), REEF)
    assert.deepEqual(merged.mons.get('a')?.publicAddrs, A.publicAddrs)
  })

  it('leaves a monitor that may lead', () => {
    const own = { ...REEF, stretchModeEnabled: false, tiebreakerMon: '' }
    assert.equal(mergeInjected(created(B), own).disallowedLeaders.size, 0)
  })

  it('that was extracted and edited is taken as it is, unless an older tool has dropped the cipher policy', () => {
    const edited = { ...TENTACLE, minMonRelease: RELEASE.squid, strategy: ELECTION_STRATEGY.classic }
    for (const file of [
      { ...edited, ciphers: NEW_CIPHERS },
      { ...edited, epoch: 9 },
    ])
      assert.deepEqual(mergeInjected(file, TENTACLE), file)
    assert.deepEqual(mergeInjected(REEF, TENTACLE).ciphers, TENTACLE.ciphers)
  })

  it('that was extracted before an upgrade does not undo the upgrade, but can allow a cipher again', () => {
    assert.deepEqual(changesOf({ ...REEF, epoch: 4 }, TENTACLE), [])
    const merged = mergeInjected({ ...TENTACLE, epoch: 4 }, { ...TENTACLE, ciphers: NEW_CIPHERS })
    assert.deepEqual(merged.ciphers, TENTACLE.ciphers)
  })

  it('is refused if monmaptool has invented its fsid', () => {
    const store = StoreView.empty.apply(transactionOf([...identityOps(FSID), ...newMonMapOps(TENTACLE, 5n)]))
    const fsid = FSID.replace('1', '9')
    assert.deepEqual(
      planInjection(store, { ...created(A), fsid }),
      E.left(
        `the monmap has fsid ${fsid}, but this monitor belongs to cluster ${FSID}: give monmaptool --fsid ${FSID}`,
      ),
    )
    assert.deepEqual(
      E.map(({ map }: { readonly map: MonMap }) => map.ciphers)(planInjection(store, created(A))),
      E.right(TENTACLE.ciphers),
    )
  })
})
