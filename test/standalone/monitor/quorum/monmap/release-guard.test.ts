/** No way to raise the release or to change the cipher policy locks a daemon out, and each refusal names the next step. */
import assert from 'node:assert/strict'
import { abbreviated, LISTED_MAX } from '#base/abbreviated.ts'
import { releaseName } from '#ceph/codec/type/release.ts'
import { MON_FEATURE } from '#ceph/map/mon-map/mon-feature.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { defaultsOfVersion, releaseInfoOf } from '#ceph/map/release.ts'
import { RISE_WAIT_MS } from '#monitor/client/command/pending-rise.ts'
import { bootOf, peerOf } from '#tools/harness/service/osds.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

let quorum: SimulatedQuorum

const settle = (): void => quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
const release = (): number => quorum.mon(0).state.monmap.minMonRelease
const ask = (prefix: string, args: object = {}): ReturnType<typeof quorum.ask> => {
  const reply = quorum.ask(0, { prefix, yes_i_really_mean_it: true, ...args })
  quorum.wait(100)
  settle()
  return reply
}
const raise = (name: string): string => ask('mon set-min-release', { release: name }).text

const boot = (osd: number, major: number): void => {
  ask('osd down', { ids: [String(osd)] })
  const map = () => quorum.mon(0).state.services.osdmap.map
  quorum.client(0, peerOf(osd)).send({
    ...bootOf(osd),
    version: BigInt(map().epoch),
    osdFeatures: releaseInfoOf(major).connectionFeatures,
    metadata: new Map([['ceph_release', releaseName(major)]]),
  })
  quorum.until(() => osdIsUp(map(), osd))
}

const start = (osds: readonly number[], options = {}, size = 1): void => {
  quorum = new SimulatedQuorum({ size, seed: 1, options })
  quorum.startAll()
  settle()
  for (const [osd, major] of osds.entries()) {
    ask('osd create')
    boot(osd, major)
  }
}

const lineOf = (version: string): string =>
  `ceph version ${version} (abc) ${releaseName(Number.parseInt(version, 10))} (stable)`
const imageOf = (version: string): Record<string, string> =>
  Object.fromEntries(defaultsOfVersion(lineOf(version)))

describe('mon set-min-release', () => {
  it('names the OSDs that are too old, up or down, and steps that succeed', () => {
    start([16, 16, 20])
    ask('osd down', { ids: ['1'] })
    assert.match(raise('squid'), /^too old for squid: osd\.0/)
    assert.equal(
      raise('tentacle'),
      "too old for tentacle: osd.0 (pacific), osd.1 (pacific); first run 'ceph mon set-min-release reef', " +
        "then upgrade these OSDs to reef or purge those that are gone, then run 'ceph osd require-osd-release reef'",
    )
    raise('reef')
    boot(0, 18)
    ask('osd destroy-actual', { id: 1 })
    assert.equal(
      raise('tentacle'),
      "too new for require_osd_release pacific: osd.2 (tentacle); first run 'ceph osd require-osd-release reef'",
    )
    ask('osd require-osd-release', { release: 'reef' })
    raise('tentacle')
    assert.equal(release(), 20)
    boot(0, 18)
    boot(2, 20)
  })

  it('states the health errors and the next step in its confirmation', () => {
    start([18])
    const { text } = ask('mon set-min-release', { release: 'tentacle', yes_i_really_mean_it: false })
    assert.match(text, /older than 20\.2\.4.*require-osd-release reef.*HEALTH_ERR/)
    ask('auth add', { entity: 'osd.0' })
    raise('tentacle')
    quorum.wait(10_000)
    const errors = ask('health', { detail: 'detail' }).data.match(/(?<=\[ERR\] )\w+/g)
    assert.deepEqual(errors, text.match(/AUTH_\w+/g))
  })

  it('is not blocked by a down OSD that require-osd-release has excluded and named', () => {
    start([16, 18])
    raise('reef')
    ask('osd down', { ids: ['0'] })
    assert.match(
      ask('osd require-osd-release', { release: 'reef' }).text,
      /once they run reef: osd\.0 \(pacific\)$/,
    )
    assert.match(raise('tentacle'), /is now at release/)
    boot(0, 20)
  })

  it('shortens a long list of OSDs', () => {
    const listOf = (length: number): string => abbreviated(Array.from({ length }), () => 'x')
    assert.equal(listOf(LISTED_MAX + 1), `${listOf(LISTED_MAX)} and 1 more`)
  })
})

describe('monclave_release', () => {
  const option = { who: 'mon', name: 'monclave_release', value: 'squid' }
  for (const isRemoved of [false, true])
    it(`waits for the OSDs, and then ${isRemoved ? 'does nothing if it was removed' : 'raises the release'}`, () => {
      start([16])
      assert.match(ask('config set', option).text, /cannot be undone/)
      // A new monmap causes an election.
      ask('mon set-weight', { name: 'a', weight: 1 })
      quorum.wait(6000)
      assert.match(ask('log last').data, /stays at release pacific: too old for squid: osd\.0/)
      assert.match(ask('mon feature set', { feature_name: 'squid' }).text, /^too old for squid/)
      assert.equal(release(), 16)
      if (isRemoved) ask('config rm', option)
      boot(0, 18)
      quorum.wait(6000)
      assert.equal(release(), isRemoved ? 16 : 19)
    })
})

describe("a monitor in an image that is built on Ceph's", () => {
  for (const [version, features] of [
    ['18.2.4', 0x3ffn],
    ['19.2.5', 0x7ffn],
    ['19.2.6-1.el9', 0x8000_07ffn],
    ['20.2.1', 0xfffn],
    ['20.2.2', 0x1_0000_0fffn],
    ['20.2.4', 0x1_8000_0fffn],
  ] as const)
    it(`creates a cluster with the version and features of ${version}`, () => {
      start([], imageOf(version))
      const { persistentFeatures, ciphers } = quorum.mon(0).state.monmap
      assert.ok(ask('mon versions').data.includes(lineOf(version)))
      assert.deepEqual(
        [persistentFeatures, ciphers !== undefined],
        [features, (features & MON_FEATURE.cephxAes256k) !== 0n],
      )
    })

  it('raises the release once all monitors run that image, and accepts its commands at once', () => {
    start([18], { monclave_release: 'reef' }, 3)
    for (const index of quorum.mons.keys()) {
      settle()
      const { epoch } = quorum.mon(0).state.quorum
      quorum.crash(index)
      quorum.mon(index).options = imageOf('20.2.4')
      quorum.start(index)
      quorum.until(
        () => quorum.mon(0).state.quorum.epoch > epoch && quorum.mon(0).state.quorum.ranks.length === 3,
      )
    }
    assert.equal(release(), 18)
    const command = { prefix: 'mon set', name: 'auth_allowed_ciphers', value: 'aes,aes256k' }
    const sent = [0, 1]
      .map((index) => quorum.client(index))
      .map((client) => [client, client.command(command)] as const)
    const codes = () => sent.flatMap(([client, tid]) => client.replies(tid).map(({ result }) => result))
    quorum.until(() => codes().length === sent.length)
    assert.deepEqual([codes(), release()], [[0, 0], 20])
  })
})

describe('while the last monitor has not joined with its new image', () => {
  const PREFER = { prefix: 'mon set', name: 'auth_preferred_cipher', value: 'aes256k' }
  const upgradeAllButLast = (from: string, to: string): void => {
    start([], imageOf(from), 3)
    for (const index of quorum.mons.keys()) {
      quorum.crash(index)
      quorum.mon(index).options = imageOf(to)
    }
    for (const index of [0, 1]) quorum.start(index)
    quorum.until(() => quorum.isQuorum(0, 1))
  }

  for (const [from, to] of [
    ['18.2.7', '20.2.4'],
    ['19.2.3', '19.2.7'],
  ] as const)
    it(`a command of ${to} waits for it in a cluster of ${from}, unless it repeats the coming cipher policy`, () => {
      upgradeAllButLast(from, to)
      const allowed = quorum.ask(1, { prefix: 'mon set', name: 'auth_allowed_ciphers', value: 'aes,aes256k' })
      assert.deepEqual([allowed.code, allowed.text.includes('mon.c must first join')], [0, true])
      const client = quorum.client(1)
      const tid = client.command(PREFER)
      quorum.wait(5000)
      assert.deepEqual([client.replies(tid), quorum.mon(0).state.monmap.ciphers], [[], undefined])
      quorum.start(2)
      quorum.until(() => client.replies(tid).length > 0)
      assert.equal(client.replies(tid)[0]?.result, 0)
    })

  it('such a command is refused after some minutes, with the name of that monitor', () => {
    upgradeAllButLast('18.2.7', '20.2.4')
    const commit = () => quorum.ask(0, { prefix: 'config-key set', key: 'k', val: String(quorum.now) })
    quorum.wait(RISE_WAIT_MS - 5000)
    const client = quorum.client(0)
    const tid = client.command(PREFER)
    commit()
    assert.deepEqual(client.replies(tid), [])
    quorum.wait(5000)
    commit()
    quorum.until(() => client.replies(tid).length > 0)
    assert.match(quorum.ask(0, PREFER).text, /mon\.c must first join the quorum as tentacle, or be removed/)
  })
})

it('a risen release raises OSD_UPGRADE_FINISHED without a change of the OSDs', () => {
  start([18])
  raise('reef')
  quorum.wait(11_000)
  assert.match(ask('health', { detail: 'detail' }).data, /OSD_UPGRADE_FINISHED/)
})

it('a cluster of release 19 reports a version that has the keys of type aes256k', () => {
  start([], { monclave_release: 'squid' })
  assert.match(ask('mon versions').data, /version 19\.2\.7 /)
})

it('what only a later release has is refused with the way to raise the release', () => {
  start([])
  ask('osd pool create', { pool: 'p' })
  for (const [prefix, args, later] of [
    ['auth rotate', { entity: 'mgr.x' }, 'reef'],
    ['osd require-osd-release', { release: 'reef' }, 'reef'],
    ['osd set-require-min-compat-client', { version: 'squid' }, 'squid'],
    ['osd pool set', { pool: 'p', var: 'allow_ec_optimizations', val: 'true' }, 'tentacle'],
    ['config set', { who: 'osd', name: 'log_to_journald', value: 'true' }, 'quincy'],
    ['osd require-osd-release', { release: 'reeef' }, undefined],
    ['auth rotat', {}, undefined],
  ] as const) {
    const { code, text } = ask(prefix, args)
    assert.deepEqual([code, /set-min-release (\w+)/.exec(text)?.[1]], [-22, later], text)
  }
})

describe('a cipher policy', () => {
  const set = (name: string): ReturnType<typeof ask> => ask('mon set', { name, value: 'aes256k' })
  const upgraded = (options = {}): void => {
    start([18], options)
    for (const entity of ['osd.0', 'client.admin', 'client.old']) ask('auth add', { entity })
    raise('tentacle')
  }

  it('must not exclude a daemon or its sender, and names the other clients that it excludes', () => {
    upgraded()
    assert.match(set('auth_service_cipher').text, /^too old for tickets of type aes256k: osd\.0 \(reef\)/)
    for (const entity of ['osd.0', 'client.admin']) {
      const { code, text } = set('auth_allowed_ciphers')
      assert.deepEqual([code, text.includes(entity)], [-1, true], text)
      assert.equal(ask('auth rotate', { entity, key_type: 'aes256k' }).code, 0)
    }
    assert.match(set('auth_allowed_ciphers').text, /^the policy now excludes .*client\.old/)
  })

  it('may exclude them while the emergency option overrides it', () => {
    upgraded({ mon_auth_emergency_allowed_ciphers: 'aes' })
    assert.equal(set('auth_allowed_ciphers').code, 0)
  })
})
