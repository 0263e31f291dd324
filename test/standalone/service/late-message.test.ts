/**
 * A late or repeated message changes nothing that it should not. Each message of a daemon or a peon is delivered again, or for the first
 * time, after random later steps. The committed state of all services must stay as it is, except for what EXCEPTIONS lists.
 */
import assert from 'node:assert/strict'
import { sameKey } from '#ceph/auth/crypto-key.ts'
import { pendingKeyOf } from '#ceph/auth/entity-auth.ts'
import { type EntityAddrvec, sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { daemonOf, filesystemOfDaemon } from '#ceph/map/fs-map/fs-map-query.ts'
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import { NO_OSD, osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import type { Message } from '#ceph/message/message.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import type { ServiceStates } from '#service/contract.ts'
import { MESSAGE_RULES } from '#service/message/message-access.ts'
import type { Sent } from '#tools/harness/service/random/all-services.ts'
import { RandomCluster } from '#tools/harness/service/random/cluster.ts'
import { differences, differenceText } from '#tools/harness/service/random/differences.ts'
import { MESSAGES, type SentTag } from '#tools/harness/service/random/messages.ts'

const SEEDS = 12 * Number(process.env['MONCLAVE_FUZZ_FACTOR'] ?? 1)
const STEPS = 250

/** The state before a late message arrives. */
interface Arrival extends ServiceStates {
  readonly isRepeated: boolean
  /** The sender's id if it is an OSD, and whether the osdmap has that OSD at the sender's address. */
  readonly osd: number
  readonly isKnown: boolean
  readonly isUp: boolean
}

const isAt = ({ osdmap }: ServiceStates, osd: number, addrs: EntityAddrvec): boolean =>
  sameAddrvec(unpackAddrs((osdmap.map.osds[osd] ?? NO_OSD).clientAddrs), addrs)

const infoOf = ({ osdmap }: ServiceStates, osd: number) => (osdmap.map.osds[osd] ?? NO_OSD).info

/** Beginnings of paths; `*` stands for one name. */
type Paths = readonly string[]

const when = (condition: boolean, ...paths: Paths): Paths => (condition ? paths : [])

/** What each commit may change: versions, times, and the fields that describe only one epoch. */
const ALWAYS: Paths = [
  '*.lastCommitted',
  '*.map.epoch',
  'osdmap.map.modified',
  'osdmap.creatingPgs.lastScanEpoch',
  'osdmap.map.newRemovedSnaps',
  'osdmap.map.newPurgedSnaps',
]
const POOL_FLAGS: Paths = ['osdmap.map.pools.*.flags', 'osdmap.map.pools.*.lastChange']
const PLACEMENT: Paths = [
  'osdmap.map.pgTemp',
  'osdmap.map.lastUpChange',
  'osdmap.creatingPgs.pgs.*.*',
  ...POOL_FLAGS,
]
const BLOCKLIST = 'osdmap.map.blocklist'

const down = (osd: number): Paths => [
  ...['state', 'info.downAt', 'xinfo.downStamp', 'xinfo.deadEpoch'].map(
    (field) => `osdmap.map.osds.${osd}.${field}`,
  ),
  ...PLACEMENT,
]

/** What a late message may change: only what it is about, and only while nothing shows that it is outdated. */
const EXCEPTIONS: { readonly [T in SentTag]: (m: Extract<Message, { _tag: T }>, at: Arrival) => Paths } = {
  // As in Ceph, the boot of an earlier process cannot be told from that of a new process with an old map.
  MOSDBoot: (m, at) => [
    ...when(at.isUp && m.version >= infoOf(at, at.osd).upFrom, `osdmap.map.osds.${at.osd}.info.upThru`),
    ...when(
      m.superblock.osdFsid === at.osdmap.map.osds[at.osd]?.uuid &&
        (!at.isKnown || (!at.isUp && m.version >= infoOf(at, at.osd).upFrom)),
      ...[`osdmap.map.osds.${at.osd}`, 'osdmap.map.lastInChange', ...PLACEMENT],
    ),
  ],
  MOSDAlive: (m, at) =>
    when(at.isUp && infoOf(at, at.osd).upThru < m.want, `osdmap.map.osds.${at.osd}.info.upThru`),
  MOSDBeacon: (m, { isUp, osd, osdmap }) =>
    when(
      isUp && m.lastPurgedSnapsScrub.sec >= (osdmap.map.osds[osd] ?? NO_OSD).xinfo.lastPurgedSnapsScrub.sec,
      `osdmap.map.osds.${osd}.xinfo.lastPurgedSnapsScrub`,
    ),
  // A new process reports this before it boots.
  MOSDFull: (m, at) =>
    when(
      at.isKnown || m.version >= infoOf(at, at.osd).upFrom,
      `osdmap.map.osds.${at.osd}.state`,
      ...POOL_FLAGS,
    ),
  MOSDFailure: (m, at) =>
    when(
      at.isUp &&
        (m.flags & OSD_FAILURE.FAILED) !== 0 &&
        isAt(at, m.targetOsd, m.targetAddrs) &&
        infoOf(at, m.targetOsd).upFrom <= m.epoch,
      ...down(m.targetOsd),
    ),
  MOSDMarkMeDown: (_m, { isUp, osd }) => when(isUp, ...down(osd)),
  // As in Ceph. An epoch before the OSD's last boot does not make it count as dead.
  MOSDMarkMeDead: (_m, { osd, osdmap }) =>
    when(!osdIsUp(osdmap.map, osd), `osdmap.map.osds.${osd}.xinfo.deadEpoch`),
  MOSDPGTemp: (m, at) =>
    m.pgTemp.flatMap(([pg]) =>
      when(
        at.isUp && (m.forced || placementOf(at.osdmap.map, pgKey(pg)).actingPrimary === at.osd),
        ...[`osdmap.map.pgTemp.${pgKey(pg)}`, `osdmap.creatingPgs.pgs.${pgKey(pg)}.*`],
        ...when(infoOf(at, at.osd).upThru < m.mapEpoch, `osdmap.map.osds.${at.osd}.info.upThru`),
      ),
    ),
  MOSDPGCreated: ({ pg }, { isUp }) =>
    when(
      isUp,
      `osdmap.creatingPgs.pgs.${pgKey(pg)}`,
      `osdmap.map.pools.${pg.pool}.flags`,
      `osdmap.map.pools.${pg.pool}.lastChange`,
    ),
  MOSDPGReadyToMerge: ({ pg }, { osdmap }) => {
    const pool = osdmap.map.pools.get(pg.pool)
    return when(
      pool?.pgNum === pg.seed + 1 && pool.pgNumPending === pg.seed,
      `osdmap.map.pools.${pg.pool}`,
      `osdmap.map.pgTemp.${pgKey(pg)}`,
    )
  },
  MMDSBeacon: (m, { mdsmap: { map } }) => {
    const info = daemonOf(map, m.globalId)
    // As in Ceph, the first beacon of an earlier process replaces the daemon of that name.
    if (info === undefined) return when(m.state === MDS_STATE.BOOT, 'mdsmap', BLOCKLIST)
    const epoch = filesystemOfDaemon(map, m.globalId)?.mdsMap.epoch ?? map.standbyEpochs.get(m.globalId)
    return when(
      m.state === MDS_STATE.DNE || (m.seq >= info.stateSeq && Number(m.version) === epoch),
      'mdsmap',
      BLOCKLIST,
    )
  },
  MMDSLoadTargets: (m) => [
    `mdsmap.map.filesystems.*.mdsMap.mdsInfo.${m.globalId}.exportTargets`,
    ...['epoch', 'modified'].map((field) => `mdsmap.map.filesystems.*.mdsMap.${field}`),
    'mdsmap.map.btime',
  ],
  MRemoveSnaps: (m, { isRepeated }) =>
    [...m.snaps.keys()].flatMap((pool) =>
      when(!isRepeated, `osdmap.map.pools.${pool}`, `osdmap.map.removedSnapsQueue.${pool}`),
    ),
  // As in Ceph, a beacon from before a manager's activation replaces the manager of that name.
  MMgrBeacon: (m, { mgr: { map } }) =>
    m.gid === map.activeGid
      ? ['mgr.map.available', 'mgr.map.activeAddrs', 'mgr.map.clients', 'mgr.inactiveSinceMs']
      : when(!m.available, 'mgr', ...when(m.name === map.activeName, BLOCKLIST)),
  MMonMgrReport: (m, { mgr }) => when(m.gid === mgr.map.activeGid, 'mgrstat'),
  // Gateways without sequence numbers are believed. MonNvmeof.tla checks what follows from that.
  MNVMeofGwBeacon: () => ['nvmeofgw', BLOCKLIST],
  MLog: (_m, { isRepeated }) => when(!isRepeated, 'logm'),
  MMonGlobalID: () => ['auth.maxGlobalId', 'auth.keys.version'],
  MMonUsedPendingKeys: ({ used }, { auth }) =>
    [...used].flatMap(([name, { key }]) => {
      const entry = auth.keys.secrets.get(name)
      const pending = entry && pendingKeyOf(entry.auth)
      return when(
        pending !== undefined && sameKey(pending, key),
        `auth.keys.secrets.${name}`,
        'auth.keys.version',
      )
    }),
  MMonHealthChecks: () => ['health.quorumChecks', 'health.leaderChecks'],
  // As in Ceph, also after the monitor was removed.
  MMonJoin: (m, { monmap }) => when(!monmap.map.mons.has(m.name), 'monmap.map'),
}

const allowedPaths = ({ message, session }: Sent, services: ServiceStates, isRepeated: boolean): Paths => {
  const osd = session.sender.kind === 'osd' ? session.sender.id : -1
  const isKnown = isAt(services, osd, session.addrs)
  const arrival = {
    ...services,
    isRepeated,
    osd,
    isKnown,
    isUp: isKnown && osdIsUp(services.osdmap.map, osd),
  }
  // The cast is safe: the message was made by MESSAGES, and gets the entry of its own tag.
  const exception = EXCEPTIONS[message._tag as SentTag] as (m: Message, at: Arrival) => Paths
  return [...ALWAYS, ...exception(message, arrival)]
}

const isBelow = (path: string, start: string): boolean => {
  const names = path.split('.')
  return start.split('.').every((name, at) => at < names.length && (name === '*' || name === names[at]))
}

describe('a late or repeated message', () => {
  const effective = new Set<string>()

  for (let seed = 1; seed <= SEEDS; seed++)
    it(`changes only what it is about, and only while it is current: seed ${seed}`, () => {
      const cluster = new RandomCluster(seed)
      const { random } = cluster
      const made: Sent[] = []
      const delivered = new Set<Sent>()
      const deliver = (sent: Sent): void => {
        const before = cluster.services
        cluster.deliver(sent)
        const changes = differences(before, cluster.services)
        if (changes.some(({ path }) => !ALWAYS.some((start) => isBelow(path, start))))
          effective.add(sent.message._tag)
        const allowed = allowedPaths(sent, before, delivered.has(sent))
        const wrong = changes.filter(({ path }) => !allowed.some((start) => isBelow(path, start)))
        if (wrong.length > 0)
          assert.fail(
            [
              ...cluster.steps.slice(-15),
              `${sent.message._tag} has changed`,
              ...wrong.map(differenceText),
            ].join('\n'),
          )
        delivered.add(sent)
      }
      for (let step = 0; step < STEPS; step++) {
        const sent = cluster.step()
        if (sent !== undefined) made.push(sent)
        if (sent !== undefined && random.chance(0.9)) deliver(sent)
        // Recent messages, whose subjects have changed little, and older ones.
        for (const age of [10, 50, made.length]) if (made.length > 0) deliver(random.pick(made.slice(-age)))
      }
    })

  it('is tried for each message that a daemon or a peon sends to a service, and each has an effect in some run', () => {
    const tags = Object.entries(MESSAGE_RULES).flatMap(([tag, { from, service }]) =>
      service !== undefined && from !== 'anybody' ? [tag] : [],
    )
    assert.deepEqual(
      [...new Set([...tags, ...Object.keys(MESSAGES)])].filter((tag) => !effective.has(tag)),
      [],
    )
  })
})
