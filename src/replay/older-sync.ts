/** Converts the state of store syncs in a snapshot from before 0.5.0, in which requester, provider and follower had no named modes. */
import type { EntityAddrvec } from '../codec/type/entity-addr.ts'
import type { Claim, Follower, SyncProvider, SyncRequester, SyncState } from '../monitor/commit/sync/state.ts'

interface OlderRequester {
  readonly provider: EntityAddrvec
  readonly full: boolean
  readonly cookie: bigint
  readonly startVersion: bigint
  readonly lastVersion?: bigint
  readonly receivedVersion?: bigint
  readonly beganMs?: number
  readonly isDisconnected?: boolean
  readonly failure?: string
}

const FOLLOWER_MODES = {
  nothing: 'paused',
  probe: 'awaitingProbe',
  cookie: 'awaitingCookie',
  chunk: 'awaitingChunk',
} as const

interface OlderFollower extends Omit<Follower, 'batch' | 'claim'>, Claim {
  readonly awaits: keyof typeof FOLLOWER_MODES
  readonly sinceMs: number
  readonly nextWrite: number
  readonly provider: EntityAddrvec
  readonly cookie: bigint
}

/** The earliest recordings also lack `newest`. */
type OlderProvider = Omit<SyncProvider, 'mode' | 'newest'> & {
  readonly full: boolean
  readonly newest?: bigint
}

interface RecordedSync extends Omit<SyncState, 'requester' | 'follower' | 'providers'> {
  readonly requester: SyncRequester | OlderRequester | undefined
  readonly follower?: Follower | OlderFollower | undefined
  readonly providers: ReadonlyMap<bigint, SyncProvider | OlderProvider>
}

const migrateRequester = (older: SyncRequester | OlderRequester): SyncRequester => {
  if ('mode' in older) return older
  const {
    provider,
    full,
    beganMs = 0,
    cookie,
    startVersion,
    lastVersion,
    failure,
    isDisconnected = false,
  } = older
  const common = { provider, full, beganMs }
  if (failure !== undefined) return { ...common, mode: 'failed', failure }
  if (cookie === 0n) return { ...common, mode: 'awaitingCookie', isDisconnected }
  const progress = {
    ...common,
    cookie,
    startVersion,
    receivedVersion: lastVersion ?? older.receivedVersion ?? startVersion,
  }
  return lastVersion === undefined
    ? { ...progress, mode: 'copying', isDisconnected }
    : { ...progress, mode: 'applying' }
}

const migrateFollower = (older: Follower | OlderFollower): Follower => {
  if ('batch' in older) return older
  const { awaits, sinceMs, nextWrite, provider, cookie, target, confirmedMs, ...times } = older
  const batch = { mode: FOLLOWER_MODES[awaits], sinceMs, nextWrite, provider, cookie }
  return { ...times, batch, claim: { target, confirmedMs } }
}

const migrateProvider = (older: SyncProvider | OlderProvider, lastCommitted: bigint): SyncProvider => {
  if ('mode' in older) return older
  const { full, ...rest } = older
  return { newest: lastCommitted, ...rest, mode: full ? 'full' : 'recent' }
}

export const migrateSync = (sync: RecordedSync, lastCommitted: bigint): SyncState => ({
  ...sync,
  requester: sync.requester && migrateRequester(sync.requester),
  providers: new Map(
    [...sync.providers].map(([cookie, one]) => [cookie, migrateProvider(one, lastCommitted)]),
  ),
  follower: sync.follower && migrateFollower(sync.follower),
})
