/**
 * The parsed values of the options that determine how peers authenticate.
 *
 * Source: ceph src/auth/AuthRegistry.cc; the defaults are those of Ceph 16.2.15.
 */
import { CRYPTO_TYPE } from '../codec/type/crypto-type.ts'
import { ENTITY_TYPE } from '../codec/type/entity-name.ts'
import { AUTH_METHOD, CON_MODE } from './contract.ts'

export interface AuthOptions {
  /** Methods between daemons, in the order configured: auth_cluster_required. */
  readonly clusterMethods: readonly number[]
  /** Methods that a daemon accepts from clients: auth_service_required. */
  readonly serviceMethods: readonly number[]
  /** Methods that we accept as a client: auth_client_required. */
  readonly clientMethods: readonly number[]
  /** Connection modes with monitors and managers: ms_mon_cluster_mode. */
  readonly monClusterModes: readonly number[]
  /** Connection modes with all other peers: ms_mon_service_mode. */
  readonly monServiceModes: readonly number[]
  /** auth_mon_ticket_ttl. */
  readonly monTicketTtlSeconds: number
  /** auth_service_ticket_ttl. */
  readonly serviceTicketTtlSeconds: number
  /** auth_allow_insecure_global_id_reclaim. */
  readonly allowInsecureGlobalIdReclaim: boolean
  /** Whether daemons, and whether clients, need the feature CEPHX_V2 for cephx: the options cephx_*require_version. */
  readonly needsCephxV2: { readonly cluster: boolean; readonly service: boolean }
  /** The cipher types (CRYPTO_TYPE) that an entity's key may have in order to log in. */
  readonly loginCiphers: ReadonlySet<number>
  /** The cipher type of new rotating keys. */
  readonly serviceCipher: number
  /** Whether the auth database may include the shared key `mon.`; otherwise that key is only in the monitors' keyring files. */
  readonly isMonKeyCommitted: boolean
}

export const DEFAULT_AUTH_OPTIONS: AuthOptions = {
  clusterMethods: [AUTH_METHOD.cephx],
  serviceMethods: [AUTH_METHOD.cephx],
  clientMethods: [AUTH_METHOD.cephx, AUTH_METHOD.none],
  monClusterModes: [CON_MODE.secure, CON_MODE.crc],
  monServiceModes: [CON_MODE.secure, CON_MODE.crc],
  monTicketTtlSeconds: 72 * 3600,
  serviceTicketTtlSeconds: 3600,
  allowInsecureGlobalIdReclaim: true,
  needsCephxV2: { cluster: true, service: true },
  loginCiphers: new Set([CRYPTO_TYPE.aes]),
  serviceCipher: CRYPTO_TYPE.aes,
  isMonKeyCommitted: false,
}

const METHODS: ReadonlyMap<string, number> = new Map(Object.entries(AUTH_METHOD))
const MODES: ReadonlyMap<string, number> = new Map(Object.entries(CON_MODE))

const splitList = (text: string): readonly string[] => text.split(/[;,= \t]+/).filter((word) => word !== '')

const parseNameList = (names: ReadonlyMap<string, number>, text: string): readonly number[] =>
  splitList(text).flatMap((word) => names.get(word) ?? [])

/** Parses a list such as `cephx, none` into method numbers; unknown names, and `gss`, which is not supported, are left out. */
export const parseAuthMethods = (text: string): readonly number[] => parseNameList(METHODS, text)

/** Returns the name of a mode, such as `secure`; the number itself for an unknown mode. */
export const printConMode = (mode: number): string =>
  Object.entries(CON_MODE).find(([, number]) => number === mode)?.[0] ?? String(mode)

/** Parses a list such as `secure crc` into connection modes; unknown names are left out. */
export const parseConModes = (text: string): readonly number[] => parseNameList(MODES, text)

const CLUSTER_TYPES: readonly number[] = [ENTITY_TYPE.mon, ENTITY_TYPE.osd, ENTITY_TYPE.mds, ENTITY_TYPE.mgr]
const MON_TYPES: readonly number[] = [ENTITY_TYPE.mon, ENTITY_TYPE.mgr]

/** Returns the allowed methods for an entity or peer of `type`: auth_cluster_required for daemons, auth_service_required for all others. */
export const methodsForType = (options: AuthOptions, type: number): readonly number[] =>
  CLUSTER_TYPES.includes(type) ? options.clusterMethods : options.serviceMethods

/** Whether an entity of `type` may use cephx only if it has the feature CEPHX_V2. */
export const needsCephxV2 = (options: AuthOptions, type: number): boolean =>
  options.needsCephxV2[CLUSTER_TYPES.includes(type) ? 'cluster' : 'service']

/**
 * Returns the methods and modes that AUTH_BAD_METHOD lists for `peerType`. Unlike in `methodsForType`, only mon and mgr are cluster peers.
 */
export const advertisedMethodsAndModes = (
  options: AuthOptions,
  peerType: number,
): { readonly methods: readonly number[]; readonly modes: readonly number[] } =>
  MON_TYPES.includes(peerType)
    ? { methods: options.clusterMethods, modes: options.monClusterModes }
    : { methods: options.serviceMethods, modes: options.monServiceModes }

/** Picks the first of the peer's preferred modes that we allow. Method none has no key, so it allows only crc. */
export const pickConMode = (
  options: AuthOptions,
  peerType: number,
  method: number,
  preferredModes: readonly number[],
): number | undefined => {
  const { modes } = advertisedMethodsAndModes(options, peerType)
  const allowedModes = method === AUTH_METHOD.none ? modes.filter((mode) => mode === CON_MODE.crc) : modes
  return preferredModes.find((mode) => allowedModes.includes(mode))
}
