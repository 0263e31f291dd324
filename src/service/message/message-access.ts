/**
 * For every message: who may send it to a monitor, which capability it needs, and which service handles it. A message
 * from another sender, or without the capability, is dropped before it is handled (monitor/client/request/dispatch.ts).
 *
 * Differs (refuses): some messages that Ceph 16.2.15 accepts without a capability require one, and an OSD cannot send messages in the
 * name of another OSD.
 * Source: ceph src/mon/Monitor.cc dispatch_op, and the preprocess_… function of each message.
 */
import type { EntityName } from '#ceph/codec/type/entity-name.ts'
import type { Message } from '#ceph/message/message.ts'
import type { RequiredCap, Request, ServiceName } from '../contract.ts'
import { isSessionCapable, READ_MON } from './access.ts'

export interface MessageRule {
  /**
   * The allowed sender: any authenticated peer; a peer monitor, authenticated with the monitors' shared key; a daemon of that type, under
   * its own name; or the active manager, over the connection that this monitor has opened to it.
   */
  readonly from: 'anybody' | 'mon' | 'osd' | 'mds' | 'mgr' | 'active mgr'
  /** The required capability. Absent for messages that need none, and for messages that are checked by their content. */
  readonly needs?: RequiredCap
  /** The part of the message whose caps are checked later, instead of `needs`. That check also sends the error reply. */
  readonly checkedBy?: 'each subscription' | 'the command' | 'the operation'
  /** The entity that the message is about; the sender needs no capability for its own entity. */
  readonly aboutEntity?: (message: Message) => EntityName | undefined
  /** The service that handles the message; absent for messages that the monitor handles itself. */
  readonly service?: ServiceName
  /** It changes nothing for its sender, so it may overtake that sender's other messages; see monitor/client/request/order.ts. */
  readonly isUnordered?: true
}

const need = (service: string, perms: string): RequiredCap => ({ service, perms })

const FROM_ANYBODY: MessageRule = { from: 'anybody' }
const FROM_MON: MessageRule = { from: 'mon' }
const FROM_OSD: MessageRule = { from: 'osd', needs: need('osd', 'x'), service: 'osdmap' }
const FROM_MDS: MessageRule = { from: 'mds', needs: need('mds', 'x'), service: 'mdsmap' }
const FROM_ACTIVE_MGR: MessageRule = { from: 'active mgr' }
const READ_PG: MessageRule = {
  from: 'anybody',
  needs: need('pg', 'r'),
  service: 'mgrstat',
  isUnordered: true,
}
const READ_OSD: MessageRule = { ...READ_PG, needs: need('osd', 'r'), service: 'osdmap' }

/** The rule for each accepted message type. Types that are not listed here are only sent by a monitor, never accepted. */
const RULES = {
  MPing: FROM_ANYBODY,
  MMonGetMap: FROM_ANYBODY,
  MAuth: { from: 'anybody', service: 'auth', isUnordered: true },
  MMonSubscribe: { from: 'anybody', checkedBy: 'each subscription' },
  MMonCommand: { from: 'anybody', checkedBy: 'the command' },
  MCommand: { from: 'anybody', checkedBy: 'the command' },
  MPoolOp: { from: 'anybody', checkedBy: 'the operation', service: 'osdmap' },

  MMonGetVersion: { from: 'anybody', needs: READ_MON },
  MGetConfig: {
    from: 'anybody',
    needs: READ_MON,
    aboutEntity: (m) => (m._tag === 'MGetConfig' ? m.name : undefined),
    service: 'config',
    isUnordered: true,
  },
  MMonGetOSDMap: READ_OSD,
  MMonGetPurgedSnaps: READ_OSD,
  MStatfs: READ_PG,
  MGetPoolStats: READ_PG,
  MLog: { from: 'anybody', needs: need('log', 'w'), service: 'logm' },
  MRemoveSnaps: {
    from: 'anybody',
    needs: { service: 'osd', perms: 'rw', command: 'osd pool rmsnap' },
    service: 'osdmap',
  },

  MOSDBoot: FROM_OSD,
  MOSDAlive: FROM_OSD,
  MOSDBeacon: FROM_OSD,
  MOSDFull: FROM_OSD,
  MOSDFailure: FROM_OSD,
  MOSDMarkMeDown: FROM_OSD,
  MOSDMarkMeDead: FROM_OSD,
  MOSDPGTemp: FROM_OSD,
  MOSDPGCreated: FROM_OSD,
  MOSDPGReadyToMerge: FROM_OSD,
  MMDSBeacon: FROM_MDS,
  MMDSLoadTargets: FROM_MDS,
  MMgrBeacon: { from: 'mgr', needs: need('mgr', 'x'), service: 'mgr' },
  MMonMgrReport: { from: 'mgr', needs: need('mgr', 'x'), service: 'mgrstat' },
  // nvmeofgw/report.ts also requires the capability to blocklist.
  MNVMeofGwBeacon: { from: 'anybody', needs: READ_MON, service: 'nvmeofgw' },

  MMgrConfigure: FROM_ACTIVE_MGR,
  MMgrCommandReply: FROM_ACTIVE_MGR,
  MCommandReply: FROM_ACTIVE_MGR,

  MMonGlobalID: { from: 'mon', service: 'auth' },
  MMonUsedPendingKeys: { from: 'mon', service: 'auth' },
  MMonJoin: { from: 'mon', needs: need('mon', 'wx'), service: 'monmap' },
  MMonHealthChecks: { from: 'mon', service: 'health' },
  MMonProbe: FROM_MON,
  MMonElection: FROM_MON,
  MMonPaxos: FROM_MON,
  MMonPing: FROM_MON,
  MMonSync: FROM_MON,
  MTimeCheck2: FROM_MON,
  MMonScrub: FROM_MON,
  MForward: FROM_MON,
  MRoute: FROM_MON,
} as const satisfies { readonly [T in Message['_tag']]?: MessageRule }

/** The messages that a monitor receives; message-resend.ts lists when each of them is resent. */
export type ReceivedTag = keyof typeof RULES

export const MESSAGE_RULES: { readonly [T in Message['_tag']]?: MessageRule } = RULES

/** Returns why `request` must not be handled; undefined if it is allowed. */
export const messageRefusal = (rule: MessageRule, { session, message }: Request): string | undefined => {
  // The connection to the active manager has no session, so a message that only that connection may carry is always refused here.
  if (rule.from !== 'anybody' && rule.from !== session.sender.kind)
    return `only ${SENDERS[rule.from]} may send it`
  if (rule.needs === undefined || isSessionCapable(session, rule.needs)) return undefined
  const about = session.identity.keyStatus === 'removed' ? undefined : rule.aboutEntity?.(message)
  return about !== undefined && isSameEntity(about, session.identity.entityName)
    ? undefined
    : `it needs ${rule.needs.service} ${rule.needs.perms}`
}

const SENDERS: Readonly<Record<MessageRule['from'], string>> = {
  anybody: 'anybody',
  mon: 'monitors',
  osd: 'an osd',
  mds: 'an mds',
  mgr: 'an mgr',
  'active mgr': 'the manager that this monitor has connected to',
}

const isSameEntity = (a: EntityName, b: EntityName | undefined): boolean =>
  a.type === b?.type && a.id === b.id
