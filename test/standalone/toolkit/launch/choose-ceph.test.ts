import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { cryptoTypeName } from '#ceph/codec/type/crypto-type.ts'
import { type CephRequest, chooseCeph } from '#toolkit/launch/ceph/choose-ceph.ts'
import { gatewayProblem } from '#toolkit/launch/gateway/gateway-options.ts'
import { createCluster } from '#toolkit/launch/local-cluster.ts'
import { exitLogLines } from '#toolkit/launch/process/process-group.ts'
import { confValue } from '#toolkit/launch/setting/settings.ts'

describe('the choices of the launcher', () => {
  const work = mkdtempSync(join(tmpdir(), 'choose-'))
  after(() => rmSync(work, { recursive: true }))

  /** A root whose programs only print their version. */
  const rootOf = (version: string, name: string): string => {
    const root = join(work, version)
    mkdirSync(join(root, 'usr/bin'), { recursive: true })
    for (const program of ['ceph-osd', 'radosgw']) {
      const script = `#!/bin/sh\necho 'ceph version ${version} (0) ${name} (stable)'\n`
      writeFileSync(join(root, 'usr/bin', program), script, { mode: 0o755 })
    }
    return root
  }

  /** The release, key type and notes, or the error. */
  const choose = async (request: Partial<CephRequest>): Promise<string> => {
    const choice = await chooseCeph({
      ...{
        directory: join(work, 'new'),
        release: undefined,
        keyType: undefined,
        settings: [],
        simulation: {},
      },
      cephRoot: rootOf('20.2.4', 'tentacle'),
      daemons: { osd: 1, mgr: 0, mds: undefined },
      ...request,
    })
    if (E.isLeft(choice)) return choice.left
    const { programs } = choice.right
    if (programs !== undefined && E.isLeft(programs)) return programs.left
    return [choice.right.release, cryptoTypeName(choice.right.keyType), ...choice.right.notes].join(' ')
  }

  const existing = (name: string, release?: string): string => {
    assert.ok(E.isRight(createCluster(join(work, name), 1, 3300, { release, keyType: 1 })))
    return join(work, name)
  }

  it('gives a new cluster the release of its daemons, with keys that older clients can use', async () => {
    assert.equal(await choose({}), 'tentacle aes')
    assert.equal(await choose({ cephRoot: rootOf('Development', 'squid') }), 'squid aes')
    assert.match(await choose({ cephRoot: rootOf('22.2.0', 'future') }), /^umbrella aes .* of Ceph 22\.2\.0$/)
  })

  it('uses aes256k for a named release whose daemons have it', async () => {
    assert.match(await choose({ release: '20' }), /^tentacle aes256k .*older than 20\.2\.4.*--key-type aes$/)
    assert.equal(
      await choose({ release: 'tentacle', cephRoot: rootOf('20.2.1', 'tentacle') }),
      'tentacle aes',
    )
  })

  it('refuses what cannot take effect', async () => {
    const [directory, daemons] = [existing('old'), { osd: 0, mgr: 0, mds: undefined }]
    const withOsd = existing('with-osd')
    mkdirSync(join(withOsd, 'osd.0'))
    for (const name of ['ready', 'type']) writeFileSync(join(withOsd, 'osd.0', name), 'memstore')
    for (const [request, expected] of [
      [{ directory, release: 'tentacle' }, /has the release pacific, not tentacle; leave that option out/],
      [
        { release: 'reef', settings: [['monclave_release', 'squid']] },
        /given as reef, and in monclave_release as squid/,
      ],
      [
        { directory: existing('new-keys', 'tentacle'), keyType: 'aes256k' },
        /keeps its keys, which are not of type aes256k/,
      ],
      [{ daemons, store: { bytes: 1n << 30n } }, /^--osd-size .* the cluster has no OSDs/],
      [
        { directory: withOsd, store: { kind: 'bluestore' } },
        /^--osd-store .* existing OSDs keep their stores/,
      ],
      [{ directory: join(work, '12:30') }, /cannot be put into PATH/],
    ] as const)
      assert.match(await choose(request), expected)
    assert.match(await choose({ directory: withOsd, store: { kind: 'memstore' } }), /^pacific aes /)
  })

  it('refuses OSDs that are too old for the release, and names the remedy', async () => {
    const cephRoot = rootOf('16.2.15', 'pacific')
    assert.match(await choose({ release: 'reef', cephRoot }), /cannot join it.*monclave fetch --ceph reef$/)
    assert.match(await choose({ release: 'octopus' }), /^there is no release octopus/)
  })

  it('warns of each option that would have no effect', async () => {
    const daemons = { osd: 1, mgr: 0, mds: undefined, rgw: true }
    for (const [name, value, reason, more] of [
      ['rgw frontends', 'beast port=80', /--rgw-port/, { daemons }],
      ['public_network', '192.0.2.0/24', /only on 127\.0\.0\.1/, {}],
      ['mon_memory_target', '1G', /monitors ignore it/, {}],
      ['mon_osd_full_ratio', '0.5', /only when a cluster is created/, { directory: existing('full') }],
      [
        'osd_mclock_override_recovery_settings',
        'true',
        /pacific does not have it/,
        { cephRoot: rootOf('16.2.15', 'pacific') },
      ],
    ] as const)
      assert.match(
        await choose({ settings: [[name, value]], ...more }),
        new RegExp(`^\\w+ aes warning: .*${reason.source}`),
      )
    assert.equal(
      await choose({
        settings: [
          ['public_addr', '127.0.0.1'],
          ['public_network', '0.0.0.0/0'],
          ['cluster_network', '10.0.0.0/8,127.0.0.0/8'],
          ['mgr/prometheus/server_port', '9999'],
          ['rgw_frontends', 'beast'],
        ],
      }),
      'tentacle aes',
    )
  })

  it('adapts the default erasure code profile of each release to one host', () => {
    const profileOf = (release: string) =>
      confValue(
        { conf: join(existing(release, release), 'ceph.conf') },
        'osd_pool_default_erasure_code_profile',
      )
    assert.match(profileOf('pacific')!, /^plugin=jerasure .* crush-failure-domain=osd$/)
    assert.match(profileOf('tentacle')!, /^plugin=isa .* crush-failure-domain=osd$/)
  })

  it('refuses options of the gateway that cannot be used', () => {
    const user = { name: 'alt', accessKey: 'A', secretKey: 'a/b+c' }
    assert.equal(gatewayProblem({ port: 65_535, users: [user], buckets: ['a.b-c'] }), undefined)
    assert.match(gatewayProblem({ port: 65_536 })!, /port must be/)
    assert.match(gatewayProblem({ buckets: ['a/b'] })!, /not the name of a bucket/)
    assert.match(gatewayProblem({ accessKey: 'A', users: [user] })!, /access key 'A' is used twice/)
    assert.match(gatewayProblem({ users: [{ ...user, name: 'test' }] })!, /'test' is used twice/)
    assert.match(gatewayProblem({ secretKey: '' })!, /secret key/)
  })

  it('shows the error before a crash, not the events after it, nor the crash of an earlier process', () => {
    const log = join(work, 'osd.log')
    const start = '2027-01-01 7f  0 ceph version 16.2.15 (0) pacific (stable), process ceph-osd, pid 1'
    const cause = ['2027-01-01 7f -1 allocation failed', 'a.cc: 28: ceph_abort_msg("error")']
    const crash = [start, ...cause, ...Array<string>(10_000).fill('   -1> an earlier event')]
    writeFileSync(log, crash.join('\n'))
    assert.deepEqual(exitLogLines(log).slice(0, 2), cause)
    writeFileSync(log, [...crash, start, 'no key'].join('\n'))
    assert.deepEqual(exitLogLines(log), [start, 'no key'])
  })
})
