/** Creates a monitor's messenger, with the clock, random source and network of the given `System`. */
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import type { NetEvent } from '#ceph/message/connection.ts'
import { IDLE_TIMEOUT_MS, READY_TIMEOUT_MS } from '#io/net/limit.ts'
import { Messenger } from '#io/net/messenger.ts'
import type { Membership } from '#io/net/staggered-accept.ts'
import { clientThrottle } from '#io/net/throttle.ts'
import { fastestGcm } from '#io/os/openssl-gcm.ts'
import { limitSendQueue } from '#io/os/tcp-socket.ts'
import { mustWait } from '#monitor/client/request/request-bytes.ts'
import { ownAuthorizer } from '#monitor/client/session/own-authorizer.ts'
import { FEATURES_ON_DEMAND, requiredFeaturesOf } from '#monitor/client/session/required-features.ts'
import { ownRelease } from '#monitor/core/release.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { isAnyLowOnMemory } from '#service/health/memory.ts'
import type { EntropyPool } from '../entropy-pool.ts'
import { printFields } from '../log/logger.ts'
import type { MonitorSetup } from '../setup.ts'
import type { System } from '../system.ts'
import { tooLargeReply } from './too-large.ts'

const isLowOnMemory = ({ memoryShortage, services, quorum }: MonitorState): boolean =>
  memoryShortage !== undefined || isAnyLowOnMemory(services.health, quorum.ranks)

const membershipOf = ({ quorum: { ranks }, rank, monmap }: MonitorState): Membership => ({
  index: ranks.findIndex((member) => member === rank),
  members: ranks.length,
  absent: monmap.ranks.length - ranks.length,
})

export const createMonMessenger = (
  { clock, randomBytes, scheduler, network, limits }: System,
  { addrs, logger }: MonitorSetup,
  state: () => MonitorState,
  entropy: EntropyPool,
  onEvent: (event: NetEvent) => void,
): Messenger => {
  const log =
    (level: number) =>
    (message: string, fields: Readonly<Record<string, unknown>> = {}) => {
      if (logger.shouldGather('ms', level))
        logger.log('ms', level, `${message} ${printFields(fields)}`.trimEnd())
    }
  const { options } = state().config
  return new Messenger({
    entityType: ENTITY_TYPE.mon,
    num: -1n,
    addrs,
    featuresSupported: ownRelease(state()).connectionFeatures,
    featuresOnDemand: FEATURES_ON_DEMAND,
    featuresRequired: (peerType) => requiredFeaturesOf(state(), peerType),
    clock,
    scheduler,
    network,
    random: { bytes: randomBytes },
    log: { debug: log(10), info: log(1), warn: log(0) },
    authClientFor: ({ type }) => ownAuthorizer(state(), type, { now: clock.now(), entropy: entropy.next() }),
    onEvent,
    membership: () => membershipOf(state()),
    gcm: fastestGcm(),
    limitSendQueue,
    tooLargeReply,
    throttle: clientThrottle(() => isLowOnMemory(state()), clock.awakeMs),
    mustWait: (connection) => mustWait(state(), connection),
    limits: {
      ...limits.net,
      keepaliveMs: options.ms('monclave_keepalive'),
      waitFactor: () => state().peers.pace.waitFactor,
      readyTimeoutMs: options.ms('ms_connection_ready_timeout') || READY_TIMEOUT_MS,
      idleTimeoutMs: options.ms('ms_connection_idle_timeout') || IDLE_TIMEOUT_MS,
      // These are getters, so that each new connection uses the current values of the options.
      optionalCrcs: {
        get data() {
          return !state().config.options.bool('ms_crc_data')
        },
        get header() {
          return !state().config.options.bool('ms_crc_header')
        },
      },
    },
  })
}
