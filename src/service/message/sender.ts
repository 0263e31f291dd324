/**
 * Identifies the sender of a request. The sender is determined once, when a connection opens or a forwarded request arrives, from the
 * peer's authenticated entity name and from the type and number that the peer claims.
 */
import { ALLOW_ALL } from '#ceph/auth/cap/mon-cap.ts'
import type { AuthIdentity } from '#ceph/auth/contract.ts'
import { MON_ENTITY } from '#ceph/auth/key-server.ts'
import type { EntityAddr, EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import {
  ENTITY_TYPE,
  type EntityName,
  type EntityNumber,
  printEntityName,
} from '#ceph/codec/type/entity-name.ts'

/**
 * A peer counts as a daemon only if it both authenticates with that daemon's key and claims to be that daemon. Any other peer is a client.
 */
type Sender =
  | { readonly kind: 'client' }
  | { readonly kind: 'mon'; readonly rank: number }
  | { readonly kind: 'osd'; readonly id: number }
  | { readonly kind: 'mds' | 'mgr'; readonly name: string }

declare const claim: unique symbol

/** The entity type and number that a peer claims, unverified. This type is opaque, so that no decision can be based on the claim. */
interface Claim {
  readonly [claim]: true
}

// A Claim is an EntityNumber at run time, and only these two functions convert between them.
export const claimOf = ({ type, num }: EntityNumber): Claim => ({ type, num }) as unknown as Claim

/** Unwraps a claim. Use the result only for display and in MForward. */
export const claimToShow = (claimed: Claim): EntityNumber => claimed as unknown as EntityNumber

interface SessionIdentity extends Omit<AuthIdentity, 'entityName'> {
  /** Undefined when a `ceph-mon` peon has omitted the name; see monitor/client/request/forwarded-sender.ts. Such a sender is a client. */
  readonly entityName: EntityName | undefined
}

/** The client that sent a request. A forwarded request has the session of the original client, not of the peon. */
export interface Session {
  /** Unique within this monitor while it runs. */
  readonly id: number
  readonly sender: Sender
  readonly claimed: Claim
  readonly identity: SessionIdentity
  /** The addresses that the peer advertises. */
  readonly addrs: EntityAddrvec
  readonly socketAddr: EntityAddr
  readonly features: bigint
  /** The host name that the peer reported; empty or absent until the peer reports it. */
  readonly hostname?: string
  /** True for a session that exists only because a peon forwarded a request. */
  readonly isRouted: boolean
}

/** The identity of a peer that has authenticated with the monitors' shared key. It has all capabilities. */
export const MON_IDENTITY: AuthIdentity = {
  entityName: MON_ENTITY,
  globalId: 0n,
  globalIdStatus: 'NONE',
  caps: ALLOW_ALL,
}

/** Classifies a peer that has authenticated as `name`. */
const classifySender = ({ type, num }: EntityNumber, name: EntityName): Sender => {
  if (name.type === type) {
    // All monitors share one key, and are trusted with their rank.
    if (type === ENTITY_TYPE.mon && name.id === '') return { kind: 'mon', rank: Number(num) }
    if (type === ENTITY_TYPE.osd && name.id === num.toString()) return { kind: 'osd', id: Number(num) }
    if (type === ENTITY_TYPE.mds) return { kind: 'mds', name: name.id }
    if (type === ENTITY_TYPE.mgr) return { kind: 'mgr', name: name.id }
  }
  return { kind: 'client' }
}

/** Returns the session fields that identify an authenticated peer. */
export const senderFieldsOf = <I extends AuthIdentity>(
  claimed: EntityNumber,
  identity: I,
): Pick<Session, 'sender' | 'claimed'> & { readonly identity: I } => ({
  sender: classifySender(claimed, identity.entityName),
  claimed: claimOf(claimed),
  identity,
})

/** Returns the name of an MDS or a manager; undefined for other senders. */
export const daemonNameOf = ({ sender }: Session): string | undefined =>
  sender.kind === 'mds' || sender.kind === 'mgr' ? sender.name : undefined

/** How Ceph encodes an unknown name. */
export const NO_NAME: EntityName = { type: 0, id: '' }

/** Formats the sender's entity name for logs, such as `client.admin`. */
export const printSender = ({ identity: { entityName } }: Session): string =>
  entityName === undefined ? '(unknown name)' : printEntityName(entityName)
