/** The messenger of a monitor client, with the client's identity. */
import { randomBytes, randomInt } from 'node:crypto'
import { entityClient } from '../auth/cephx/client.ts'
import { CON_MODE } from '../auth/contract.ts'
import { BLANK_ADDR, withNonce } from '../codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '../codec/type/entity-name.ts'
import { NEWEST_TESTED_RELEASE, releaseInfoOf } from '../map/release.ts'
import { Messenger } from '../net/messenger.ts'
import type { NetEvent } from '../net/contract.ts'
import { awakeMs, now } from '../node/os/clock.ts'
import type { MonTarget } from './mon-target.ts'

const ENTROPY_BYTES = 32
/** Long enough for two retransmissions of a SYN. Other monitors are tried meanwhile. */
const CONNECT_TIMEOUT_MS = 5000

/** Creates a client's messenger; `onEvent` receives the events of its connections to monitors. */
export const createClientMessenger = (
  { entityName, key }: Pick<MonTarget, 'entityName' | 'key'>,
  onEvent: (event: NetEvent) => void,
): Messenger =>
  new Messenger({
    entityType: ENTITY_TYPE.client,
    num: -1n,
    // The nonce lets monitors recognize that a repeated request comes from the same client; see monitor/request/once.ts.
    addrs: [withNonce(BLANK_ADDR, randomInt(1, 2 ** 32))],
    // Monitors refuse a client that lacks a feature of their osdmap, and leave the newer fields out of the maps for an old one.
    featuresSupported: releaseInfoOf(NEWEST_TESTED_RELEASE).connectionFeatures,
    featuresRequired: () => 0n,
    clock: { awakeMs, now },
    random: { bytes: randomBytes },
    log: { debug: () => undefined, info: () => undefined, warn: () => undefined },
    authClientFor: () =>
      entityClient(
        {
          entityName,
          key,
          // Only a member of a quorum assigns a new global id, so a hunt never ends at a monitor that knows it cannot serve.
          globalId: 0n,
          oldTicket: undefined,
          wantedServices: ENTITY_TYPE.auth,
        },
        [CON_MODE.secure, CON_MODE.crc],
        randomBytes(ENTROPY_BYTES),
      ),
    onEvent,
    // Monitors may be configured to send no data checksums.
    limits: { optionalCrcs: { data: true }, connectTimeoutMs: CONNECT_TIMEOUT_MS },
  })
