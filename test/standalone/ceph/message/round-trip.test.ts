import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { generateKey } from '#ceph/auth/crypto-key.ts'
import { indexUsedKeys } from '#ceph/auth/used-key.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { decodeMessage, encodeMessage, type Message } from '#ceph/message/message.ts'
import { MESSAGE_TABLE } from '#ceph/message/table.ts'
import { beaconOf, GROUP, subsystemOf } from '#tools/harness/service/gateways.ts'
import { fixtures } from './fixture.ts'

const FSID = '01234567-89ab-cdef-0123-456789abcdef'
const DATA = Buffer.from('data')
const PG = { pool: 3n, seed: 17 }

// Messages that no recorded stream has. Every field differs from its default.
const VALUES: readonly Message[] = [
  beaconOf(1, { osdEpoch: 2, mapEpoch: 3 }),
  beaconOf(1, { sequence: 4n, subsystems: [{ ...subsystemOf(1), change: 'deleted' }] }),
  { _tag: 'MNVMeofGwMap', epoch: 5, groups: [{ ...GROUP, gateways: [] }] },
  { _tag: 'MMonGetOSDMap', version: 9n, fullFirst: 1, fullLast: 2, incFirst: 3, incLast: 4 },
  { _tag: 'MStatfs', version: 1n, fsid: FSID, pool: 5n },
  { _tag: 'MStatfs', version: 1n, fsid: FSID, pool: undefined },
  {
    _tag: 'MStatfsReply',
    fsid: FSID,
    version: 2n,
    kb: 1n << 40n,
    kbUsed: 3n,
    kbAvail: 4n,
    objectCount: 5n,
  },
  { _tag: 'MMonSubscribeAck', intervalSeconds: 86400, fsid: FSID },
  { _tag: 'MPoolOpReply', version: 7n, fsid: FSID, code: -2, epoch: 12, response: DATA },
  { _tag: 'MPoolOpReply', version: 7n, fsid: FSID, code: 0, epoch: 12, response: undefined },
  { _tag: 'MPoolOp', version: 1n, fsid: FSID, pool: 2, op: 0x22, snapId: 9n, name: 'snap', crushRule: -1 },
  { _tag: 'MGetPoolStats', version: 1n, fsid: FSID, pools: ['b', 'a'] },
  {
    _tag: 'MGetPoolStatsReply',
    version: 1n,
    fsid: FSID,
    poolStats: new Map([['rbd', Buffer.from('070503000000616263', 'hex')]]),
    perPool: true,
  },
  { _tag: 'MGetConfig', name: { type: 8, id: 'admin' }, host: 'h', deviceClass: 'ssd' },
  {
    _tag: 'MMonScrub',
    op: 2,
    version: 44n,
    result: { prefixCrc: new Map([['auth', 0xffffffff]]), prefixKeys: new Map([['auth', 12n]]) },
    keyCount: -1,
    lastKey: ['auth', '17'],
  },
  {
    _tag: 'MMonJoin',
    version: 3n,
    fsid: FSID,
    name: 'd',
    addrs: [entityAddr('msgr2', '127.0.0.1', 3300)],
    crushLoc: new Map([['rack', 'r1']]),
    forceLoc: true,
  },
  {
    _tag: 'MMonUsedPendingKeys',
    version: 3n,
    used: indexUsedKeys([
      { name: { type: 4, id: '0' }, key: generateKey(DATA, 'osd.0', { sec: 5, nsec: 0 }) },
      { name: { type: 8, id: 'admin' }, key: generateKey(DATA, 'admin', { sec: 6, nsec: 7 }) },
    ]),
  },
  { _tag: 'MOSDFull', version: 8n, mapEpoch: 8, state: 0x40 },
  { _tag: 'MMonGetPurgedSnaps', version: 8n, start: 3, last: 8 },
  {
    _tag: 'MMonGetPurgedSnapsReply',
    version: 8n,
    start: 3,
    last: 8,
    purgedSnaps: new Map([[4, new Map([[-1n, [[5n, 2n]]]])]]),
  },
  { _tag: 'MRemoveSnaps', version: 1n, snaps: new Map([[-3, [7n, 6n]]]) },
  {
    _tag: 'MFSMapUser',
    epoch: 4,
    legacyClientFscid: -1,
    filesystems: [{ fscid: 1, name: 'cephfs' }],
  },
  {
    _tag: 'MOSDPGReadyToMerge',
    version: 6n,
    pg: PG,
    sourceVersion: { version: 5n, epoch: 4 },
    targetVersion: { version: 3n, epoch: 2 },
    lastEpochStarted: 9,
    lastEpochClean: 8,
    ready: true,
  },
  { _tag: 'MOSDMarkMeDead', version: 6n, fsid: FSID, targetOsd: 3, epoch: 6 },
  { _tag: 'MMDSLoadTargets', version: 6n, globalId: 4123n, targets: new Set([0, 2]) },
  {
    _tag: 'MMgrOpen',
    daemonName: 'a',
    serviceName: 'mon',
    serviceDaemon: { metadata: new Map([['a', 'b']]), status: new Map([['c', 'd']]) },
    config: DATA,
    configDefaults: Buffer.alloc(0),
  },
  { _tag: 'MMgrConfigure', statsPeriodSeconds: 5, statsThreshold: 5, queries: DATA },
  {
    _tag: 'MMgrReport',
    daemonName: 'a',
    declared: [
      { path: 'mon.num_sessions', description: 'd', nick: 'n', kind: 2, priority: 5, unit: 0 },
      { path: 'paxos.commit', description: 'e', nick: '', kind: 10, priority: 8, unit: 1 },
    ],
    values: DATA,
    undeclared: ['mon.gone'],
    serviceName: 'mon',
    daemonStatus: new Map([['a', 'b']]),
    healthMetrics: [{ type: 0, count: 2, seconds: 31 }],
    config: Buffer.from('config'),
    taskStatus: new Map(),
  },
  {
    _tag: 'MMgrUpdate',
    daemonName: 'a',
    serviceName: 'mon',
    update: { metadata: new Map([['arch', 'x']]), status: new Map() },
  },
  { _tag: 'MMgrClose', daemonName: 'a', serviceName: 'mon' },
  { _tag: 'MMgrCommand', fsid: FSID, cmd: ['{"prefix":"pg stat"}'], data: DATA },
  { _tag: 'MMgrCommandReply', result: -13, text: 'no', data: DATA },
  {
    _tag: 'MMonHealthChecks',
    version: 1n,
    healthChecks: new Map([['MON_DISK_LOW', { severity: 1, summary: 's', detail: ['d'], count: 1n }]]),
  },
]

describe('messages that no recorded stream has', () => {
  for (const message of VALUES)
    it(`${message._tag} is read back as it was written`, () => {
      const decoded = decodeMessage(encodeMessage(message, { tid: 1n }))
      assert.deepEqual(decoded, E.right(message))
    })

  it('cover, together with the recorded ones, every type of message but MMgrBeacon', () => {
    const covered = new Set([
      ...VALUES.map(({ _tag }) => _tag as string),
      ...fixtures().map(({ name }) => name),
    ])
    const missing = MESSAGE_TABLE.map(({ name }) => name).filter((name) => !covered.has(name))
    assert.deepEqual(missing, ['MMgrBeacon'])
  })
})
