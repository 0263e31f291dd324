/**
 * Who sent a request. That is decided once, where a connection opens or a forwarded request arrives, from the key that the peer has
 * proved and from what it claims to be.
 */
import type { AuthIdentity } from '../auth/contract.ts'
import { ALLOW_ALL } from '../auth/cap/mon-cap.ts'
import { MON_ENTITY } from '../auth/key-server.ts'
import type { EntityAddr, EntityAddrvec } from '../codec/type/entity-addr.ts'
import {
  ENTITY_TYPE,
  type EntityName,
  type EntityNumber,
  printEntityName,
} from '../codec/type/entity-name.ts'

/** A daemon has the key of that daemon and presents itself as that daemon. Everybody else is a client, whatever the key. */
type Sender =
  | { readonly kind: 'client' }
  | { readonly kind: 'mon'; readonly rank: number }
  | { readonly kind: 'osd'; readonly id: number }
  | { readonly kind: 'mds' | 'mgr'; readonly name: string }

declare const claim: unique symbol

/** The type and number that a peer has stated, which can be any. The type has no fields, so that no decision can read them. */
interface Claim {
  readonly [claim]: true
}

// A Claim is an EntityNumber at run time, and only these two functions convert between them.
export const claimOf = ({ type, num }: EntityNumber): Claim => ({ type, num }) as unknown as Claim

/** Only for output and for MForward. */
export const claimToShow = (claimed: Claim): EntityNumber => claimed as unknown as EntityNumber

interface SessionIdentity extends Omit<AuthIdentity, 'entityName'> {
  /** Undefined when a peon of Ceph has omitted it; see monitor/request/forwarded-sender.ts. Such a sender is a client. */
  readonly entityName: EntityName | undefined
}

/** The client that sent a request. A forwarded request has the session of the original client, not of the peon. */
export interface Session {
  /** Unique within this monitor while it runs. */
  readonly id: number
  readonly sender: Sender
  readonly claimed: Claim
  readonly identity: SessionIdentity
  /** The addresses that the peer says are its own. */
  readonly addrs: EntityAddrvec
  readonly socketAddr: EntityAddr
  readonly features: bigint
  /** The host name that the peer reported; empty or absent until then. */
  readonly hostname?: string
  /** True for a session that exists only because a peon forwarded a request. */
  readonly isRouted: boolean
}

/** A monitor has proved that it has the monitors' shared key: it may do everything. */
export const MON_IDENTITY: AuthIdentity = {
  entityName: MON_ENTITY,
  globalId: 0n,
  globalIdStatus: 'NONE',
  caps: ALLOW_ALL,
}

/** Who a peer is that has proved the key of `name`. */
const senderOf = ({ type, num }: EntityNumber, name: EntityName): Sender => {
  if (name.type === type) {
    // All monitors share one key, and are trusted with their rank.
    if (type === ENTITY_TYPE.mon && name.id === '') return { kind: 'mon', rank: Number(num) }
    if (type === ENTITY_TYPE.osd && name.id === num.toString()) return { kind: 'osd', id: Number(num) }
    if (type === ENTITY_TYPE.mds) return { kind: 'mds', name: name.id }
    if (type === ENTITY_TYPE.mgr) return { kind: 'mgr', name: name.id }
  }
  return { kind: 'client' }
}

/** The fields of a session that say who a peer is that has logged in. */
export const identified = <I extends AuthIdentity>(
  claimed: EntityNumber,
  identity: I,
): Pick<Session, 'sender' | 'claimed'> & { readonly identity: I } => ({
  sender: senderOf(claimed, identity.entityName),
  claimed: claimOf(claimed),
  identity,
})

/** The name of an MDS or a manager; undefined for other senders. */
export const daemonNameOf = ({ sender }: Session): string | undefined =>
  sender.kind === 'mds' || sender.kind === 'mgr' ? sender.name : undefined

/** How Ceph encodes an unknown name. */
export const NO_NAME: EntityName = { type: 0, id: '' }

/** `client.admin`, for logs. */
export const printSender = ({ identity: { entityName } }: Session): string =>
  entityName === undefined ? '(unknown name)' : printEntityName(entityName)
