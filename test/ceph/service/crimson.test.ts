/** The flags and rules for crimson OSDs: the same commands and boot messages go to Ceph 20's monitor and to ours. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { parseCryptoKey } from '#ceph/auth/crypto-key.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { FEATURES_20 } from '#ceph/codec/type/feature.ts'
import { decodeOsdMap, osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { Link } from '#tools/differential/gateway/link.ts'
import { NOTHING, Session } from '#tools/differential/session.ts'
import { SETTINGS } from '#tools/differential/side.ts'
import { decoded } from '#tools/harness/decoded.ts'
import { type CephRelease, cephReleases } from '#tools/harness/real/ceph-release.ts'
import { type MonitorProgram, monmapMaker, startQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { addrOf, bootOf, UUID } from '#tools/harness/service/osds.ts'
import { firstPort } from '../support/ports.ts'

const PORT = firstPort(import.meta.filename)
const ALLOW = { prefix: 'osd set-allow-crimson', yes_i_really_mean_it: true }
const CREATE = { prefix: 'osd pool create', pool: 'new' }
const option = (name: string, value: string) => ({ prefix: 'config set', who: 'mon', name, value })
const set = (name: string, val: string) => ({ prefix: 'osd pool set', pool: 'new', var: name, val })

const STEPS = [
  { prefix: 'osd create', uuid: UUID },
  { prefix: 'osd pool create', pool: 'old' },
  option('osd_pool_default_crimson', 'true'),
  ALLOW,
  CREATE,
  'boot',
  option('enable_experimental_unrecoverable_data_corrupting_features', 'other, crimson'),
  { prefix: ALLOW.prefix },
  ALLOW,
  ALLOW,
  'boot',
  { ...CREATE, autoscale_mode: 'warn' },
  CREATE,
  ...[set('nopgchange', 'false'), set('nopgchange', 'true'), set('pg_num', '8'), set('pg_num_actual', '8')],
  { prefix: 'osd tier add', pool: 'old', tierpool: 'new' },
  { prefix: 'osd tier add', pool: 'new', tierpool: 'old' },
] as const

const boot = async (link: Link): Promise<string> => {
  const osdmap = async () => decoded(decodeOsdMap, (await link.command({ prefix: 'osd getmap' })).data)
  const { data } = await link.command({
    prefix: 'auth get-or-create-key',
    entity: 'osd.0',
    caps: ['mon', 'allow *'],
  })
  const { fsid } = await osdmap()
  const osd = new Session([entityAddr('msgr2', '127.0.0.1', PORT)], {
    entityName: { type: ENTITY_TYPE.osd, id: '0' },
    key: expectDefined(parseCryptoKey(data.toString().trim()), 'a key'),
    features: FEATURES_20,
    daemon: { num: 0n, addrs: [addrOf(0, 0)] },
  })
  osd.send({
    ...bootOf(0, { clusterFsid: fsid }),
    osdFeatures: FEATURES_20,
    metadata: new Map([['osd_type', 'crimson']]),
  })
  // The replies to these writes follow the commit of the boot.
  for (const val of ['1', '2'])
    await osd.ask({
      _tag: 'MMonCommand',
      version: 0n,
      fsid,
      cmd: [JSON.stringify({ prefix: 'config-key set', key: 'barrier', val })],
      data: NOTHING,
    })
  await osd.close()
  return osdIsUp(await osdmap(), 0) ? 'up' : 'down'
}

const transcript = async (ceph: CephRelease, program: MonitorProgram): Promise<readonly string[]> => {
  const cluster = startQuorum(PORT, [program], SETTINGS, 'v2', monmapMaker(ceph))
  let link: Link | undefined
  try {
    link = await Link.open(cluster, 'a')
    const lines: string[] = []
    for (const step of STEPS)
      lines.push(
        step === 'boot'
          ? await boot(link)
          : await link
              .command(step)
              .then(({ code, text }) => `${step.prefix}: ${code < 0 ? `${code} ${text}` : 'done'}`),
      )
    const { data: bytes } = await link.command({ prefix: 'osd getmap' })
    assert.deepEqual(osdMapBytes(decoded(decodeOsdMap, bytes)), bytes)
    const dump = (await link.command({ prefix: 'osd dump' })).data.toString()
    return [...lines, ...(dump.replace(/ last_change \d+| read_balance.*/g, '').match(/.*crimson.*/g) ?? [])]
  } finally {
    await link?.close()
    cluster.stop()
  }
}

for (const ceph of cephReleases().filter(({ version }) => version.startsWith('20.')))
  it(`crimson OSDs and their pools get the replies of ${ceph.version}`, async () => {
    const theirs = await transcript(ceph, ceph.programs)
    assert.deepEqual(
      theirs.filter((line) => /^(up|down|allow_crimson=true)$/.test(line)),
      ['down', 'up', 'allow_crimson=true'],
    )
    assert.deepEqual(await transcript(ceph, 'ours'), theirs)
  })
