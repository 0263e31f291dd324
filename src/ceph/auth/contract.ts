/**
 * The interface between the messenger's handshake and the authentication code. Both sides are pure: the
 * messenger passes in the payloads of AUTH_* frames and receives payloads and keys.
 */
import type * as E from 'fp-ts/lib/Either.js'
import { ENTITY_TYPE, type EntityName } from '../codec/type/entity-name.ts'
import type { MonCap } from './cap/mon-cap.ts'
import type { EntityAuth } from './entity-auth.ts'

/** Methods: none 1, cephx 2. Modes: crc 1, secure 2. Source: ceph src/include/ceph_fs.h CEPH_AUTH_*, CEPH_CON_MODE_*. */
export const AUTH_METHOD = { none: 1, cephx: 2 } as const
export const CON_MODE = { crc: 1, secure: 2 } as const
/** The mode of a msgr v1 (legacy) connection; that protocol has no connection modes. */
export const NO_CON_MODE = 0

/** How a session got its global id. Source: ceph src/auth/Auth.h global_id_status_t. */
export type GlobalIdStatus =
  | 'NONE'
  | 'NEW_PENDING'
  | 'NEW_OK'
  | 'NEW_NOT_EXPOSED'
  | 'RECLAIM_PENDING'
  | 'RECLAIM_OK'
  | 'RECLAIM_INSECURE'

/** The authenticated peer, known once AUTH_DONE is sent. */
export interface AuthIdentity {
  readonly entityName: EntityName
  readonly globalId: bigint
  readonly globalIdStatus: GlobalIdStatus
  /** Set for a client without a key that has brought its global id from an earlier session; Ceph's status does not show that. */
  readonly hasClaimedId?: true
  /** The challenge that cephx sent; a client that renews its auth ticket on this connection reuses the challenge for its proof. */
  readonly serverChallenge?: bigint
  /** The proven key, with the entity's last capabilities while it had that key. Absent when no entity key was required. */
  readonly proved?: EntityAuth
  /** The entity's monitor capability; for a peer monitor, it allows everything. */
  readonly caps: MonCap
  /** The capability at the login, once the entity has changed; see monitor/client/session/key-change.ts. */
  readonly loginCaps?: MonCap
  /** Set while the entity does not have the proven key. `removed` remains if the name gets another key. */
  readonly keyStatus?: 'replaced' | 'removed' | undefined
}

/**
 * Returns the entity type that determines a connection's mode and limits. A peer may claim any type when it connects; the claim counts only
 * if its entity name has the same type. Otherwise the peer is treated as a client.
 */
export const provenType = (claimed: number, name: EntityName | undefined): number =>
  name?.type === claimed ? claimed : ENTITY_TYPE.client

/** The server's reply to an AUTH_REQUEST or AUTH_REQUEST_MORE payload. */
export type AuthReply =
  | { readonly _tag: 'AuthReplyMore'; readonly payload: Buffer }
  | {
      readonly _tag: 'AuthDone'
      readonly globalId: bigint
      readonly mode: number
      readonly payload: Buffer
      /** Key of AUTH_SIGNATURE; undefined with method none, whose signatures are zeros. */
      readonly sessionKey: Buffer | undefined
      /** 64 bytes in secure mode, empty in crc mode. */
      readonly connectionSecret: Buffer
      readonly identity: AuthIdentity
    }
  /** Authentication is refused; `result` is a negative errno. */
  | {
      readonly _tag: 'AuthBadMethod'
      readonly method: number
      readonly result: number
      readonly allowedMethods: readonly number[]
      readonly allowedModes: readonly number[]
    }
  /** Close the socket without sending a frame. */
  | { readonly _tag: 'AuthDrop'; readonly reason: string }

/** Why authentication failed, as seen by the client side. */
export type AuthFailure =
  | { readonly _tag: 'AuthRefused'; readonly result: number; readonly method: number }
  | { readonly _tag: 'AuthMalformed'; readonly what: string }

export interface AuthSecrets {
  readonly globalId: bigint
  readonly sessionKey: Buffer | undefined
  readonly connectionSecret: Buffer
}

/** The client side of one handshake, as an immutable value: handling a reply returns the `AuthClient` for the next round. */
export interface AuthClient {
  /** Content of the AUTH_REQUEST frame. */
  readonly request: { readonly method: number; readonly modes: readonly number[]; readonly payload: Buffer }
  /** The client of another method, for a peer that refuses this one. */
  readonly fallback?: AuthClient | undefined
  /** Handles an AUTH_REPLY_MORE: returns the payload of AUTH_REQUEST_MORE, and the client for the next reply. */
  readonly more: (
    payload: Buffer,
  ) => E.Either<AuthFailure, { readonly payload: Buffer; readonly next: AuthClient }>
  readonly done: (done: {
    readonly globalId: bigint
    readonly mode: number
    readonly payload: Buffer
  }) => E.Either<AuthFailure, AuthSecrets>
}
